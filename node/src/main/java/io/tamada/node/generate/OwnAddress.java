package io.tamada.node.generate;

import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;

/// The name of this host, and the address at which other hosts can probably reach it.
record OwnAddress(String host, String ip) {

    /// Resolves the host name to its first address, preferring IPv4.
    static OwnAddress find() {
        try {
            String host = InetAddress.getLocalHost().getHostName();
            String ip =
                    Arrays.stream(InetAddress.getAllByName(host))
                            .min(Comparator.comparing(each -> !(each instanceof Inet4Address)))
                            .map(InetAddress::getHostAddress)
                            .orElse(Template.PLACEHOLDER);
            return new OwnAddress(host, ip.contains(":") ? "[" + ip + "]" : ip);
        } catch (UnknownHostException e) {
            return new OwnAddress(Template.PLACEHOLDER, Template.PLACEHOLDER);
        }
    }

    /// Returns the address from which this host would connect to another; empty without a route.
    /// Nothing is sent.
    static Optional<InetAddress> toward(InetAddress other) {
        int anyPort = 9;
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(other, anyPort));
            return Optional.of(socket.getLocalAddress()).filter(own -> !own.isAnyLocalAddress());
        } catch (SocketException _) {
            return Optional.empty();
        }
    }
}
