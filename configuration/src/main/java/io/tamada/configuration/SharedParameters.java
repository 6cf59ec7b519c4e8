package io.tamada.configuration;

import static io.tamada.configuration.AgentSettings.FLAG;
import static io.tamada.configuration.AgentSettings.choice;
import static io.tamada.configuration.AgentSettings.number;
import static io.tamada.configuration.Setting.dynamic;

import io.tamada.configuration.Setting.Effect;
import io.tamada.configuration.ValueType.Amount.Unit;
import io.tamada.ha.model.internal.SharedParameter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// PostgreSQL parameters that must be the same on all members: a standby does not start with a
/// lower value than its primary. They can be set only in the dynamic configuration.
final class SharedParameters {

    private static final List<String> PARENT_PATH = List.of("postgresql", "parameters");

    /// PostgreSQL's upper limit for process counts.
    private static final int PROCESSES_MAX = 262_143;

    /// Parameters that the agent sets, mapped to the setting that each is derived from.
    private static final Map<String, String> DERIVED_FROM =
            Map.of(
                    "listen_addresses", "postgresql.listen",
                    "port", "postgresql.listen",
                    "cluster_name", "scope");

    static final List<Setting> ALL =
            Stream.of(SharedParameter.values()).map(SharedParameters::setting).toList();

    private SharedParameters() {}

    private static Setting setting(SharedParameter shared) {
        ValueType processes = number(shared.minimum(), PROCESSES_MAX);
        ValueType count = number(shared.minimum(), Integer.MAX_VALUE);
        return switch (shared) {
            case WAL_LEVEL ->
                    setting(
                            shared,
                            choice("hot_standby", "replica", "logical"),
                            "How much information is written to the WAL.");
            case HOT_STANDBY ->
                    setting(
                            shared,
                            choice("on", "true", "yes", "1"),
                            "Standbys accept read-only queries.");
            case MAX_CONNECTIONS ->
                    setting(shared, processes, "Maximum number of client connections.");
            case MAX_WAL_SENDERS ->
                    setting(
                            shared,
                            processes,
                            "Maximum number of streaming standbys and base backups.");
            case MAX_PREPARED_TRANSACTIONS ->
                    setting(shared, processes, "Maximum number of prepared transactions.");
            case MAX_LOCKS_PER_TRANSACTION ->
                    setting(
                            shared,
                            count,
                            "Average number of locks per transaction that shared memory holds. From PostgreSQL 19 on, the default is 128.");
            case TRACK_COMMIT_TIMESTAMP ->
                    setting(shared, FLAG, "Records the commit time of transactions.");
            case MAX_REPLICATION_SLOTS ->
                    setting(shared, processes, "Maximum number of replication slots.");
            case MAX_WORKER_PROCESSES ->
                    setting(shared, processes, "Maximum number of background worker processes.");
            case WAL_LOG_HINTS ->
                    setting(
                            shared,
                            FLAG,
                            "Required by pg_rewind unless data checksums are enabled.");
            case WAL_KEEP_SEGMENTS ->
                    setting(
                                    shared,
                                    count,
                                    "Number of WAL segments kept for standbys; up to PostgreSQL 12.")
                            .with(Effect.RELOAD);
            case WAL_KEEP_SIZE ->
                    setting(
                                    shared,
                                    new ValueType.Amount(
                                            Unit.MEGABYTES, shared.minimum(), Integer.MAX_VALUE),
                                    "Amount of WAL kept for standbys; PostgreSQL 13 and later.")
                            .with(Effect.RELOAD);
        };
    }

    private static Setting setting(SharedParameter shared, ValueType type, String doc) {
        return dynamic(String.join(".", PARENT_PATH) + "." + shared.parameter(), type, doc)
                .withDefault(shared.defaultValue())
                .with(Effect.SERVER);
    }

    /// Returns the lookup key. Parameter names are case-insensitive.
    ///
    /// @param parent the parent path, without `bootstrap.dcs`
    static String key(List<String> parent, String key) {
        return parent.equals(PARENT_PATH) ? key.toLowerCase(Locale.ROOT) : key;
    }

    /// Explains why a parameter has no effect in the local configuration or in the role-specific
    /// parameters.
    ///
    /// @param path the path of a key that is not a setting in that layer, without `bootstrap.dcs`
    static Optional<String> misplaced(List<String> path) {
        boolean parameter =
                path.size() == 3
                        && path.getFirst().equals(PARENT_PATH.getFirst())
                        && path.get(1).startsWith(PARENT_PATH.getLast());
        if (!parameter) {
            return Optional.empty();
        }
        String name = path.getLast().toLowerCase(Locale.ROOT);
        if (DERIVED_FROM.containsKey(name)) {
            return Optional.of(
                    "has no effect; " + DERIVED_FROM.get(name) + " determines its value");
        }
        return ALL.stream()
                .filter(setting -> setting.path().getLast().equals(name))
                .findFirst()
                .map(setting ->
                        "has no effect here because it must be the same on all members; set it in the dynamic configuration: bootstrap.dcs."
                                + setting.name()
                                + " before bootstrap, or `edit-config` afterwards");
    }
}
