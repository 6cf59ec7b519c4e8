package io.tamada.tools.chaos.operations;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.policy.Rule;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.cluster.Machine;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Promotes a standby behind its agent's back. Until it is fenced it accepts its own client's
/// writes, but must get none of the applications'.
@NullMarked
public final class ManualPromotion implements Operation {

    private static final Duration FENCED_MAX = Duration.ofSeconds(10);

    @Override
    public String name() {
        return "manual promotion";
    }

    @Override
    public List<Rule> steps() {
        return List.of(Rule.FENCE_UNAUTHORIZED_PRIMARY, Rule.UNAUTHORIZED_TIMELINE_KEPT);
    }

    @Override
    public void run(Round round) throws InterruptedException {
        Machine standby = round.standby();
        long since = System.nanoTime();
        round.say("promoting " + standby);
        try {
            standby.member().query("SELECT pg_promote(false)");
        } catch (SQLException e) {
            round.say(Errors.text(e));
        }
        Thread.sleep(Duration.ofSeconds(5));
        round.afterwards(() ->
                round.allowances()
                        .unfenced(standby, since, System.nanoTime() + FENCED_MAX.toNanos()));
    }
}
