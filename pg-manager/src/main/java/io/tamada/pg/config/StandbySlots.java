package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.DynamicKeys;
import io.tamada.ha.settings.Key;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.RequiredStandbys;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Derives `synchronized_standby_slots` from `synchronous_standby_names`, so that logical consumers
/// get no change that a failover could lose, and never wait for a standby that commits do not.
final class StandbySlots {

    private StandbySlots() {}

    /// Returns the parameters with the derived value if the agent manages it, otherwise unchanged.
    static Parameters managed(Parameters parameters, ClusterSettings cluster, PgVersion version) {
        Key.Flag managed = DynamicKeys.MANAGE_SYNCHRONIZED_STANDBY_SLOTS;
        if (!Values.bool(cluster.document().at(managed.path())).orElse(managed.defaultValue())
                || !cluster.replication().isSynchronous()
                || !cluster.useSlots()
                || !version.atLeast(170_000)) {
            return parameters;
        }
        Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        values.putAll(parameters.values());
        values.put(
                "synchronized_standby_slots",
                of(values.getOrDefault("synchronous_standby_names", "")));
        return new Parameters(values, parameters.raised(), parameters.problems());
    }

    /// The placeholder of strict mode becomes a slot that does not exist, so decoding waits as
    /// commits do.
    static String of(String synchronousNames) {
        return RequiredStandbys.parse(synchronousNames).names().stream()
                .filter(name -> !name.isBlank())
                .map(name ->
                        name.equals("*") || name.equals(MemberName.RESERVED)
                                ? MemberName.RESERVED
                                : SlotNames.of(MemberName.of(name)))
                .collect(Collectors.joining(","));
    }
}
