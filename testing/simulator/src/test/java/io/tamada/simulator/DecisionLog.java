package io.tamada.simulator;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.time.TimeSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Behaves like the variant that it wraps, and records every decision of every member.
final class DecisionLog implements Variant {

    /// A decision and the observation that it was based on.
    record Entry(Observation seen, Step step) {}

    private record Key(String member, Rule rule) {}

    private final Variant variant;
    private final Map<Key, List<Entry>> entries = new HashMap<>();

    DecisionLog(Variant variant) {
        this.variant = variant;
    }

    /// The decisions that the member has made by this rule, oldest first.
    List<Entry> of(String member, Rule rule) {
        return Collections.unmodifiableList(entries.getOrDefault(new Key(member, rule), List.of()));
    }

    @Override
    public Function<Observation, Step> policy() {
        Function<Observation, Step> policy = variant.policy();
        return seen -> {
            Step step = policy.apply(seen);
            Key key = new Key(seen.me().name().toString(), step.decision().rule());
            entries.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Entry(seen, step));
            return step;
        };
    }

    @Override
    public String name() {
        return variant.name();
    }

    @Override
    public String sentence() {
        return variant.sentence();
    }

    @Override
    public DistributedConfigStore store(DistributedConfigStore store, TimeSource time) {
        return variant.store(store, time);
    }

    @Override
    public PostgresControl postgres(PostgresControl server) {
        return variant.postgres(server);
    }

    @Override
    public PeerClient peers(PeerClient peers) {
        return variant.peers(peers);
    }

    @Override
    public RecordStorage records(RecordStorage disk) {
        return variant.records(disk);
    }

    @Override
    public Watchdog guard(Watchdog guard) {
        return variant.guard(guard);
    }

    @Override
    public TimeSource time(TimeSource time) {
        return variant.time(time);
    }
}
