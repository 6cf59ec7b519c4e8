package io.tamada.ha.policy.rules.standby;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.recovery.RewindRules;
import io.tamada.ha.policy.state.RepairAttempts;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for a standby whose required WAL has been removed, which only a reinitialization can fix.
/// It is reinitialized only if the configuration allows it, one member at a time, and never if its
/// data may be needed.
public record MissingWalRules(DecisionContext d, ClusterView view, MemberName leader) {

    /// How long to wait if there is an archive, which may still supply WAL that the upstream has
    /// removed.
    private static final Duration ARCHIVE_WAIT = Duration.ofMinutes(10);

    /// @return null if the data is kept
    @Nullable Decision decide() {
        MissingWal missing = d.seen.missingWal();
        if (missing == null
                || !d.permits(Rule.CLONE_FOR_MISSING_WAL)
                || !LocalProblems.mayCloneForWal(d.seen, d.memory.standby.clonedForWalNanos())) {
            return null;
        }
        Decision comparison = compareTimelines();
        if (comparison != null) {
            return comparison;
        }
        String obstacle = obstacle(missing);
        Upstream source = Upstreams.cloneSource(d, view, leader);
        RepairAttempts failed = d.memory.standby.failedRepair();
        if (obstacle == null
                && failed != null
                && failed.remainingDelay(d.seen, new PostgresTask.Reinitialize(source, false))
                        .isPositive()) {
            obstacle = failed.problem();
        }
        if (obstacle != null) {
            return d.skipBecause("postponing reinitialization: " + obstacle);
        }
        d.memory.standby = d.memory.standby.withClonedForWal(d.seen.now());
        return RewindRules.reinitialize(d, Rule.CLONE_FOR_MISSING_WAL, source, missing.problem());
    }

    /// Compares the timelines before a reinitialization. Diverged data may contain the only copy of
    /// some commits, and is handled by the rewind rules.
    private @Nullable Decision compareTimelines() {
        if (d.memory.rewind instanceof RewindState.Unsuspected) {
            d.memory.rewind = d.memory.rewind.requireComparison();
        }
        return d.memory.rewind.isPending() ? RewindRules.decide(d, view, leader) : null;
    }

    /// Returns why the data must be kept for now; null if it may be replaced.
    private @Nullable String obstacle(MissingWal missing) {
        Duration timeout = missing.archive() ? ARCHIVE_WAIT : d.ttl();
        if (missing.elapsed().compareTo(timeout) < 0) {
            return "waiting up to " + timeout.toSeconds() + " s for the WAL to become available";
        }
        if (!(d.memory.rewind instanceof RewindState.NotNeeded)
                && !(d.memory.rewind instanceof RewindState.Rewound)) {
            return "it is not known whether the leader has all local commits";
        }
        MemberStatus source = view.member(leader);
        if (source == null || !source.isRunning() || source.connUrl() == null) {
            return "the leader is not running";
        }
        if (Candidates.isSyncActive(d, view) && view.sync().value().includes(d.me())) {
            return "this member is a synchronous standby and may be needed";
        }
        return waitForOtherMembers();
    }

    /// Returns why another member is reinitialized first; null if none is. Members are
    /// reinitialized one at a time, in name order. Each publishes that it lacks WAL for one ttl
    /// before it starts, so members that start later know about it.
    private @Nullable String waitForOtherMembers() {
        for (MemberStatus other : view.members().values()) {
            boolean goesFirst =
                    other.lacksWal()
                            && (other.name().compareTo(d.me()) < 0
                                    || other.state().equals(PostgresState.STOPPING.text())
                                    || other.state().equals(PostgresState.STOPPED.text()));
            if (!other.name().equals(d.me())
                    && (goesFirst || other.state().equals(PostgresState.CREATING_REPLICA.text()))) {
                return other.name() + " is reinitialized first";
            }
        }
        return null;
    }
}
