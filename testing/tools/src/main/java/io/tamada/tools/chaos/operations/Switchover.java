package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.cluster.Logs;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// A switchover to a named candidate.
@NullMarked
public final class Switchover implements Operation {

    @Override
    public String name() {
        return "switchover";
    }

    @Override
    public List<Rule> steps() {
        return List.of(Rule.HAND_OVER, Rule.WIN_RACE, Rule.PROMOTE, Rule.START_STANDBY);
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        Arena arena = round.arena();
        Machine candidate =
                arena.cluster().synchronousStandbys().stream()
                        .findFirst()
                        .map(member -> arena.machine(member.name()))
                        .orElse(round.standby());
        long since = System.nanoTime();
        if (round.operator().run("switchover", "--candidate", candidate, "--force")) {
            round.expect(
                    candidate + " was promoted",
                    () -> arena.logs().has(candidate, since, Logs.WRITABLE));
        }
    }
}
