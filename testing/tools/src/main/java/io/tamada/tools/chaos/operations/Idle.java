package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Faults alone. Later ones are aimed at the failover that the first may cause.
@NullMarked
public final class Idle implements Operation {

    @Override
    public String name() {
        return "none";
    }

    @Override
    public List<Rule> steps() {
        return List.of(Rule.PROMOTE);
    }

    @Override
    public void run(Round round) throws InterruptedException {
        Thread.sleep(Duration.ofSeconds(2));
        round.awaitCalm();
    }
}
