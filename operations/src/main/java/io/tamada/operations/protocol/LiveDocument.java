package io.tamada.operations.protocol;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.PendingRestart;
import io.tamada.operations.protocol.JsonBinding.Inline;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The response to `GET /live`. An earlier release may lack any field, and Patroni responds with
/// its status document instead.
///
/// @param lease null if the member does not hold the leader lease
/// @param others all alarms, and the notes
/// @param restartOrder null if no member needs a restart
/// @param pid the agent's process ID
/// @param serverOutdated whether the PostgreSQL binaries have changed since the server started;
///   null if that is unknown
public record LiveDocument(
        @Nullable Instant at,
        @Nullable String scope,
        @Nullable String name,
        @Nullable String state,
        @Nullable String role,
        @Nullable String lsn,
        @Nullable String leader,
        boolean paused,
        @Nullable Lease lease,
        @Nullable Store store,
        @Nullable String task,
        @Nullable String taskDetail,
        @Nullable String rule,
        @Nullable String decision,
        boolean failsafeActive,
        boolean watchdogFailed,
        @Nullable String alarm,
        Inline others,
        @Nullable List<String> configurationProblems,
        @Nullable Restarts restartOrder,
        @Nullable String version,
        @Nullable Long pid,
        @Nullable Boolean serverOutdated,
        @Nullable Config config) {

    public record Lease(long remainingMs, long ttlMs) {}

    /// @param ageMs the age of the member's view of the DCS; null if it has none
    public record Store(boolean reachable, @Nullable Long ageMs) {}

    public record Restarts(List<String> members, String message) {}

    /// Which dynamic configuration the member has, and whether it is applied.
    ///
    /// @param revision identifies the configuration, because a hash of the content would help to
    ///   guess the secrets in it
    public record Config(
            @Nullable String revision,
            boolean applied,
            Map<String, PendingRestart.Change> pendingRestartReason) {

        public Config {
            pendingRestartReason = Objects.requireNonNullElse(pendingRestartReason, Map.of());
        }
    }

    public List<Alarm> alarms() {
        return Alarm.parse(others.fields().get("alarms"));
    }
}
