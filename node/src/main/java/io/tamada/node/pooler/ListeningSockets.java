package io.tamada.node.pooler;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/// The listening TCP sockets of this host, according to Linux.
final class ListeningSockets {

    private static final List<Path> TABLES =
            List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    private static final String LISTEN = "0A";
    private static final int WORD_DIGITS = 8;

    private ListeningSockets() {}

    /// Returns the number of sockets among which the kernel distributes the connections to an
    /// address; 0 if that is unknown, as for another host.
    static int count(String host, int port) {
        try {
            List<InetAddress> bound = boundTo(port);
            int most = 0;
            for (InetAddress target : InetAddress.getAllByName(host)) {
                boolean local =
                        target.isLoopbackAddress()
                                || NetworkInterface.getByInetAddress(target) != null;
                for (InetAddress address : bound) {
                    if (address.equals(target) || (local && address.isAnyLocalAddress())) {
                        most = Math.max(most, Collections.frequency(bound, address));
                    }
                }
            }
            return most;
        } catch (IOException | UncheckedIOException _) {
            return 0;
        }
    }

    /// Returns the addresses that listen on a port. Each table lists the listening sockets first,
    /// so reading stops at the first other socket.
    private static List<InetAddress> boundTo(int port) throws IOException {
        List<InetAddress> bound = new ArrayList<>();
        for (Path table : TABLES.stream().filter(Files::exists).toList()) {
            try (Stream<String> lines = Files.lines(table)) {
                for (String[] address :
                        lines.skip(1)
                                .map(line -> line.strip().split("\\s+", -1))
                                .takeWhile(fields -> fields[3].equals(LISTEN))
                                .map(fields -> fields[1].split(":", -1))
                                .toList()) {
                    if (HexFormat.fromHexDigits(address[1]) == port) {
                        bound.add(address(address[0]));
                    }
                }
            }
        }
        return bound;
    }

    /// The kernel prints 32-bit words in the host's byte order.
    private static InetAddress address(String hex) throws UnknownHostException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < hex.length(); i += WORD_DIGITS) {
            bytes.putInt(HexFormat.fromHexDigits(hex, i, i + WORD_DIGITS));
        }
        return InetAddress.getByAddress(bytes.array());
    }
}
