package io.tamada.ha.policy.rules.leader;

import io.tamada.ha.limits.SwitchoverWait;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest.Switchover;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.PromotionObstacles;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.RequestState.Mark;
import io.tamada.ha.policy.state.RequestState.Pending;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Lets the standbys replay their backlog before a switchover, while the primary still serves
/// clients. A standby can be promoted, or connect to a new primary, only when it has replayed all
/// its WAL.
///
/// A busy standby always has some backlog, so it is measured in rounds of one second. A standby is
/// considered caught up if it replays within one round what the primary had written when the round
/// began.
record ReplayWait(
        DecisionContext d,
        ClusterView view,
        LocalPostgres.Primary primary,
        Switchover request,
        Pending pending) {
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final long NEGLIGIBLE_BYTES = 1L << 20;

    /// The backlog that is accepted for a cascading standby, whose published positions are too old
    /// to measure a round.
    private static final long SMALL_BYTES = 16L << 20;

    /// Returns the members that could be promoted, but whose first commit would wait for a replay.
    List<MemberName> candidatesWithBacklog() {
        return candidates().stream().filter(name -> !canCommitImmediately(name)).toList();
    }

    /// Whether the switchover should wait because a candidate has a backlog. If another candidate
    /// is ready, the slow ones get only two rounds to catch up, because one of them may be
    /// preferred.
    boolean isNeeded() {
        int slow = candidatesWithBacklog().size();
        return slow > 0
                && (slow == candidates().size()
                        || !d.hasElapsed(pending.sinceNanos(), ROUND.multipliedBy(2)));
    }

    boolean hasTimedOut() {
        return d.hasElapsed(pending.sinceNanos(), SwitchoverWait.of(request.maxGap()));
    }

    /// Begins the next round if one is due.
    void startRoundIfDue() {
        if (pending.mark() == null || d.hasElapsed(pending.mark().atNanos(), ROUND)) {
            d.memory.requests =
                    d.memory.requests.withPending(
                            pending.with(new Mark(primary.position(), d.seen.now())));
        }
    }

    private List<MemberName> candidates() {
        String site = request.site();
        return view.members().values().stream()
                .filter(member -> member.isRunning() && PromotionObstacles.mayLead(member))
                .map(MemberStatus::name)
                .filter(name -> !name.equals(d.me()) && SuccessionRules.syncAllows(d, view, name))
                .filter(name -> request.target() == null || request.target().equals(name))
                .filter(name -> site == null || site.equals(Sites.of(view, name)))
                .toList();
    }

    /// Whether the candidate, and enough of its future synchronous standbys, have caught up. This
    /// member is counted as one of those standbys: it has no backlog after its shutdown, and takes
    /// the candidate's place.
    private boolean canCommitImmediately(MemberName candidate) {
        SyncState key = view.sync().value();
        int needed =
                Candidates.isSyncActive(d, view) ? key.standbys().size() - key.quorum() - 1 : 0;
        return hasCaughtUp(candidate)
                && key.standbys().stream()
                                .filter(name -> !name.equals(candidate) && hasCaughtUp(name))
                                .count()
                        >= needed;
    }

    /// Whether the standby has almost no replay backlog. An unknown backlog is treated as none.
    private boolean hasCaughtUp(MemberName name) {
        Lsn replayed =
                primary.server().senders().stream()
                        .filter(sender -> sender.applicationName().equalsIgnoreCase(name.value()))
                        .map(WalSender::replay)
                        .filter(Objects::nonNull)
                        .reduce(Lsn::max)
                        .orElse(null);
        if (replayed == null) {
            MemberStatus member = view.member(name);
            return member == null
                    || member.received() == null
                    || member.replayed() == null
                    || member.received().minus(member.replayed()) <= SMALL_BYTES;
        }
        Mark mark = pending.mark();
        return primary.position().minus(replayed) <= NEGLIGIBLE_BYTES
                || (mark != null
                        && !replayed.isBefore(mark.position())
                        && !d.hasElapsed(mark.atNanos(), ROUND.multipliedBy(2)));
    }
}
