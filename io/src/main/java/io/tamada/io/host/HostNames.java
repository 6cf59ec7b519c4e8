package io.tamada.io.host;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Pattern;

/// Recognizes a host name that means a loopback address on its own host, and another address on the
/// others. The installers of Debian and Ubuntu write `127.0.1.1 NAME` into `/etc/hosts`.
public final class HostNames {

    private static final Pattern LOCALHOST =
            Pattern.compile(
                    "(?i)(.*\\.)?localhost[46]?(\\.localdomain[46]?)?\\.?|ip6-(localhost|loopback)");

    private HostNames() {}

    /// Whether the host is an IP address, as opposed to a name.
    public static boolean isAddress(String host) {
        return host.contains(":") || host.matches("[0-9.]+");
    }

    /// Returns the loopback address that a socket gets when it is bound to this name. Empty for any
    /// other address, and for an IP address or `localhost`, where a loopback address is intended.
    public static Optional<InetAddress> hiddenLoopback(String host) {
        if (isAddress(host) || LOCALHOST.matcher(host).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.getByName(host)).filter(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }

    /// Whether the host is `localhost` or a loopback address. No name is resolved, so the answer is
    /// the same on every host and at every time.
    public static boolean isWrittenAsLoopback(String host) {
        try {
            return InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException _) {
            return LOCALHOST.matcher(host).matches();
        }
    }

    /// Whether every address of the host is a loopback address. False if it does not resolve.
    public static boolean isLoopback(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host))
                    .allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException _) {
            return false;
        }
    }

    /// Whether a cluster is meant to run on this host alone.
    ///
    /// @param published the host that the others are told to connect to
    /// @param others their hosts, as far as they are known
    public static boolean isSingleHost(String published, Collection<String> others) {
        return (isLoopback(published) && hiddenLoopback(published).isEmpty())
                || (!others.isEmpty() && others.stream().allMatch(HostNames::isLoopback));
    }
}
