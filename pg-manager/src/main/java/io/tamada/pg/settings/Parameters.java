package io.tamada.pg.settings;

import io.tamada.ha.limits.PostgresVersions;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.internal.Values;
import io.tamada.pg.internal.ControlledParameter;
import io.tamada.pg.sql.PgVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The parameters that a server should run with.
///
/// @param values the values by name, in file order
/// @param raised parameters that stay above the configured value until the primary has been
///   restarted with it
/// @param problems messages about values that were changed or ignored
public record Parameters(Map<String, String> values, PendingRestart raised, List<String> problems) {

    public static final String SYNCHRONOUS_STANDBY_NAMES = "synchronous_standby_names";

    public Parameters {
        Map<String, String> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        sorted.putAll(values);
        values = Collections.unmodifiableMap(sorted);
        problems = List.copyOf(problems);
    }

    /// The inputs other than the settings that determine the values.
    ///
    /// @param synchronousNames the value ordered by the policy; null if the user's value applies
    /// @param control the control file values by label, for a server in recovery; null for a
    ///   primary
    public record RuntimeInputs(
            PgVersion version,
            MemberRole role,
            @Nullable String synchronousNames,
            boolean feedbackNeeded,
            @Nullable Map<String, String> control) {}

    public static Parameters of(ServerSettings settings, RuntimeInputs now) {
        return configured(settings, now.version(), now.role()).withRuntimeInputs(now);
    }

    /// Returns the values that follow from the settings alone.
    public static Parameters configured(
            ServerSettings settings, PgVersion version, MemberRole role) {
        List<String> problems = new ArrayList<>();
        Map<String, String> p = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Map<String, String> base = settings.parameters.base();
        if (base != null) {
            p.putAll(base);
        }
        Map<String, String> variant = settings.parameters.variant(role);
        if (variant != null) {
            variant.forEach((name, value) -> {
                if (ControlledParameter.names().contains(name)) {
                    problems.add(
                            "role-specific parameters cannot set "
                                    + name
                                    + ": it must be equal on all members");
                } else {
                    p.put(name, value);
                }
            });
        }
        p.keySet()
                .removeIf(name ->
                        RecoverySettings.NAMES.contains(name.toLowerCase(java.util.Locale.ROOT)));
        convertWalKeep(p, version);
        enforceControlledParameters(p, settings, version, problems);
        // The server would resolve relative paths against its initial working directory.
        for (String file : List.of("hba_file", "ident_file", "hosts_file")) {
            p.computeIfPresent(file, (_, path) -> settings.configDir.resolve(path).toString());
        }
        return new Parameters(p, PendingRestart.NONE, problems);
    }

    /// Adds what the policy has ordered and what the control file requires.
    public Parameters withRuntimeInputs(RuntimeInputs now) {
        Map<String, String> p = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        p.putAll(values);
        if (now.synchronousNames() != null) {
            // Set it even if empty: an included file may have another value.
            p.put(SYNCHRONOUS_STANDBY_NAMES, now.synchronousNames());
        }
        if (now.feedbackNeeded()) {
            p.put("hot_standby_feedback", "on");
        }
        PendingRestart raised =
                now.control() == null
                        ? PendingRestart.NONE
                        : raiseToControlFileLimits(p, now.control());
        return new Parameters(p, raised, problems);
    }

    /// Disables `hot_standby`, for a recovery that needs no read access. The server then replays
    /// any increase of the primary's limits, where a hot standby would stop.
    public Parameters withoutHotStandby() {
        Map<String, String> all = new TreeMap<>(values);
        all.put(ControlledParameter.HOT_STANDBY.parameter, "off");
        return new Parameters(all, raised, problems);
    }

    /// Arguments of the server's command line.
    public List<String> arguments() {
        List<String> result = new ArrayList<>();
        for (ControlledParameter controlled : ControlledParameter.values()) {
            String value = values.get(controlled.parameter);
            if (value != null && controlled.onCommandLine()) {
                result.add("--" + controlled.parameter + "=" + value);
            }
        }
        return result;
    }

    private static void enforceControlledParameters(
            Map<String, String> p,
            ServerSettings settings,
            PgVersion version,
            List<String> problems) {
        for (ControlledParameter controlled : ControlledParameter.values()) {
            String fallback = fallback(controlled, version);
            String value = p.get(controlled.parameter);
            String problem = value == null ? null : controlled.problem(value);
            if (problem != null && !controlled.isFixed()) {
                problems.add(
                        "postgresql.parameters."
                                + controlled.parameter
                                + ": '"
                                + value
                                + "' is not "
                                + problem
                                + ": using "
                                + fallback);
            }
            if (value == null || problem != null) {
                p.put(controlled.parameter, fallback);
            }
        }
        p.put("listen_addresses", settings.listen.host());
        p.put("port", settings.listen.port());
        p.put("cluster_name", settings.scope);
        if (!version.atLeast(140_000)) {
            // Without track_activities these versions show no wait events, which the agent needs to
            // monitor replay and commits.
            String given = p.put("track_activities", "on");
            if (given != null && !Values.bool(given).orElse(false)) {
                problems.add(
                        "postgresql.parameters.track_activities: the agent needs it before PostgreSQL 14: using on");
            }
        }
        boolean modern = version.atLeast(90_600);
        p.compute(
                "wal_level",
                (_, level) ->
                        !"logical".equals(level) ? (modern ? "replica" : "hot_standby") : level);
        p.remove(version.atLeast(130_000) ? "wal_keep_segments" : "wal_keep_size");
    }

    private static String fallback(ControlledParameter controlled, PgVersion version) {
        return controlled == ControlledParameter.MAX_LOCKS_PER_TRANSACTION
                        && version.atLeast(PostgresVersions.HALVED_LOCKS * 10_000)
                ? "128"
                : controlled.defaultValue;
    }

    /// Converts between `wal_keep_segments` and its successor `wal_keep_size`, so that either works
    /// on any version.
    private static void convertWalKeep(Map<String, String> p, PgVersion version) {
        if (version.atLeast(130_000)) {
            OptionalLong segments = Values.integer(p.remove("wal_keep_segments"));
            if (segments.isPresent()) {
                p.putIfAbsent("wal_keep_size", segments.getAsLong() * 16 + "MB");
            }
        } else {
            OptionalLong megabytes =
                    Values.scaled(p.remove("wal_keep_size"), Values.BYTES, 1L << 20);
            if (megabytes.isPresent()) {
                p.putIfAbsent("wal_keep_segments", Long.toString((megabytes.getAsLong() + 8) / 16));
            }
        }
    }

    /// A standby cannot start with lower limits than its primary had, so higher values from the
    /// control file are kept for now.
    private static PendingRestart raiseToControlFileLimits(
            Map<String, String> p, Map<String, String> control) {
        Map<String, PendingRestart.Change> changes = new TreeMap<>();
        ControlledParameter.IN_CONTROL_FILE.forEach((name, controlled) -> {
            OptionalLong had = Values.integer(control.get(name));
            String wanted = p.get(controlled.parameter);
            if (had.isPresent()
                    && wanted != null
                    && Values.integer(wanted).orElse(0) < had.getAsLong()) {
                String kept = Long.toString(had.getAsLong());
                changes.put(controlled.parameter, new PendingRestart.Change(kept, wanted));
                p.put(controlled.parameter, kept);
            }
        });
        return new PendingRestart(changes);
    }
}
