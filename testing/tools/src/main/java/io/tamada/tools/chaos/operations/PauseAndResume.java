package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.cluster.Lab;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Restarts an agent in a pause, as for an upgrade of the agents.
@NullMarked
public final class PauseAndResume implements Operation {

    @Override
    public String name() {
        return "pause and resume";
    }

    @Override
    public List<Rule> steps() {
        return List.of(Rule.GUARD_OFF_IN_PAUSE, Rule.LEAVE_RUNNING);
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        long since = System.nanoTime();
        Machine restarted = round.arena().machines().get(round.random().nextInt(Lab.SIZE));
        if (round.operator().run("pause", "--wait")) {
            round.expect(
                    "an agent has paused",
                    () -> !round.arena().logs().since(since, "PAUSE: ").isEmpty());
            restarted.stopAgent().close();
        }
        round.operator().resume();
    }
}
