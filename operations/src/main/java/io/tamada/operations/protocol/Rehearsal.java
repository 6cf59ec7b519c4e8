package io.tamada.operations.protocol;

import java.util.Locale;

/// The result of a trial request or login from one member to another. The trial has no effect.
///
/// @param error empty unless it has failed
public record Rehearsal(Result result, String error) {

    public static final Rehearsal OK = new Rehearsal(Result.OK, "");
    public static final Rehearsal PENDING = new Rehearsal(Result.PENDING, "");

    private static final int ERROR_MAX = 400;

    /// What a failover needs between two members.
    public enum Route {
        /// The request for the WAL position.
        STATUS,

        /// The requests for a vote, and for failsafe consent.
        FAILSAFE,

        /// The login with which a standby follows.
        REPLICATION,

        /// The login of `pg_rewind`.
        REWIND;

        public boolean isLogin() {
            return this == REPLICATION || this == REWIND;
        }

        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public enum Result {
        OK,

        /// Not tried yet, or without a conclusion.
        PENDING,

        /// The other side has responded, and does not admit this member.
        REFUSED,

        UNREACHABLE,

        /// Another server has responded at the published address.
        WRONG_SERVER;

        public Rehearsal because(String error) {
            return new Rehearsal(this, error.substring(0, Math.min(error.length(), ERROR_MAX)));
        }
    }

    public boolean hasFailed() {
        return result != Result.OK && result != Result.PENDING;
    }
}
