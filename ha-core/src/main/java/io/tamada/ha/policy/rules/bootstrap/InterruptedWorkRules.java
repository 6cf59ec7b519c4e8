package io.tamada.ha.policy.rules.bootstrap;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.Situation;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.recovery.RewindRules;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for an interrupted bootstrap or rewind. The data looks complete, but a normal start would
/// replay past the recovery target or serve a mix of two timelines.
public final class InterruptedWorkRules {

    private InterruptedWorkRules() {}

    /// @return null if no interrupted operation blocks the member
    public static @Nullable Decision decide(DecisionContext d, ClusterView view) {
        return switch (d.seen.data().interrupted()) {
            case NOTHING -> null;
            case BOOTSTRAP -> stopBootstrap(d, view);
            case REWIND -> replaceHalfRewound(d, view);
        };
    }

    /// Stops the server that a previous agent started. The bootstrap race then decides whether this
    /// member resumes or clones.
    private static @Nullable Decision stopBootstrap(DecisionContext d, ClusterView view) {
        if (!Situation.isUnfinishedBootstrap(d.seen, view)
                || !d.seen.postgres().isUp()
                || !d.permits(Rule.STOP_INTERRUPTED_BOOTSTRAP)) {
            return null;
        }
        return d.begin(Rule.STOP_INTERRUPTED_BOOTSTRAP, CommonRules.STOP);
    }

    private static Decision replaceHalfRewound(DecisionContext d, ClusterView view) {
        if (d.mayRelease(Rule.RELEASE_CANNOT_START)) {
            return d.release(Rule.RELEASE_CANNOT_START, null);
        }
        Upstream source = Upstreams.comparisonSource(d, view, view.leaderName());
        boolean available = !source.isNone() && RewindRules.canBeCompared(view, source);
        if (available
                && d.permits(Rule.CLONE_AFTER_REWIND_FAILED)
                && LocalProblems.mayCloneAfterFailure(d.seen)) {
            return RewindRules.reinitialize(
                    d, Rule.CLONE_AFTER_REWIND_FAILED, source, "it was interrupted");
        }
        return d.holdFor(Duration.ofSeconds(1), Rule.HALF_REWOUND);
    }
}
