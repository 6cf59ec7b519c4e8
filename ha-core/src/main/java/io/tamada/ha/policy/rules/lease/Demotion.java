package io.tamada.ha.policy.rules.lease;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The steps by which a primary stops accepting writes and gives up its lease. Its data may then
/// have WAL that the next leader lacks, so it is marked for a comparison.
public final class Demotion {

    public static final PostgresTask STOP_IMMEDIATELY =
            new Stop(Stop.Mode.IMMEDIATE, false, Duration.ofSeconds(5), Stop.Reason.DEMOTION);

    private Demotion() {}

    public static Decision fence(DecisionContext d, Rule rule, Object... details) {
        d.memory.rewind = d.memory.rewind.requireComparison();
        return d.withMessage(new Decision.Fence(rule), details);
    }

    public static void begin(DecisionContext d, SteppingDown.Why why) {
        begin(d, why, null, null);
    }

    public static void begin(
            DecisionContext d,
            SteppingDown.Why why,
            @Nullable MemberName candidate,
            @Nullable Duration maxGap) {
        d.memory.steppingDown = SteppingDown.begins(d.seen, why, candidate, maxGap);
        d.memory.rewind = d.memory.rewind.requireComparison();
    }

    public static Decision stepDown(
            DecisionContext d, SteppingDown.Why why, Rule rule, Object... details) {
        begin(d, why);
        return d.begin(rule, STOP_IMMEDIATELY, details);
    }

    /// Releases the lease of a demotion that has begun.
    public static Decision release(
            DecisionContext d, Rule rule, @Nullable Lsn position, Object... details) {
        Decision note = FailsafeListRules.markStopped(d);
        if (note != null) {
            return note;
        }
        d.memory.steppingDown = Objects.requireNonNull(d.memory.steppingDown).released(d.seen);
        return d.release(rule, position, details);
    }
}
