package io.tamada.simulator.sweep;

import io.tamada.simulator.Variant;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.invariant.Violation;
import io.tamada.simulator.world.Story;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One loss at one step of an event.
///
/// @param number the number of the step within the event
record Trial(Course course, int number, Step step, List<String> lost, Loss loss) {

    /// The steps of a failover after the lease has expired: the timeout of a request to the lost
    /// host, a start, a replay and a promotion.
    private static final Duration FAILOVER = Duration.ofSeconds(10);

    /// These allow for a second election, which a short `ttl` causes on slow links.
    private static final int ROUND_TRIPS = 50;

    /// Further time if a survivor must first be started, rewound or cloned.
    private static final Duration REPAIR = Duration.ofSeconds(90);

    /// An agent that was frozen has lost its connection to the DCS.
    private static final Duration RECONNECTION = Duration.ofSeconds(3);

    /// @param gap from the loss, or from the end of the event's own faults, until writes resumed
    record Result(
            Trial trial,
            @Nullable Violation violation,
            @Nullable Exemption exemption,
            Duration gap) {}

    String name() {
        return "%s/step-%s/%s/%s"
                .formatted(course.name(), number, String.join("+", lost), Course.word(loss));
    }

    Result run(Variant variant, Story story) {
        Stage stage = new Stage(course, variant, story);
        while (stage.world().scheduler().steps() < step.position()) {
            stage.world().scheduler().step();
        }
        boolean promised = step.lasting() && Verdicts.promisesWrites(stage);
        loss.strike(stage, lost);
        Exemption exemption = Exemption.atLoss(stage);
        long from = Math.max(stage.nowNanos(), stage.faultsEndNanos());
        if (course.frozen() != null) {
            thaw(stage, course.frozen());
        } else if (resumes(stage, from)) {
            exemption = null;
        } else if (stage.judgement().violations().isEmpty()) {
            Exemption blocked = Exemption.whileBlocked(stage);
            if (exemption == null && blocked == null) {
                stage.judgement()
                        .violated(
                                "WritesResume",
                                "no commit within "
                                        + Duration.ofNanos(stage.nowNanos() - from).toSeconds()
                                        + " s");
            } else if (promised) {
                stage.judgement()
                        .violated("VerdictWarns", "the verdict promised that writes would survive");
            }
            exemption = blocked != null ? blocked : exemption;
        }
        List<Violation> violations = stage.judgement().violations();
        return new Result(
                this,
                violations.isEmpty() ? null : violations.getFirst(),
                course.frozen() == null ? exemption : null,
                stage.witness().longestGapSince(from));
    }

    /// Whether the survivors take writes in time, and still do when the keys of the lost hosts have
    /// expired.
    private static boolean resumes(Stage stage, long from) {
        Witness witness = stage.witness();
        long expired = from + stage.ttl().plus(Event.ELECTION).plusSeconds(2).toNanos();
        long lost = stage.nowNanos();
        stage.world().scheduler().runUntil(expired);
        BooleanSupplier commits = () -> witness.lastCommitNanos() > expired;
        return stage.await(FAILOVER.plus(stage.cluster().roundTrips(ROUND_TRIPS)), commits)
                || (!witness.allSoundSince(lost) && stage.await(REPAIR, commits));
    }

    /// The agent wakes during the election. Only the safety invariants apply.
    private static void thaw(Stage stage, String frozen) {
        stage.pass(stage.ttl().plusSeconds(3));
        stage.inject(new Fault.CutFromStore(frozen, Fault.Direction.BOTH), RECONNECTION);
        stage.inject(new Fault.FreezeAgent(frozen), Duration.ZERO);
        stage.pass(RECONNECTION.plusSeconds(5));
    }
}
