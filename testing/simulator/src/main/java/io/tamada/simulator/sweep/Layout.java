package io.tamada.simulator.sweep;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A cluster that the manual recommends: a shipped sample, or a row of its planning page.
enum Layout {
    THREE_MEMBERS(
            3,
            Map.of(
                    "profile",
                    "fast",
                    "synchronous_mode",
                    "quorum",
                    "synchronous_mode_strict",
                    true,
                    "failsafe_mode",
                    "quorum")),
    TWO_MEMBERS(2, Map.of("synchronous_mode", true)),
    FIVE_MEMBERS(5, Map.of("synchronous_mode", "quorum", "synchronous_node_count", 1)),

    /// The samples for etcd, Consul and ZooKeeper.
    EXTERNAL_DCS(3, Map.of("synchronous_mode", "quorum")),
    KUBERNETES(3, Map.of("synchronous_mode", true, "failsafe_mode", true)),

    /// The three-member sample, with one member that must not be promoted.
    NOFAILOVER(3, THREE_MEMBERS.settings),

    /// The three-member sample with `synchronous_commit = local`.
    LOCAL_COMMITS(3, THREE_MEMBERS.settings),

    /// The three-member sample, with a query on each standby that holds up its replay.
    REPORTS(3, THREE_MEMBERS.settings),
    /// The three-member sample with the default of `use_pg_rewind`, which is off.
    NO_REWIND(3, THREE_MEMBERS.settings),
    /// Five hosts that tolerate the loss of any two.
    ANY_TWO(
            5,
            Map.of("profile", "fast", "synchronous_mode", "quorum", "synchronous_node_count", 2)),

    /// Five hosts that tolerate the loss of one of three DCS voters and of both observers.
    VOTER_AND_OBSERVERS(
            5,
            Map.of("profile", "fast", "synchronous_mode", "quorum", "synchronous_node_count", 3));

    private final int size;

    @SuppressWarnings("ImmutableEnumChecker") // made by Map.of
    private final Map<String, Object> settings;

    Layout(int size, Map<String, Object> settings) {
        this.size = size;
        this.settings = settings;
    }

    /// The dynamic configuration, as far as it affects a failover.
    Map<String, Object> settings() {
        return settings;
    }

    List<String> hosts() {
        return List.of("a", "b", "c", "d", "e").subList(0, size);
    }

    Map<String, Object> tagsOf(String host) {
        if (this == FIVE_MEMBERS) {
            return Map.of("failover_priority", hosts().indexOf(host) < 3 ? 2 : 1);
        }
        return this == NOFAILOVER && host.equals("c") ? Map.of("nofailover", true) : Map.of();
    }

    /// The sets of hosts whose loss it claims to tolerate.
    List<List<String>> losses() {
        List<List<String>> losses = new ArrayList<>();
        List<String> hosts = hosts();
        for (int i = 0; i < size; i++) {
            String host = hosts.get(i);
            switch (this) {
                case ANY_TWO ->
                        hosts.subList(i + 1, size)
                                .forEach(other -> losses.add(List.of(host, other)));
                case VOTER_AND_OBSERVERS -> {
                    if (i < 3) {
                        losses.add(List.of(host, "d", "e"));
                    }
                }
                default -> losses.add(List.of(host));
            }
        }
        return losses;
    }

    /// A sample is swept in every mode, and its variants only in those that they are about.
    List<Mode> modes() {
        return switch (this) {
            case THREE_MEMBERS, TWO_MEMBERS, FIVE_MEMBERS, EXTERNAL_DCS, KUBERNETES ->
                    List.of(Mode.values());
            case NOFAILOVER, LOCAL_COMMITS, REPORTS, NO_REWIND ->
                    List.of(Mode.PRIORITY, Mode.QUORUM_STRICT);
            case ANY_TWO, VOTER_AND_OBSERVERS -> List.of(Mode.QUORUM, Mode.QUORUM_STRICT);
        };
    }
}
