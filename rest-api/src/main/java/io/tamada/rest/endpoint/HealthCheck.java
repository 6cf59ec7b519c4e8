package io.tamada.rest.endpoint;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The health checks for load balancers, and their paths.
public enum HealthCheck {
    PRIMARY(
            "the member holds the leader lease and accepts writes",
            "",
            "primary",
            "read-write",
            "master"),
    LEADER("the member holds the leader lease, in a primary or standby cluster", "leader"),
    STANDBY_LEADER(
            "the member is the leader of a standby cluster", "standby-leader", "standby_leader"),
    REPLICA("the member is a running replica without the `noloadbalance` tag", "replica"),
    READ_ONLY("the member is a running replica or the leader", "read-only"),
    SYNC("the member is a synchronous standby", "sync", "synchronous"),
    QUORUM("the member is a quorum standby", "quorum"),
    ASYNC("the member is an asynchronous standby", "async", "asynchronous"),
    READ_ONLY_SYNC(
            "the member is a synchronous standby or the leader",
            "read-only-sync",
            "read-only-synchronous"),
    READ_ONLY_QUORUM("the member is a quorum standby or the leader", "read-only-quorum"),
    HEALTH("PostgreSQL is running and responding", "health");

    private static final Map<String, HealthCheck> BY_PATH = byPath();

    private final String condition;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> paths;

    /// @param condition completes "Checks that"
    HealthCheck(String condition, String... paths) {
        this.condition = condition;
        this.paths = List.of(paths);
    }

    /// Returns the paths of this check, without the leading slash.
    List<String> paths() {
        return paths;
    }

    /// Returns the documentation of this check.
    OpenApiOperation operation() {
        OpenApiOperation plain = OpenApiOperation.of("Checks that " + condition + ".");
        OpenApiOperation operation = honoursTags() && this != HEALTH ? ofReplica(plain) : plain;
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

    private static OpenApiOperation ofReplica(OpenApiOperation plain) {
        return plain.query("lag", "Maximum replication lag, in bytes or with a unit.")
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
        return this != PRIMARY && this != LEADER && this != STANDBY_LEADER;
    }
}
