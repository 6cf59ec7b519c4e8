package io.tamada.simulator.sweep;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Tags;
import io.tamada.simulator.ClusterSetup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// One configuration under which the events are swept.
///
/// @param delayMillis how long a packet takes from one host to another
record Cluster(Layout layout, Mode mode, int delayMillis) {

    static List<Cluster> all() {
        List<Cluster> all = new ArrayList<>();
        for (Layout layout : Layout.values()) {
            for (Mode mode : layout.modes()) {
                all.add(new Cluster(layout, mode, 0));
                all.add(new Cluster(layout, mode, 150));
            }
        }
        return all;
    }

    ClusterSetup setup() {
        Map<String, Object> settings = new TreeMap<>(layout.settings());
        settings.putAll(mode.settings());
        ConfigDocument config = ConfigDocument.of(settings);
        Map<String, Tags> tags = new TreeMap<>();
        layout.hosts().forEach(host -> tags.put(host, new Tags(layout.tagsOf(host))));
        int ttl = (int) ClusterSettings.of(config).timings().ttl().toSeconds();
        return new ClusterSetup(
                layout.hosts(), config, tags, ttl, true, true, layout != Layout.NO_REWIND, false);
    }

    int nodeCount() {
        return (Integer) layout.settings().getOrDefault("synchronous_node_count", 1);
    }

    /// Whether an acknowledged commit must survive a failover.
    boolean protectsCommits() {
        return mode != Mode.ASYNCHRONOUS && layout != Layout.LOCAL_COMMITS;
    }

    Duration roundTrips(int count) {
        return Duration.ofMillis(2L * count * delayMillis);
    }
}
