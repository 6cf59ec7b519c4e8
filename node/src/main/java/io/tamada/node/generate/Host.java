package io.tamada.node.generate;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.io.host.HostNames;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A host on the command line.
///
/// @param name the member's name
/// @param address an IP address without brackets, or a host name
public record Host(String name, String address) {
    private static final Pattern FORM =
            Pattern.compile(
                    "(?:(\\w[\\w.-]{0,62})=)?(?:\\[?(\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*)]?|(\\w[\\w.-]*))");

    /// Parses `[NAME=]ADDRESS`.
    ///
    /// @param defaultName null if a name is required
    public static Host parse(String text, @Nullable String defaultName) {
        Matcher host = FORM.matcher(text);
        if (!host.matches()) {
            throw new IllegalArgumentException(
                    "'"
                            + text
                            + "' is not a host; expected ADDRESS or NAME=ADDRESS, without a port");
        }
        String name = host.group(1) == null ? defaultName : host.group(1);
        if (name == null) {
            throw new IllegalArgumentException(
                    "'%s': a joining member needs a name that no other has, as in node4=%s"
                            .formatted(text, text));
        }
        return new Host(name, Objects.requireNonNullElse(host.group(2), host.group(3)));
    }

    /// Checks that this member and another one get different replication slots.
    ///
    /// @throws IllegalArgumentException if both names map to the same slot name
    public void requireOtherSlotThan(String member) {
        String slot = SlotNames.of(MemberName.of(name));
        if (slot.equals(SlotNames.of(MemberName.of(member)))) {
            throw new IllegalArgumentException(
                    "the members %s and %s would share the replication slot %s; choose names that differ in more than case, '-', '.' and '_'"
                            .formatted(name, member, slot));
        }
    }

    /// Whether the address is a name that each host resolves for itself.
    boolean isHostName() {
        return !HostNames.isAddress(address) && !address.equals("localhost");
    }

    /// Returns this host with the port of another address.
    String withPortOf(@Nullable Object other) {
        String text = String.valueOf(other);
        return (address.contains(":") ? "[" + address + "]" : address)
                + text.substring(MemberFiles.hostOf(text).length());
    }

    /// Returns the first address of this host, and a loopback address only if it has no other.
    InetAddress resolved() {
        return lookUp().orElseThrow(() ->
                new IllegalArgumentException(
                        "'"
                                + address
                                + "' is neither the IP address of a host nor a name that resolves here"));
    }

    private Optional<InetAddress> lookUp() {
        try {
            return Arrays.stream(InetAddress.getAllByName(address))
                    .min(Comparator.comparing(InetAddress::isLoopbackAddress))
                    .filter(found -> !found.isAnyLocalAddress())
                    // An abbreviation such as 10.1 is a mistake.
                    .filter(found ->
                            !address.matches("[0-9.]+") || found.getHostAddress().equals(address));
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }

    /// Returns the address from which this host connects to the other hosts. A name that resolves
    /// only to a loopback address is the name of the local host, so the local routing table gives
    /// the address.
    InetAddress sourceAddress(List<Host> cluster) {
        InetAddress own = resolved();
        if (!isHostName() || !own.isLoopbackAddress()) {
            return own;
        }
        return cluster.stream()
                .flatMap(other -> other.lookUp().stream())
                .filter(other -> !other.isLoopbackAddress())
                .flatMap(other -> OwnAddress.toward(other).stream())
                .findFirst()
                .orElse(own);
    }

    /// Whether this host is given by a name for which only a loopback address is known.
    public boolean hasUnknownNetwork(List<Host> cluster) {
        return isHostName() && sourceAddress(cluster).isLoopbackAddress();
    }

    /// Returns the /24 or /64 network of this host.
    String network(List<Host> cluster) {
        String ip = sourceAddress(cluster).getHostAddress();
        return ip.contains(":")
                ? ip.replaceFirst("(:[^:]+){4}$", "::/64")
                : ip.replaceFirst("\\d+$", "0/24");
    }
}
