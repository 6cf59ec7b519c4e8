package io.tamada.ha.model;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The published role of a member.
public enum MemberRole {
    PRIMARY,
    STANDBY_LEADER,
    REPLICA,
    DEMOTED,
    PROMOTED,
    UNINITIALIZED;

    /// Returns the value used in the member key and the REST API.
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Parses a role. Accepts `master`, which older members publish instead of `primary`.
    public static Optional<MemberRole> of(String text) {
        String current = text.equals("master") ? "primary" : text;
        return Stream.of(values()).filter(role -> role.text().equals(current)).findFirst();
    }

    /// Whether the server accepts writes or is being promoted.
    public boolean isPrimary() {
        return this == PRIMARY || this == PROMOTED;
    }
}
