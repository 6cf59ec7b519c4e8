package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SyncState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A winner whose promotion makes no progress gives way to the next candidate.
final class StalledPromotion {

    /// With the stop and the next election that is less than a minute.
    private static final Duration LIMIT = Duration.ofSeconds(40);

    /// If the lease comes back this soon, the others have fared no better, and the promotion gets
    /// its time.
    private static final Duration NOT_AGAIN = Duration.ofMinutes(10);

    private StalledPromotion() {}

    /// @return null to go on
    static @Nullable Decision decide(Deliberation d, ClusterView view, Duration stalled) {
        Long gaveWay = d.memory.gaveWayNanos;
        if (d.paused()
                || stalled.compareTo(LIMIT) < 0
                || TaskRules.isCancelled(d)
                || (gaveWay != null && !d.longAgo(gaveWay, NOT_AGAIN))) {
            return null;
        }
        return switch (SuccessionRules.ask(
                d, withCandidates(d, view), null, null, false, view.status().optime(), null)) {
            case SuccessionRules.Answer.Ask(Decision question) -> question;
            case SuccessionRules.Answer.No(String reason) -> {
                d.because("the promotion makes no progress, but nobody can take over: " + reason);
                yield null;
            }
            case SuccessionRules.Answer.Yes _ -> {
                d.memory.gaveWayNanos = d.seen.now();
                d.memory.noRaceUntilNanos = d.seen.now() + d.ttl().toNanos();
                d.memory.steppingDown =
                        new SteppingDown(
                                SteppingDown.Why.STALLED_PROMOTION, null, d.seen.now(), null);
                // The order to promote can't be taken back.
                yield d.said(new Decision.Fence(Rule.PROMOTION_STALLED));
            }
        };
    }

    /// The view with those in `/sync` who could have won the election as well.
    private static ClusterView withCandidates(Deliberation d, ClusterView view) {
        SyncState before = d.memory.syncBeforeClaim;
        return before == null
                ? view
                : view.toBuilder()
                        .sync(
                                SyncState.of(
                                        d.me(), SyncRules.others(d.me(), before), before.quorum()))
                        .build();
    }

    /// The server is down. If it ended recovery at the last moment it may have acknowledged
    /// commits, and this member goes on leading.
    static boolean hasEndedRecovery(LocalPostgres.Stopped stopped) {
        ControlData control = stopped.control();
        return control == null || control.state().wasPrimary();
    }

    /// Puts back the `/sync` key of the election, or its other members could not take over. Only
    /// for a server that has never accepted writes and has no order to.
    ///
    /// @return null when there is nothing to put back
    static @Nullable Decision restoreSyncKey(Deliberation d, ClusterView view) {
        SyncState before = d.memory.syncBeforeClaim;
        if (before == null
                || d.seen.lease() == null
                || !view.sync().value().isLeader(d.me())
                || !d.notYet(Rule.SYNC_KEY_RESTORED)) {
            return null;
        }
        return d.write(
                Rule.SYNC_KEY_RESTORED,
                new DcsEntry.Sync(before),
                Precondition.at(view.sync().revision()));
    }
}
