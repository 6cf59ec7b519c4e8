package io.tamada.ha.limits;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.settings.DynamicKeys;

/// Keeps a cluster from becoming asynchronous by omission. In the DCS, an absent `synchronous_mode`
/// means off. A user's file that leaves the setting out is not taken as consent to lose commits.
public final class ReplicationChoice {
    private ReplicationChoice() {}

    /// Whether a dynamic configuration chooses its replication explicitly: it sets
    /// `synchronous_mode`, `maximum_lag_on_failover` or `synchronous_standby_names`.
    public static boolean isExplicitIn(ConfigDocument dynamic) {
        return setsSynchronousMode(dynamic)
                || dynamic.at(DynamicKeys.MAXIMUM_LAG_ON_FAILOVER.name()) != null
                || setsStandbyNames(dynamic);
    }

    /// Whether a dynamic or local configuration sets `synchronous_standby_names`, which a
    /// synchronous mode would replace.
    public static boolean setsStandbyNames(ConfigDocument layer) {
        return layer.at("postgresql", "parameters", "synchronous_standby_names")
                        instanceof String names
                && !names.isBlank();
    }

    /// Returns the replacement for the whole configuration. If it does not set `synchronous_mode`,
    /// the current synchronous mode and its settings are carried over. Refusing it instead would
    /// break the programs that repeatedly apply their `bootstrap.dcs`.
    public static ConfigDocument withCurrentMode(
            ConfigDocument before, ConfigDocument replacement) {
        if (!hasSynchronousMode(before) || setsSynchronousMode(replacement)) {
            return replacement;
        }
        ConfigDocument kept = replacement;
        for (String name : before.root().keySet()) {
            if (name.startsWith("synchronous_") && replacement.at(name) == null) {
                kept = kept.with(name, before.at(name));
            }
        }
        return kept;
    }

    /// Whether commits wait for a standby, unless a session decides otherwise.
    public static boolean isSynchronous(ConfigDocument dynamic) {
        Object commit = dynamic.at("postgresql", "parameters", "synchronous_commit");
        return (hasSynchronousMode(dynamic) || setsStandbyNames(dynamic))
                && !String.valueOf(commit).matches("(?i)local|off|false|no|0");
    }

    /// Ignores `standby_cluster`, because a standby cluster's synchronous mode takes effect after
    /// its promotion.
    private static boolean hasSynchronousMode(ConfigDocument dynamic) {
        return !(ClusterSettings.of(dynamic.with("standby_cluster", null)).replication()
                instanceof ReplicationMode.Asynchronous);
    }

    private static boolean setsSynchronousMode(ConfigDocument dynamic) {
        return dynamic.at(DynamicKeys.SYNCHRONOUS_MODE.name()) != null;
    }
}
