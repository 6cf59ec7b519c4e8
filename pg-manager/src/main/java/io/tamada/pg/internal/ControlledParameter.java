package io.tamada.pg.internal;

import io.tamada.ha.model.internal.SharedParameter;
import io.tamada.ha.model.internal.Values;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Parameters that must be equal on all members for replication to work.
///
/// Most are passed on the server's command line, so `ALTER SYSTEM` cannot override them.
public enum ControlledParameter {
    LISTEN_ADDRESSES("listen_addresses"),
    PORT("port"),
    CLUSTER_NAME("cluster_name"),
    WAL_LEVEL(SharedParameter.WAL_LEVEL, Kind.WAL_LEVEL),
    HOT_STANDBY(SharedParameter.HOT_STANDBY, Kind.TRUE),
    MAX_CONNECTIONS(SharedParameter.MAX_CONNECTIONS, Kind.NUMBER),
    MAX_WAL_SENDERS(SharedParameter.MAX_WAL_SENDERS, Kind.NUMBER),
    MAX_PREPARED_TRANSACTIONS(SharedParameter.MAX_PREPARED_TRANSACTIONS, Kind.NUMBER),
    MAX_LOCKS_PER_TRANSACTION(SharedParameter.MAX_LOCKS_PER_TRANSACTION, Kind.NUMBER),
    TRACK_COMMIT_TIMESTAMP(SharedParameter.TRACK_COMMIT_TIMESTAMP, Kind.BOOL),
    MAX_REPLICATION_SLOTS(SharedParameter.MAX_REPLICATION_SLOTS, Kind.NUMBER),
    MAX_WORKER_PROCESSES(SharedParameter.MAX_WORKER_PROCESSES, Kind.NUMBER),
    WAL_LOG_HINTS(SharedParameter.WAL_LOG_HINTS, Kind.BOOL),
    /// PostgreSQL 12 and earlier. Set in the configuration file only.
    WAL_KEEP_SEGMENTS(SharedParameter.WAL_KEEP_SEGMENTS, Kind.NUMBER),
    /// PostgreSQL 13 and later. Set in the configuration file only.
    WAL_KEEP_SIZE(SharedParameter.WAL_KEEP_SIZE, Kind.MEGABYTES);

    private enum Kind {
        FIXED,
        WAL_LEVEL,
        TRUE,
        NUMBER,
        BOOL,
        MEGABYTES
    }

    private static final Set<String> NAMES = names(values());

    public final String parameter;

    /// The default value; empty for a parameter that the agent derives from other settings.
    public final String defaultValue;

    private final Kind kind;
    private final long min;

    ControlledParameter(String parameter) {
        this.parameter = parameter;
        this.defaultValue = "";
        this.kind = Kind.FIXED;
        this.min = 0;
    }

    ControlledParameter(SharedParameter shared, Kind kind) {
        this.parameter = shared.parameter();
        this.defaultValue = shared.defaultValue();
        this.kind = kind;
        this.min = shared.minimum();
    }

    public static Set<String> names() {
        return NAMES;
    }

    private static Set<String> names(ControlledParameter[] all) {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        Arrays.stream(all).forEach(p -> names.add(p.parameter));
        return Collections.unmodifiableSet(names);
    }

    /// Returns the default of a controlled parameter; null for any other name and for a fixed
    /// parameter.
    public static @Nullable String defaultValue(String name) {
        ControlledParameter controlled = named(name);
        return controlled == null ? null : controlled.defaultValue;
    }

    /// Returns the controlled parameter with this name; null for any other name and for a
    /// [fixed][#isFixed] parameter.
    public static @Nullable ControlledParameter named(String name) {
        return Arrays.stream(values())
                .filter(p -> !p.isFixed() && p.parameter.equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    public boolean onCommandLine() {
        return this != WAL_KEEP_SEGMENTS && this != WAL_KEEP_SIZE;
    }

    /// Whether the agent derives the value from other settings, so that it cannot be set as a
    /// parameter.
    public boolean isFixed() {
        return kind == Kind.FIXED;
    }

    /// Validates a value.
    ///
    /// @return null if the value is valid, otherwise a description of the expected value
    public @Nullable String problem(String value) {
        return switch (kind) {
            case FIXED -> "configurable here (use postgresql.listen or scope)";
            case WAL_LEVEL ->
                    Set.of("hot_standby", "replica", "logical").contains(value)
                            ? null
                            : "one of replica, logical";
            case TRUE -> Values.bool(value).orElse(false) ? null : "on";
            case BOOL -> Values.bool(value).isPresent() ? null : "on or off";
            case NUMBER ->
                    Values.integer(value).orElse(-1) >= min ? null : "a number of at least " + min;
            case MEGABYTES ->
                    Values.scaled(value, Values.BYTES, 1L << 20).orElse(-1) >= min
                            ? null
                            : "a size of at least " + min + "MB";
        };
    }

    /// The parameters that must not be lower on a standby than on its primary, keyed by their
    /// `pg_controldata` labels.
    public static final Map<String, ControlledParameter> IN_CONTROL_FILE =
            Map.of(
                    "max_connections setting", MAX_CONNECTIONS,
                    "max_worker_processes setting", MAX_WORKER_PROCESSES,
                    "max_wal_senders setting", MAX_WAL_SENDERS,
                    "max_prepared_xacts setting", MAX_PREPARED_TRANSACTIONS,
                    "max_locks_per_xact setting", MAX_LOCKS_PER_TRANSACTION);
}
