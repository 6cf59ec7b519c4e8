package io.tamada.rest.endpoint;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.RestartFilter;
import io.tamada.ha.model.internal.Values;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Parses and validates the body of `POST /restart`. Has no side effects.
final class RestartRequests {

    private static final List<String> ROLES = List.of("primary", "standby_leader", "replica");
    private static final int FIRST_TWO_PART_VERSION = 10;

    private RestartRequests() {}

    sealed interface Parsed {
        record Now(RestartFilter filter) implements Parsed {}

        record Later(RestartFilter filter, Instant at) implements Parsed {}

        record Refused(int status, String text) implements Parsed {}
    }

    /// @param now wall time
    static Parsed parse(Map<String, @Nullable Object> body, Instant now) {
        MemberRole role = null;
        String version = null;
        boolean pending = false;
        Duration timeout = null;
        Instant at = null;
        for (Map.Entry<String, @Nullable Object> e : body.entrySet()) {
            Object value = e.getValue();
            switch (e.getKey()) {
                case "schedule" -> {
                    switch (Schedules.parse("restart", value, now)) {
                        case Schedules.Result.At(var timestamp) -> at = timestamp.toInstant();
                        case Schedules.Result.Refused(int status, String text) -> {
                            return new Parsed.Refused(status, text);
                        }
                    }
                }
                case "role" -> {
                    if (!(value instanceof String name) || !ROLES.contains(name)) {
                        return bad(
                                "PostgreSQL role should be either primary, standby_leader, or replica");
                    }
                    role = MemberRole.of(name).orElseThrow();
                }
                case "postgres_version" -> {
                    version = String.valueOf(value);
                    String problem = versionProblem(version);
                    if (problem != null) {
                        return bad(problem);
                    }
                }
                case "timeout" -> {
                    OptionalLong seconds = Values.seconds(value);
                    if (seconds.isEmpty() || seconds.getAsLong() <= 0) {
                        return bad("Timeout should be a positive number of seconds");
                    }
                    timeout = Duration.ofSeconds(seconds.getAsLong());
                }
                case "restart_pending" ->
                        pending = value != null && Values.bool(value).orElse(true);
                default -> {
                    return bad("Unknown filter for the scheduled restart: " + e.getKey());
                }
            }
        }
        RestartFilter filter = new RestartFilter(role, version, pending, timeout);
        return at == null ? new Parsed.Now(filter) : new Parsed.Later(filter, at);
    }

    private static Parsed.Refused bad(String text) {
        return new Parsed.Refused(400, text);
    }

    /// Returns the error message for an invalid version, or null.
    private static @Nullable String versionProblem(String version) {
        String[] parts = version.split("\\.", -1);
        for (String part : parts) {
            if (!part.matches("\\d{1,6}")) {
                return "Invalid PostgreSQL version: " + version;
            }
        }
        boolean fits =
                parts.length == 3
                        || (parts.length == 2
                                && Integer.parseInt(parts[0]) >= FIRST_TWO_PART_VERSION);
        return fits
                ? null
                : "Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: " + version;
    }
}
