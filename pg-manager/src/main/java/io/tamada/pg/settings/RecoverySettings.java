package io.tamada.pg.settings;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.model.internal.Values;
import io.tamada.io.libpq.LibpqEnvironment;
import io.tamada.pg.sql.ConnInfo;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.sql.ServerAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings that determine how a server in recovery gets its WAL.
///
/// @param parameters `primary_conninfo` and related parameters, by name
/// @param passfile the required lines of the pgpass file; empty for none
public record RecoverySettings(Map<String, String> parameters, String passfile) {

    /// The parameters that name a command.
    public static final Set<String> COMMANDS = Set.of("restore_command", "recovery_end_command");

    private static final System.Logger LOG = System.getLogger(RecoverySettings.class.getName());

    private static final String DELAY = "recovery_min_apply_delay";

    /// All recovery parameters. They are written separately from the other parameters.
    public static final Set<String> NAMES =
            Set.of(
                    "archive_cleanup_command",
                    "pause_at_recovery_target",
                    "primary_conninfo",
                    "primary_slot_name",
                    "promote_trigger_file",
                    "recovery_end_command",
                    DELAY,
                    "recovery_target",
                    "recovery_target_action",
                    "recovery_target_inclusive",
                    "recovery_target_lsn",
                    "recovery_target_name",
                    "recovery_target_time",
                    "recovery_target_timeline",
                    "recovery_target_xid",
                    "restore_command",
                    "standby_mode",
                    "trigger_file");

    public RecoverySettings {
        parameters = java.util.Collections.unmodifiableMap(new TreeMap<>(parameters));
    }

    /// Returns the settings for a standby.
    public static RecoverySettings standby(
            ServerSettings settings,
            ClusterSettings cluster,
            PgVersion version,
            Upstream upstream,
            boolean leading) {
        Map<String, String> p = new TreeMap<>();
        withNamesOfVersion(configured(settings, leading), version)
                .forEach((name, value) -> {
                    if (!name.startsWith("recovery_target") && !name.equals("standby_mode")) {
                        p.put(name, value);
                    }
                });
        if (version.atLeast(120_000)) {
            // A standby must have no recovery target, even if an included file sets one.
            for (String target : Set.of("", "_name", "_time", "_xid", "_lsn")) {
                p.put("recovery_target" + target, "");
            }
        } else {
            p.put("standby_mode", "on");
        }
        p.put("recovery_target_timeline", "latest");
        StandbyCluster remote = cluster.standbyCluster();
        if (remote != null) {
            putIfPresent(p, "restore_command", remote.restoreCommand());
            putIfPresent(p, "archive_cleanup_command", remote.archiveCleanupCommand());
            if (leading) {
                putIfPresent(p, DELAY, remote.recoveryMinApplyDelay());
            }
        }
        p.computeIfPresent(DELAY, (_, delay) -> isDelay(delay) ? delay : null);
        String passfile = "";
        ServerAddress source = address(upstream, settings);
        if (source != null) {
            passfile = Pgpass.lines(source, settings.replication);
            p.put(
                    "primary_conninfo",
                    conninfo(settings, version, upstream, source, !passfile.isEmpty()));
            String slot = slotName(settings, cluster, upstream);
            if (slot != null) {
                p.put("primary_slot_name", slot);
            }
        }
        if (version.atLeast(120_000)) {
            // Likewise, an included file must not set the source.
            p.putIfAbsent("primary_conninfo", "");
            p.putIfAbsent("primary_slot_name", "");
        }
        return new RecoverySettings(p, passfile);
    }

    /// Returns a copy in which one parameter has this value.
    public RecoverySettings with(String name, String value) {
        Map<String, String> changed = new TreeMap<>(parameters);
        changed.put(name, value);
        return new RecoverySettings(changed, passfile);
    }

    /// Returns a copy without a parameter.
    public RecoverySettings without(String name) {
        Map<String, String> changed = new TreeMap<>(parameters);
        changed.remove(name);
        return new RecoverySettings(changed, passfile);
    }

