package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.cluster.Logs;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Restarts every server, one at a time.
@NullMarked
public final class RollingRestart implements Operation {

    @Override
    public String name() {
        return "rolling restart";
    }

    @Override
    public List<Rule> steps() {
        return List.of(Rule.RESTART, Rule.HAND_OVER, Rule.PROMOTE);
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        long since = System.nanoTime();
        if (round.operator().run("restart", "--rolling", "--all", "--timeout", 30, "--force")) {
            for (Machine machine : round.arena().machines()) {
                round.expect(
                        machine + " was restarted",
                        () -> round.arena().logs().has(machine, since, Logs.STARTING));
            }
        }
    }
}
