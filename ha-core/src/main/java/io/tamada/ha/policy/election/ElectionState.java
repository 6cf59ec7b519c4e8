package io.tamada.ha.policy.election;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// This member's part in a leader race.
///
/// @param sinceNanos when the current race began; null while there is a leader
/// @param generation the lease whose end stopped the WAL receiver, which makes the position final
/// @param wonRequest the request under which the lease was requested, until it is cleared
/// @param wonAfter what the DCS showed when the race was decided, until the lease is verified
/// @param noRaceUntilNanos until when this member stays out, after a failed promotion; 0 for never
/// @param gaveWayNanos when it last gave up a stalled promotion
/// @param abandoned the WAL that its last request for the lease gave up; null for none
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

    public boolean staysOutAt(long now) {
        return now < noRaceUntilNanos;
    }

    public static void beginCycle(DecisionContext d) {
        if (d.seen.postgres() instanceof LocalPostgres.Primary) {
            positionIsFinal(d, null);
        }
        if (!d.seen.viewOrEmpty().isLeaderless()) {
            racesSince(d, null);
        }
        if (d.seen.lease() == null) {
            winsAfter(d, null);
        }
    }

    public static void taskEnded(DecisionContext d, PostgresTask task, TaskResult result) {
        if (task instanceof PostgresTask.Promote
                && result instanceof TaskResult.Failed(_, boolean retry)
                && !retry) {
            staysOut(d, true);
        }
    }

    public static void racesSince(DecisionContext d, @Nullable Long nanos) {
        ElectionState s = d.memory.election;
        d.memory.election =
                new ElectionState(
                        nanos,
                        s.generation,
                        s.wonRequest,
                        s.wonAfter,
                        s.noRaceUntilNanos,
                        s.gaveWayNanos,
                        s.abandoned);
    }

    public static void positionIsFinal(DecisionContext d, @Nullable String after) {
        ElectionState s = d.memory.election;
        d.memory.election =
                new ElectionState(
                        s.sinceNanos,
                        after,
                        s.wonRequest,
                        s.wonAfter,
                        s.noRaceUntilNanos,
                        s.gaveWayNanos,
                        s.abandoned);
    }

    public static void winsUnder(DecisionContext d, @Nullable Revision request) {
        ElectionState s = d.memory.election;
        d.memory.election =
                new ElectionState(
                        s.sinceNanos,
                        s.generation,
                        request,
                        s.wonAfter,
                        s.noRaceUntilNanos,
                        s.gaveWayNanos,
                        s.abandoned);
    }

    static void winsAfter(DecisionContext d, @Nullable LeaderTraces traces) {
        ElectionState s = d.memory.election;
        d.memory.election =
                new ElectionState(
                        s.sinceNanos,
                        s.generation,
                        s.wonRequest,
                        traces,
                        s.noRaceUntilNanos,
                        s.gaveWayNanos,
                        s.abandoned);
    }

    static void abandons(DecisionContext d, @Nullable AbandonedWal wal) {
        ElectionState s = d.memory.election;
        d.memory.election =
                new ElectionState(
                        s.sinceNanos,
                        s.generation,
                        s.wonRequest,
                        s.wonAfter,
                        s.noRaceUntilNanos,
                        s.gaveWayNanos,
                        wal);
    }

    /// Whether another member has led between the race and the grant of the lease. Only the first
    /// view after the grant is compared, because this member then changes the keys itself.
    public static boolean wasOvertaken(DecisionContext d) {
        LeaderTraces before = d.memory.election.wonAfter;
        if (before != null && !before.equals(LeaderTraces.of(d.storedView()))) {
            return true;
        }
        winsAfter(d, null);
        return false;
    }

    /// Begins or cancels a back-off of one ttl.
    public static void staysOut(DecisionContext d, boolean out) {
        ElectionState s = d.memory.election;
        long until = out ? d.seen.now() + d.ttl().toNanos() : 0;
        d.memory.election =
                new ElectionState(
                        s.sinceNanos,
                        s.generation,
                        s.wonRequest,
                        s.wonAfter,
                        until,
                        s.gaveWayNanos,
                        s.abandoned);
    }

    public static void givesWay(DecisionContext d) {
        ElectionState s = d.memory.election;
        d.memory.election =
                new ElectionState(
                        s.sinceNanos,
                        s.generation,
                        s.wonRequest,
                        s.wonAfter,
                        0,
                        d.seen.now(),
                        s.abandoned);
        staysOut(d, true);
    }
}
