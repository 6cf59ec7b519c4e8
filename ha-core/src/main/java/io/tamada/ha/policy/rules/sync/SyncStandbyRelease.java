package io.tamada.ha.policy.rules.sync;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.rules.DecisionContext;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Asks the leader to remove this member from the synchronous standbys before it stops, so that
/// commits do not wait for it.
public final class SyncStandbyRelease {

    private static final Duration SOON = Duration.ofMillis(200);

    private static final Duration KEEP_DATA_MAX = Duration.ofSeconds(10);

    private SyncStandbyRelease() {}

    /// Whether a rewind or a reinitialization must wait, because another standby could not be
    /// elected without this member's position. The leader removes this member from `/sync` once the
    /// other standby streams.
    ///
    /// @param since when the wait began; null if it has not
    public static boolean mustKeepData(DecisionContext d, ClusterView view, @Nullable Long since) {
        SyncState sync = view.sync().value();
        return sync.lists(d.me())
                && !d.hasLasted(since, KEEP_DATA_MAX)
                && view.members().values().stream()
                        // A member that is stopped and has no alarm is being started or rewound.
                        .filter(other -> other.isRunning() || !hasServerAlarm(other))
                        .filter(other -> !other.tags().noSync())
                        .map(MemberStatus::name)
                        .filter(other -> !other.equals(d.me()) && !sync.isLeader(other))
                        .anyMatch(other -> sync.quorum() > 0 || !sync.lists(other));
    }

    /// Whether the member has an alarm that keeps its server from running.
    private static boolean hasServerAlarm(MemberStatus member) {
        return member.alarms().stream().anyMatch(Alarm::disablesMember);
    }

    /// Like [#request], for a standby whose data is about to be replaced.
    public static @Nullable Decision beforeReplacement(DecisionContext d, ClusterView view) {
        Decision syncRemoval = request(d, view);
        Long since = d.memory.requests.syncDutyReleasedAtNanos();
        return syncRemoval == null && since != null && mustKeepData(d, view, since)
                ? d.holdFor(SOON, Rule.WAIT_TO_LEAVE_SYNC_KEY)
                : syncRemoval;
    }

    /// @return null if the standby may stop
    public static @Nullable Decision request(DecisionContext d, ClusterView view) {
        boolean isSynchronous =
                d.seen.lease() == null
                        && Candidates.isSyncActive(d, view)
                        && !view.sync().value().isLeader(d.me())
                        && view.sync().value().lists(d.me())
                        && !view.isLeaderless();
        if (!isSynchronous) {
            return null;
        }
        d.memory.requests = d.memory.requests.withSyncRemovalRequested(d.seen, true);
        Duration limit = d.loopWait().multipliedBy(2);
        return d.hasLasted(d.memory.requests.syncDutyReleasedAtNanos(), limit)
                ? d.skipBecause("still a synchronous standby after " + limit.toSeconds() + " s")
                : d.holdFor(SOON, Rule.GIVES_BACK_SYNC_DUTY);
    }
}
