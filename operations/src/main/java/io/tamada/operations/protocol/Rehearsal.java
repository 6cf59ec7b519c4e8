package io.tamada.operations.protocol;

import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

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

        String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public boolean hasFailed() {
        return result != Result.OK && result != Result.PENDING;
    }

    /// Returns the JSON form.
    public Map<String, String> document() {
        return hasFailed()
                ? new TreeMap<>(Map.of("result", result.code(), "error", error))
                : Map.of("result", result.code());
    }

    /// Parses the JSON form. A result that this release does not know is read as pending.
    public static Rehearsal parse(Map<?, ?> document) {
        return Stream.of(Result.values())
                .filter(result -> result.code().equals(document.get("result")))
                .map(result -> result.because(Objects.toString(document.get("error"), "")))
                .findFirst()
                .orElse(PENDING);
    }
}
