package io.tamada.ha.limits;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.settings.DynamicKeys;

/// In the DCS, an absent `synchronous_mode` means off. In a user's file it is no request to lose
/// commits, so it makes no cluster asynchronous.
public final class ReplicationChoice {
    private ReplicationChoice() {}

    /// Whether a dynamic configuration names a mode, accepts a loss, or has synchronous standbys of
    /// its own.
    public static boolean isMadeIn(ConfigDocument dynamic) {
        return namesMode(dynamic)
                || dynamic.at(DynamicKeys.MAXIMUM_LAG_ON_FAILOVER.name()) != null
                || namesStandbys(dynamic);
    }

    /// Whether a dynamic or local configuration sets `synchronous_standby_names`, which a
    /// synchronous mode would replace.
    public static boolean namesStandbys(ConfigDocument layer) {
        return layer.at("postgresql", "parameters", "synchronous_standby_names")
                        instanceof String names
                && !names.isBlank();
    }

    /// Returns a file that replaces the whole configuration, with the synchronous mode and its
    /// settings if it names no mode. A refusal would stop the programs that keep applying their
    /// `bootstrap.dcs`.
    public static ConfigDocument kept(ConfigDocument before, ConfigDocument replacement) {
        if (!hasSynchronousMode(before) || namesMode(replacement)) {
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
        return (hasSynchronousMode(dynamic) || namesStandbys(dynamic))
                && !String.valueOf(commit).matches("(?i)local|off|false|no|0");
    }

    /// A standby cluster keeps its mode for the time after its promotion.
    private static boolean hasSynchronousMode(ConfigDocument dynamic) {
        return !(ClusterSettings.of(dynamic.with("standby_cluster", null)).replication()
                instanceof ReplicationMode.Asynchronous);
    }

    private static boolean namesMode(ConfigDocument dynamic) {
        return dynamic.at(DynamicKeys.SYNCHRONOUS_MODE.name()) != null;
    }
}
