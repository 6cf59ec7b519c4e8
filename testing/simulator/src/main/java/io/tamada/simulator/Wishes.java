package io.tamada.simulator;

import io.tamada.simulator.world.SourceCluster;
import java.util.Map;
import java.util.TreeMap;

/// The properties of a cluster that are fixed in advance. The seed chooses the rest.
///
/// @param members the number of members; 0 lets the seed choose
/// @param settings entries of the initial dynamic configuration
public record Wishes(int members, Map<String, Object> settings) {

    public Wishes {
        settings = new TreeMap<>(settings);
    }

    /// Fixes only the number of members.
    public static Wishes members(int count) {
        return new Wishes(count, Map.of());
    }

    /// Adds the setting that makes it a standby cluster.
    Wishes asStandbyCluster() {
        return with("standby_cluster", SourceCluster.SETTING);
    }

    Wishes with(String setting, Object value) {
        Map<String, Object> all = new TreeMap<>(settings);
        all.put(setting, value);
        return new Wishes(members, all);
    }

    /// The equivalent command-line options.
    String asOptions() {
        StringBuilder text = new StringBuilder(members > 0 ? " --members " + members : "");
        settings.forEach((name, value) -> text.append(" --set " + name + "=" + value));
        return text.toString();
    }
}
