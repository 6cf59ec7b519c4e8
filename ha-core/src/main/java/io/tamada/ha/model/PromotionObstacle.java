package io.tamada.ha.model;

import java.util.Locale;

/// Why a member cannot be promoted at present. Patroni's `watchdog_failed` is set for any of them
/// but [#DCS_UNREACHABLE].
public enum PromotionObstacle {
    /// A required watchdog is unavailable.
    WATCHDOG,
    /// The storage is full or faulty.
    STORAGE,
    /// The data has diverged from the last leader's.
    DIVERGED,
    /// The server accepts no connections.
    UNRESPONSIVE,
    /// The member stays out of elections after a failed promotion.
    BACKOFF,
    /// The member cannot reach the DCS. The other members wait for it for a limited time, and its
    /// WAL position still counts in the election.
    DCS_UNREACHABLE,
    /// The data may lack commits that this member has confirmed: it is a copy, or its WAL has a
    /// gap.
    NOT_CAUGHT_UP;

    /// Returns the obstacle as a clause about the member.
    public String text() {
        return switch (this) {
            case WATCHDOG -> "its watchdog is unavailable";
            case STORAGE -> "its storage is full or faulty";
            case DIVERGED -> "its data has diverged";
            case UNRESPONSIVE -> "its server accepts no connections";
            case BACKOFF -> "its last promotion failed";
            case DCS_UNREACHABLE -> "it cannot reach the DCS";
            case NOT_CAUGHT_UP ->
                    "it has not caught up with a leader since its data was copied or lost WAL";
        };
    }

    /// Returns the name under which it is published.
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}
