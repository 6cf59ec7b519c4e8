package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.Wait;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Stops all agents, in any order, and starts them together.
@NullMarked
public final class ClusterRestart implements Operation {

    @Override
    public String name() {
        return "cluster restart";
    }

    @Override
    public List<Rule> steps() {
        return List.of(
                Rule.LEAVE_STOPS,
                Rule.LEAVE_RELEASES,
                Rule.START_STANDBY,
                Rule.WIN_RACE,
                Rule.PROMOTE);
    }

    @Override
    public void run(Round round) throws IOException {
        List<Machine> order = new ArrayList<>(round.arena().machines());
        Collections.shuffle(order, round.random());
        round.say("stopping " + order);
        List<Machine.Hold> stopped = order.stream().map(Machine::stopAgent).toList();
        round.say("starting all");
        long since = System.nanoTime();
        for (Machine.Hold each : stopped) {
            each.close();
        }
        Wait.until(Duration.ofSeconds(20), () -> round.arena().clients().anyWroteSince(since));
    }
}
