package io.tamada.ha.model;

import java.util.Locale;
import java.util.Optional;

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
        if (text.equals("master")) {
            return Optional.of(PRIMARY);
        }
        for (MemberRole role : values()) {
            if (role.text().equals(text)) {
                return Optional.of(role);
            }
        }
        return Optional.empty();
    }

    /// Whether the server accepts writes or is being promoted.
    public boolean isPrimary() {
        return this == PRIMARY || this == PROMOTED;
    }
}
