package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// This member's part in a leader race.
///
/// @param sinceNanos when the current race began; null while there is a leader
/// @param generation identifies the ended lease for which this member has stopped its WAL receiver,
///   so that its WAL position is final; null if the position is not final
/// @param wonRequest the switchover or failover request under which this member requested the
///   lease, until that request is cleared
/// @param wonAfter what the DCS showed when the race was decided, until the lease is verified
/// @param noRaceUntilNanos until when this member skips the leader race after a failed promotion; 0
///   if it does not
/// @param gaveWayNanos when this member last gave up a stalled promotion
/// @param abandoned the WAL of another member that this member gave up when it last requested the
///   lease; null for none
public record ElectionState(
        @Nullable Long sinceNanos,
        @Nullable String generation,
        @Nullable Revision wonRequest,
        @Nullable LeaderTraces wonAfter,
        long noRaceUntilNanos,
        @Nullable Long gaveWayNanos,
        @Nullable AbandonedWal abandoned) {

    public static final ElectionState NONE =
            new ElectionState(null, null, null, null, 0, null, null);

    public boolean isBackingOffAt(long now) {
        return now < noRaceUntilNanos;
    }

    public ElectionState beginCycle(Observed seen) {
        ElectionState next = this;
        if (seen.postgres() instanceof LocalPostgres.Primary) {
            next = next.withFinalPositionFor(null);
        }
        if (!seen.viewOrEmpty().isLeaderless()) {
            next = next.withRaceStart(null);
        }
        return seen.lease() == null ? next.withWonAfter(null) : next;
    }

    public ElectionState taskEnded(Observed seen, PostgresTask task, TaskResult result) {
        return task instanceof PostgresTask.Promote
                        && result instanceof TaskResult.Failed(_, boolean retry)
                        && !retry
                ? withBackoff(seen, true)
                : this;
    }

    public ElectionState withRaceStart(@Nullable Long nanos) {
        return new ElectionState(
                nanos, generation, wonRequest, wonAfter, noRaceUntilNanos, gaveWayNanos, abandoned);
    }

    public ElectionState withFinalPositionFor(@Nullable String after) {
        return new ElectionState(
                sinceNanos, after, wonRequest, wonAfter, noRaceUntilNanos, gaveWayNanos, abandoned);
    }

    public ElectionState withWonRequest(@Nullable Revision request) {
        return new ElectionState(
                sinceNanos,
                generation,
                request,
                wonAfter,
                noRaceUntilNanos,
                gaveWayNanos,
                abandoned);
    }

    public ElectionState withWonAfter(@Nullable LeaderTraces traces) {
        return new ElectionState(
                sinceNanos,
                generation,
                wonRequest,
                traces,
                noRaceUntilNanos,
                gaveWayNanos,
                abandoned);
    }

    /// Whether the DCS shows that another member has led since the race was decided.
    public boolean hasAnotherMemberLed(ClusterView view) {
        return wonAfter != null && !wonAfter.equals(LeaderTraces.of(view));
    }

    public ElectionState withAbandonedWal(@Nullable AbandonedWal wal) {
        return new ElectionState(
                sinceNanos, generation, wonRequest, wonAfter, noRaceUntilNanos, gaveWayNanos, wal);
    }

    /// Starts or cancels the period of one ttl during which this member skips the leader race.
    public ElectionState withBackoff(Observed seen, boolean out) {
        long until = out ? seen.now() + seen.ttl().toNanos() : 0;
        return new ElectionState(
                sinceNanos, generation, wonRequest, wonAfter, until, gaveWayNanos, abandoned);
    }

    public ElectionState afterStalledPromotion(Observed seen) {
        return new ElectionState(
                        sinceNanos, generation, wonRequest, wonAfter, 0, seen.now(), abandoned)
                .withBackoff(seen, true);
    }
}
