package io.tamada.rest.endpoint;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The health checks for load balancers, and their paths.
public enum HealthCheck {
    /// Holds the leader lease and accepts writes.
    PRIMARY,
    /// Holds the leader lease, in a primary or standby cluster.
    LEADER,
    STANDBY_LEADER,
    REPLICA,
    READ_ONLY,
    SYNC,
    QUORUM,
    ASYNC,
    READ_ONLY_SYNC,
    READ_ONLY_QUORUM,
    /// PostgreSQL is running.
    HEALTH;

    private static final Map<String, HealthCheck> BY_PATH = byPath();

    /// Returns the paths of this check, without the leading slash.
    List<String> paths() {
        return switch (this) {
            case PRIMARY -> List.of("", "primary", "read-write", "master");
            case LEADER -> List.of("leader");
            case STANDBY_LEADER -> List.of("standby-leader", "standby_leader");
            case REPLICA -> List.of("replica");
            case READ_ONLY -> List.of("read-only");
            case SYNC -> List.of("sync", "synchronous");
            case QUORUM -> List.of("quorum");
            case ASYNC -> List.of("async", "asynchronous");
            case READ_ONLY_SYNC -> List.of("read-only-sync", "read-only-synchronous");
            case READ_ONLY_QUORUM -> List.of("read-only-quorum");
            case HEALTH -> List.of("health");
        };
    }

    /// Returns the documentation of this check.
    OpenApiOperation operation() {
        OpenApiOperation operation =
                switch (this) {
                    case PRIMARY ->
                            OpenApiOperation.of(
                                    "Checks that the member holds the leader lease and accepts writes.");
                    case LEADER ->
                            OpenApiOperation.of(
                                    "Checks that the member holds the leader lease, in a primary or standby cluster.");
                    case STANDBY_LEADER ->
                            OpenApiOperation.of(
                                    "Checks that the member is the leader of a standby cluster.");
                    case REPLICA ->
                            replica(
                                    "Checks that the member is a running replica without the `noloadbalance` tag.");
                    case READ_ONLY ->
                            replica("Checks that the member is a running replica or the leader.");
                    case SYNC -> replica("Checks that the member is a synchronous standby.");
                    case QUORUM -> replica("Checks that the member is a quorum standby.");
                    case ASYNC -> replica("Checks that the member is an asynchronous standby.");
                    case READ_ONLY_SYNC ->
                            replica(
                                    "Checks that the member is a synchronous standby or the leader.");
                    case READ_ONLY_QUORUM ->
                            replica("Checks that the member is a quorum standby or the leader.");
                    case HEALTH ->
                            OpenApiOperation.of(
                                    "Checks that PostgreSQL is running and responding.");
                };
        OpenApiOperation tagged =
                honoursTags()
                        ? operation.query("tag_NAME", "Requires the tag NAME to have this value.")
                        : operation;
        return tagged.query(
                        ReadEndpoints.FRESH,
                        "Probes PostgreSQL first, so that `Tamada-Lsn` is current. Waits up to 1.5 s.")
                .responses(
                        200,
                        "The check passed. The body is the status document, and the `Tamada-Lsn` header has the WAL position.")
                .responses(503, "The check failed. The body is the status document.");
    }

    private static OpenApiOperation replica(String meaning) {
        return OpenApiOperation.of(meaning)
                .query("lag", "Maximum replication lag, in bytes or with a unit.")
                .query(
                        "replication_state",
                        "Required replication state: `streaming` or `in archive recovery`.")
                .query(
                        "min_lsn",
                        "WAL position that the replica must have replayed, for read-your-writes consistency.");
    }

    private static Map<String, HealthCheck> byPath() {
        Map<String, HealthCheck> result = new HashMap<>();
        for (HealthCheck check : values()) {
            for (String path : check.paths()) {
                result.put("/" + path, check);
            }
        }
        return result;
    }

    /// Returns the check for a path, or null. The path must match exactly, apart from one trailing
    /// slash.
    static @Nullable HealthCheck of(String path) {
        HealthCheck exact = BY_PATH.get(path);
        return exact != null || path.length() < 2 || !path.endsWith("/")
                ? exact
                : BY_PATH.get(path.substring(0, path.length() - 1));
    }

    /// Returns the check that Patroni runs for an unlisted path that contains a check's name, such
    /// as `/healthz` or `/api/is_leader`, or null. The name must be at the start of a word.
    static @Nullable HealthCheck namedIn(String path) {
        for (HealthCheck check :
                List.of(STANDBY_LEADER, LEADER, PRIMARY, REPLICA, READ_ONLY, HEALTH)) {
            boolean excluded =
                    check == READ_ONLY && (path.contains("sync") || path.contains("quorum"));
            for (String name : check.paths()) {
                int at = name.isEmpty() || excluded ? -1 : path.indexOf(name);
                if (at > 0) {
                    return Character.isLetter(path.charAt(at - 1)) ? null : check;
                }
            }
        }
        return null;
    }

    /// Returns true if the result also depends on tags in the query.
    boolean honoursTags() {
        return switch (this) {
            case PRIMARY, LEADER, STANDBY_LEADER -> false;
            case REPLICA,
                    READ_ONLY,
                    SYNC,
                    QUORUM,
                    ASYNC,
                    READ_ONLY_SYNC,
                    READ_ONLY_QUORUM,
                    HEALTH ->
                    true;
        };
    }
}
