package io.tamada.dcs.raft.wire;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/// Distinguishes a Raft group from an earlier one with the same addresses and password.
public record GroupId(long value) {

    /// The ID presented by a client, by a node that does not know its group's ID yet, and by older
    /// versions.
    public static final GroupId NONE = new GroupId(0);

    public static GroupId random() {
        return new GroupId(new SecureRandom().nextLong() | 1);
    }

    /// Reads what [#toString] wrote.
    public static Optional<GroupId> parse(String text) {
        return text.matches("[0-9a-f]{16}")
                ? Optional.of(new GroupId(HexFormat.fromHexDigitsToLong(text)))
                        .filter(GroupId::isKnown)
                : Optional.empty();
    }

    public boolean isKnown() {
        return value != 0;
    }

    /// Whether the two are certainly different groups.
    public boolean conflictsWith(GroupId other) {
        return isKnown() && other.isKnown() && value != other.value;
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(value);
    }
}
