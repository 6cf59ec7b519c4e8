package io.tamada.simulator;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Tags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The configuration of a simulated cluster, drawn from the seed.
///
/// @param members the member names, in order
/// @param config the initial dynamic configuration
/// @param tags the tags of the members that have any
/// @param ttlSeconds the `ttl` of that configuration
/// @param guarded whether every host has a lease guard
/// @param operators whether operators issue commands during the faults
/// @param useRewind `use_pg_rewind`
/// @param divergedMayGo whether diverged members that cannot rewind clone again
public record ClusterSetup(
        List<String> members,
        ConfigDocument config,
        Map<String, Tags> tags,
        int ttlSeconds,
        boolean guarded,
        boolean operators,
        boolean useRewind,
        boolean divergedMayGo) {

    /// Most clusters use the default timings. The others see more events and faults per hour.
    private static final int DEFAULTS_OF_TEN = 6;

    private static final String CROSS_SITE = "synchronous_cross_site";
    private static final int[] DEFAULTS = {30, 10, 10};

    private static final int[][] QUICK = {{20, 1, 3}, {10, 2, 3}, {5, 1, 2}, {3, 1, 1}};

    public ClusterSetup {
        members = List.copyOf(members);
        tags = new TreeMap<>(tags);
    }

    /// Draws a cluster.
    static ClusterSetup draw(SplittableRandom random, Wishes wishes) {
        int count =
                wishes.members() > 0
                        ? wishes.members()
                        : new int[] {2, 3, 3, 3, 3, 4, 5}[random.nextInt(7)];
        List<String> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add("n" + i);
        }
        int[] timing =
                random.nextInt(10) < DEFAULTS_OF_TEN
                        ? DEFAULTS
                        : QUICK[random.nextInt(QUICK.length)];
        Map<String, @Nullable Object> config = new LinkedHashMap<>();
        config.put("ttl", timing[0]);
        config.put("loop_wait", timing[1]);
        config.put("retry_timeout", timing[2]);
        replication(random, count, config);
        switch (random.nextInt(4)) {
            case 0 -> config.put("failsafe_mode", true);
            case 1 -> config.put("failsafe_mode", "quorum");
            default -> {
                // Off, as by default.
            }
        }
        if (random.nextBoolean()) {
            config.put("check_timeline", true);
        }
        config.put("maximum_lag_on_failover", random.nextBoolean() ? 1_048_576 : 100_000);
        config.put("primary_start_timeout", new int[] {300, 30, 0}[random.nextInt(3)]);
        if (count > 2 && random.nextBoolean()) {
            config.put(
                    CROSS_SITE,
                    List.of("any", "prefer_local", "prefer_remote", "balanced")
                            .get(random.nextInt(4)));
        }
        config.putAll(wishes.settings());
        Map<String, Tags> tags = tags(random, members);
        boolean rewind = random.nextInt(5) > 0;
        // Without rewind this is derived from another setting, so that the random stream is
        // unaffected.
        boolean divergedMayGo =
                rewind
                        ? random.nextBoolean()
                        : Integer.valueOf(100_000).equals(config.get("maximum_lag_on_failover"));
        return new ClusterSetup(
                members,
                ConfigDocument.of(config),
                tags,
                timing[0],
                random.nextInt(5) > 0,
                random.nextInt(3) > 0,
                rewind,
                divergedMayGo);
    }

    private static void replication(
            SplittableRandom random, int count, Map<String, @Nullable Object> config) {
        switch (random.nextInt(5)) {
            case 0, 1 -> config.put("synchronous_mode", true);
            case 2, 3 -> config.put("synchronous_mode", "quorum");
            default -> {
                return;
            }
        }
        config.put("synchronous_node_count", 1 + random.nextInt(Math.max(1, count - 1)));
        if (random.nextInt(4) == 0) {
            config.put("synchronous_mode_strict", true);
        }
    }

    private static Map<String, Tags> tags(SplittableRandom random, List<String> members) {
        Map<String, Tags> tags = new TreeMap<>();
        if (members.size() > 2 && random.nextInt(3) == 0) {
            Map<String, Object> some =
                    switch (random.nextInt(4)) {
                        case 0 -> Map.of("nofailover", true);
                        case 1 -> Map.of("nosync", true);
                        case 2 -> Map.of("failover_priority", 1 + random.nextInt(3));
                        default -> Map.of("replicatefrom", members.getFirst());
                    };
            tags.put(members.getLast(), new Tags(some));
        }
        return tags;
    }

    /// The default run length in hours. The fault rate rises as `ttl` falls, so a shorter run with
    /// a short `ttl` has about as many faults.
    double hours() {
        return ttlSeconds < DEFAULTS[0] ? 0.4 : 1;
    }

    /// With `synchronous_cross_site`, every two members share a site.
    @Nullable String siteOf(String member) {
        return config.at(CROSS_SITE) == null ? null : "s" + members.indexOf(member) / 2;
    }

    Tags tagsOf(String member) {
        return tags.getOrDefault(member, Tags.NONE);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(members.size() + " members, ");
        text.append(new TreeMap<>(config.root()));
        tags.forEach((name, t) -> text.append(", ").append(name).append(' ').append(t.all()));
        return text.append(guarded ? "" : ", no lease guard")
                .append(operators ? "" : ", no operators")
                .append(useRewind ? "" : ", no rewind")
                .append(divergedMayGo ? ", diverged data may be removed" : "")
                .toString();
    }
}
