package io.tamada.rest.auth;

import java.math.BigInteger;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// A network, or a single address.
///
/// @param prefixBits how many leading bits must be equal
record Network(InetAddress base, int prefixBits) {

    boolean contains(InetAddress address) {
        return bits(address) == bits(base) && prefix(address).equals(prefix(base));
    }

    private BigInteger prefix(InetAddress address) {
        return new BigInteger(1, address.getAddress()).shiftRight(bits(address) - prefixBits);
    }

    private static int bits(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }

    /// Parses an address or a network in CIDR notation. Returns null for anything else.
    static @Nullable Network literal(String text) {
        String[] parts = text.split("/", 2);
        InetAddress base = address(parts[0]);
        if (base == null || (parts.length == 2 && !parts[1].matches("\\d{1,3}"))) {
            return null;
        }
        int prefixBits = parts.length == 2 ? Integer.parseInt(parts[1]) : bits(base);
        return prefixBits > bits(base) ? null : new Network(base, prefixBits);
    }

    /// Parses a literal address. Returns null for a host name, without resolving it.
    static @Nullable InetAddress address(String text) {
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
