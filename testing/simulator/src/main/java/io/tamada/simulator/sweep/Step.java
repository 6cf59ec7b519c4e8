package io.tamada.simulator.sweep;

import io.tamada.ha.model.ClusterView;
import io.tamada.simulator.baton.BatonScheduler;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// An instant of an event at which a host is lost.
///
/// @param position the number of scheduler steps before it
/// @param lasting whether the cluster has been in this state for long enough to report it
record Step(long position, boolean lasting) {

    /// A state that lasts longer gives its beginning as well as its end.
    private static final long BRIEF_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long LASTING_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long EVENT_MAX_NANOS = Duration.ofSeconds(60).toNanos();

    /// Runs an event to its end, and returns one instant of every state that it passes through.
    /// That is the last instant of the state, when the most commits depend on it.
    static List<Step> allOf(Stage stage) {
        BatonScheduler scheduler = stage.world().scheduler();
        Object[] keys = {keys(stage)};
        stage.world().store().observe((_, _) -> keys[0] = keys(stage));
        List<Step> steps = new ArrayList<>();
        List<Object> state = state(stage, keys[0]);
        long first = scheduler.steps();
        long since = stage.nowNanos();
        while (true) {
            long before = scheduler.steps();
            long lasted = stage.nowNanos() - since;
            boolean over =
                    stage.nowNanos() > stage.faultsEndNanos() + EVENT_MAX_NANOS
                            || !stage.judgement().violations().isEmpty()
                            || (stage.nowNanos() > stage.faultsEndNanos()
                                    && lasted >= LASTING_NANOS
                                    && stage.allRun());
            scheduler.step();
            List<Object> next = state(stage, keys[0]);
            if (over || !next.equals(state)) {
                if (lasted > BRIEF_NANOS) {
                    steps.add(new Step(first, false));
                }
                steps.add(new Step(before, lasted >= LASTING_NANOS));
                state = next;
                first = scheduler.steps();
                since = stage.nowNanos();
            }
            if (over) {
                return steps;
            }
        }
    }

    /// Everything in the DCS, except the positions that change all the time.
    private static Object keys(Stage stage) {
        ClusterView view = stage.judgement().view();
        return Arrays.asList(
                view.leaderName(),
                view.sync(),
                view.failsafe(),
                view.failover(),
                view.history(),
                view.config(),
                view.status().reservation(),
                view.status().lineage(),
                view.status().optime().value() >> 20,
                view.members().values().stream()
                        .map(m -> List.of(m.name(), m.isRunning(), m.tags()))
                        .toList());
    }

    private static List<Object> state(Stage stage, Object keys) {
        List<Object> state = new ArrayList<>();
        state.add(keys);
        for (Machine host : stage.world().machines()) {
            PostgresServer server = host.postgres();
            DataDirectory data = server.disk();
            state.add(host.agent() != null);
            state.add(server.phase());
            state.add(server.isStreaming());
            state.add(data != null && data.isHalfResent());
            state.add(server.configuredStandbys());
            state.add(data != null && data.isConsistent() ? data.branch() : "unusable");
            state.add(data == null ? 0 : data.position() >> 20);
        }
        return state;
    }
}