    /// Returns the commands of a standby that a `CommandTrial` tries.
    public static Map<String, String> commands(ServerSettings settings, ClusterSettings cluster) {
        Map<String, String> all = configured(settings, false);
        StandbyCluster remote = cluster.standbyCluster();
        if (remote != null) {
            putIfPresent(all, "restore_command", remote.restoreCommand());
        }
        all.keySet().retainAll(COMMANDS);
        return all;
    }

    /// Returns the `restore_command` for a standby; empty if there is none.
    public static String restoreCommand(ServerSettings settings, ClusterSettings cluster) {
        return commands(settings, cluster).getOrDefault("restore_command", "");
    }

    /// Whether a standby has an `archive_cleanup_command`, which deletes replayed WAL from the
    /// archive.
    public static boolean cleansArchive(ServerSettings settings) {
        return !configured(settings, false).getOrDefault("archive_cleanup_command", "").isBlank();
    }

    /// Whether a standby gets a `restore_command`.
    public static boolean readsArchive(ServerSettings settings, ClusterSettings cluster) {
        return configured(settings, false).containsKey("restore_command")
                || cluster.isStandbyCluster();
    }

    /// Returns what the user has set for a standby or a standby leader, in any section.
    private static Map<String, String> configured(ServerSettings settings, boolean leading) {
        Map<String, String> all = new TreeMap<>(settings.recoveryConf);
        all.putAll(recoveryParametersIn(settings.parameters.base()));
        all.putAll(
                recoveryParametersIn(
                        settings.parameters.variant(
                                leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA)));
        return all;
    }

    private static Map<String, String> recoveryParametersIn(
            @Nullable Map<String, String> parameters) {
        Map<String, String> found = new TreeMap<>();
        if (parameters != null) {
            parameters.forEach((name, value) -> found.put(name.toLowerCase(Locale.ROOT), value));
        }
        found.keySet().retainAll(NAMES);
        return found;
    }

    /// Returns a message for each value that is ignored because a standby would not start with it.
    public static List<String> problems(ServerSettings settings, ClusterSettings cluster) {
        Map<String, String> delays = new TreeMap<>();
        putIfPresent(delays, "postgresql.recovery_conf", settings.recoveryConf.get(DELAY));
        putIfPresent(
                delays,
                "postgresql.parameters",
                recoveryParametersIn(settings.parameters.base()).get(DELAY));
        settings.parameters
                .byRole()
                .forEach((role, variant) ->
                        putIfPresent(
                                delays,
                                "postgresql.parameters_" + role,
                                recoveryParametersIn(variant).get(DELAY)));
        StandbyCluster remote = cluster.standbyCluster();
        if (remote != null) {
            putIfPresent(delays, "standby_cluster", remote.recoveryMinApplyDelay());
        }
        return delays.entrySet().stream()
                .filter(e -> !isDelay(e.getValue()))
                .map(e ->
                        e.getKey()
                                + "."
                                + DELAY
                                + ": '"
                                + e.getValue()
                                + "' is not a duration from 0 to 24d, such as 30min: ignored")
                .toList();
    }

    private static boolean isDelay(String text) {
        long millis = Values.scaled(text, Values.MICROS, 1000).orElse(-1);
        return millis >= 0 && millis <= Integer.MAX_VALUE;
    }

    /// Returns the settings for a point-in-time recovery.
    public static RecoverySettings pointInTime(
            Map<String, String> recoveryConf, PgVersion version) {
        return new RecoverySettings(withNamesOfVersion(recoveryConf, version), "");
    }

    /// Whether the recovery ends in a promotion, without pausing for read-only queries.
    public boolean promotesAutomatically() {
        boolean target =
                Stream.of("", "_name", "_time", "_xid", "_lsn")
                        .anyMatch(kind ->
                                !parameters.getOrDefault("recovery_target" + kind, "").isEmpty());
        return !target || "promote".equals(parameters.get("recovery_target_action"));
    }

