package io.tamada.rest.auth;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A set of addresses and networks.
record Networks(List<Network> all) {

    Networks {
        all = List.copyOf(all);
    }

    /// @param prefixBits how many leading bits must be equal
    record Network(InetAddress base, int prefixBits) {

        boolean contains(InetAddress address) {
            byte[] mine = base.getAddress();
            byte[] theirs = address.getAddress();
            if (mine.length != theirs.length) {
                return false;
            }
            int whole = prefixBits / Byte.SIZE;
            for (int i = 0; i < whole; i++) {
                if (mine[i] != theirs[i]) {
                    return false;
                }
            }
            int rest = prefixBits % Byte.SIZE;
            int mask = (0xFF << (Byte.SIZE - rest)) & 0xFF;
            return rest == 0 || (mine[whole] & mask) == (theirs[whole] & mask);
        }
    }

    boolean contains(InetAddress address) {
        return all.stream().anyMatch(network -> network.contains(address));
    }

    /// Parses an address or a network in CIDR notation. Returns null for anything else.
    static @Nullable Network literal(String text) {
        int slash = text.indexOf('/');
        InetAddress base = address(slash < 0 ? text : text.substring(0, slash));
        if (base == null) {
            return null;
        }
        if (slash < 0) {
            return single(base);
        }
        String digits = text.substring(slash + 1);
        int bitsMax = base.getAddress().length * Byte.SIZE;
        int bits = digits.matches("\\d{1,3}") ? Integer.parseInt(digits) : bitsMax + 1;
        return bits > bitsMax ? null : new Network(base, bits);
    }

    /// Parses a literal address. Returns null for a host name, without resolving it.
    static @Nullable InetAddress address(String text) {
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    static Network single(InetAddress address) {
        return new Network(address, address.getAddress().length * Byte.SIZE);
    }
}
