package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Replaces a standby's data from the latest backup.
@NullMarked
public final class Reinit implements Operation {

    @Override
    public String name() {
        return "reinit";
    }

    @Override
    public List<Rule> steps() {
        return List.of(Rule.REINITIALIZE, Rule.START_STANDBY);
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        Machine standby = round.standby();
        long since = System.nanoTime();
        if (round.operator().run("reinit", standby, "--wait", "--force")) {
            round.expect(
                    standby + " started from a backup",
                    () -> round.arena().logs().has(standby, since, "backup recovery"));
        }
    }
}
