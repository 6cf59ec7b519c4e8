package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.DynamicKeys;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.RequiredStandbys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Derives `synchronized_standby_slots` from `synchronous_standby_names`, so that logical consumers
/// get no change that a failover could lose.
final class SynchronizedStandbySlots {

    static final String NAME = "synchronized_standby_slots";

    private SynchronizedStandbySlots() {}

    /// Returns the parameters with the derived value if the agent manages it, otherwise unchanged.
    ///
    /// @param inherited returns a parameter of the base file; null if it is not set
    /// @param behind the slots of lagging standbys, the worst first; they are left out as long as a
    ///   quorum remains
    /// @param standby this member if it is a standby; null on a primary
    static Parameters managed(
            Parameters parameters,
            Function<String, @Nullable String> inherited,
            ClusterSettings cluster,
            PgVersion version,
            List<String> behind,
            @Nullable MemberName standby) {
        if (!cluster.replication().isSynchronous()
                || !cluster.useSlots()
                || !version.atLeast(170_000)) {
            return parameters;
        }
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        values.putAll(parameters.values());
        Function<String, String> own =
                name ->
                        values.containsKey(name)
                                ? values.get(name)
                                : Objects.toString(inherited.apply(name), "");
        if (!Values.bool(
                        cluster.document().at(DynamicKeys.MANAGE_SYNCHRONIZED_STANDBY_SLOTS.path()))
                .orElseGet(() -> acceptsMissingSlots(version) && isNeeded(cluster, own))) {
            return parameters;
        }
        values.put(
                NAME,
                of(
                        values.getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ""),
                        cluster.replication().isQuorum() ? behind : List.of(),
                        standby));
        return new Parameters(values, parameters.raised(), parameters.problems());
    }

    /// Whether this version tolerates a listed slot that does not exist, which happens as members
    /// join and leave. Earlier minor releases then fail every parallel query or ignore the value.
    private static boolean acceptsMissingSlots(PgVersion version) {
        return version.atLeast(version.major() == 1700 ? 170_007 : 180_001);
    }

    /// Whether the cluster has logical slots that survive a failover, and the user has not set the
    /// parameter. Only the consumer of such a slot can skip changes without getting an error.
    private static boolean isNeeded(ClusterSettings cluster, Function<String, String> own) {
        return (!SlotNames.logical(cluster).isEmpty()
                        || Values.bool(own.apply("sync_replication_slots")).orElse(false))
                && own.apply(NAME).isBlank();
    }

    /// Returns the list of slots. Logical consumers wait for every listed slot. Any set of standbys
    /// that is enough for a commit is also enough for them, because an election finds the WAL of
    /// every such set.
    ///
    /// A standby needs the list only when it is promoted. Until then, its
    /// `synchronous_standby_names` is the placeholder or the value of the primary that it was
    /// cloned from. It therefore leaves out the placeholder's slot and its own, which never exist
    /// on it.
    static String of(String synchronousNames, List<String> behind, @Nullable MemberName standby) {
        RequiredStandbys required = RequiredStandbys.parse(synchronousNames);
        List<String> slots = new ArrayList<>(required.slots());
        for (String slot : behind) {
            if (slots.size() > required.count()) {
                slots.remove(slot);
            }
        }
        if (standby != null) {
            slots.removeAll(List.of(MemberName.RESERVED, SlotNames.of(standby)));
        }
        return String.join(",", slots);
    }
}