    /// Translates the settings to the names that this version uses. Unknown settings are dropped,
    /// because they would prevent startup.
    private static Map<String, String> withNamesOfVersion(
            Map<String, String> given, PgVersion version) {
        Map<String, String> result = new TreeMap<>();
        given.forEach((name, value) -> {
            switch (name) {
                case "trigger_file", "promote_trigger_file" -> {
                    if (!version.atLeast(120_000)) {
                        result.put("trigger_file", value);
                    } else if (!version.atLeast(160_000)) {
                        result.put("promote_trigger_file", value);
                    }
                }
                case "pause_at_recovery_target" ->
                        result.putIfAbsent(
                                "recovery_target_action",
                                Values.bool(value).orElse(true) ? "pause" : "promote");
                case "standby_mode" -> {
                    if (!version.atLeast(120_000)) {
                        result.put(name, value);
                    }
                }
                default -> {
                    if (NAMES.contains(name)) {
                        result.put(name, value);
                    } else {
                        LOG.log(
                                System.Logger.Level.WARNING,
                                "postgresql.recovery_conf.{0}: unrecognized recovery setting: ignored",
                                name);
                    }
                }
            }
        });
        return result;
    }

    private static void putIfPresent(
            Map<String, String> into, String name, @Nullable String value) {
        if (value != null) {
            into.put(name, value);
        }
    }

    /// Returns the address of the source; null if there is none.
    public static @Nullable ServerAddress address(Upstream upstream, ServerSettings settings) {
        return switch (upstream) {
            case Upstream.None() -> null;
            case Upstream.Member(var name, var url) ->
                    name.equals(settings.name) ? null : ServerAddress.ofUrl(url);
            case Upstream.Remote(StandbyCluster source) ->
                    source.host() == null
                            ? null
                            : new ServerAddress(
                                    source.host(),
                                    Objects.requireNonNullElse(
                                            source.ports(),
                                            Integer.toString(ServerAddress.DEFAULT_PORT)));
        };
    }

    private static @Nullable String slotName(
            ServerSettings settings, ClusterSettings cluster, Upstream upstream) {
        return switch (upstream) {
            case Upstream.None() -> null;
            case Upstream.Member _ -> cluster.useSlots() ? SlotNames.of(settings.name) : null;
            case Upstream.Remote(StandbyCluster source) -> source.primarySlotName();
        };
    }

    private static String applicationName(ServerSettings settings, Upstream upstream) {
        String fixed =
                upstream instanceof Upstream.Remote(StandbyCluster source)
                        ? source.applicationName()
                        : null;
        return fixed == null ? settings.name.value() : fixed;
    }

    private static String conninfo(
            ServerSettings settings,
            PgVersion version,
            Upstream upstream,
            ServerAddress source,
            boolean passfile) {
        ConnInfo info = ConnInfo.to(source, settings.replication, settings.database);
        // Write libpq's environment variables into the string. The defaults below would override
        // them, and a server that is started by hand does not have them.
        LibpqEnvironment.ofProcess().complete(settings.replication.tls()).forEach(info::put);
        info.withKeepalives()
                .put("application_name", applicationName(settings, upstream))
                .putIfAbsent("sslmode", "prefer")
                .putIfAbsent("gssencmode", "prefer")
                .putIfAbsent("channel_binding", "prefer")
                .putIfAbsent("sslnegotiation", "postgres")
                .put("krbsrvname", settings.krbsrvname);
        if (passfile && version.atLeast(100_000)) {
            info.put("passfile", settings.pgpass.toString());
        } else if (settings.replication.password() != null) {
            info.put("password", settings.replication.password().reveal());
        }
        boolean severalHosts = source.host().contains(",");
        if (upstream instanceof Upstream.Remote(StandbyCluster remote)
                && severalHosts
                && remote.primarySlotName() != null) {
            info.put("target_session_attrs", "read-write");
        }
        return info.text(version);
    }
}
