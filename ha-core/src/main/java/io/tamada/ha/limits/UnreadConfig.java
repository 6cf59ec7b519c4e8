package io.tamada.ha.limits;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Handles a dynamic configuration that another client has stored, and that cannot be read because
/// it is too large or not UTF-8.
///
/// Members keep their last configuration. For a new member that is its `bootstrap.dcs`, under which
/// it could be promoted in maintenance mode or without all commits. The settings that govern a
/// promotion are therefore still taken from the DCS.
public final class UnreadConfig {

    /// The settings that govern a promotion.
    public static final Set<String> SETTINGS =
            Set.of(
                    "pause",
                    "synchronous_mode",
                    "synchronous_mode_strict",
                    "synchronous_node_count",
                    "failsafe_mode",
                    "maximum_lag_on_failover",
                    "check_timeline",
                    "standby_cluster");

    public static final String REMEDY = "store a valid configuration with PUT /config";

    /// The error message of a command that needs the configuration.
    public static final String REFUSAL =
            "The config key cannot be read, because it exceeds a limit or is not valid UTF-8; "
                    + REMEDY;

    private UnreadConfig() {}

    /// Returns the last configuration, updated with the settings that could be read. This never
    /// ends maintenance mode, because the cluster would resume with settings that may be outdated.
    public static ConfigDocument applyTo(ConfigDocument last, ConfigDocument unread) {
        ConfigDocument result = last;
        for (String name : unread.root().keySet()) {
            Object value = unread.at(name);
            if (applies(name, value, last)) {
                result = result.with(name, value);
            }
        }
        return result;
    }

    private static boolean applies(String name, @Nullable Object value, ConfigDocument last) {
        if (Input.isGarbled(String.valueOf(value))) {
            // A standby cluster with a garbled source cannot replicate, but that is safer than
            // promoting it.
            return name.equals("standby_cluster") && !ClusterSettings.of(last).isStandbyCluster();
        }
        return !name.equals("pause") || Values.bool(value).orElse(false);
    }
}
