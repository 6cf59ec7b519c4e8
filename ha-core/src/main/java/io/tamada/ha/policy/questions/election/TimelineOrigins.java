package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import org.jspecify.annotations.Nullable;

/// Determines whether the local timeline belongs to the cluster. If the DCS does not know a
/// timeline, either the DCS was restored from a backup or someone promoted a standby manually. The
/// two cases can be distinguished only when the timeline begins, so the result is stored with the
/// data.
public final class TimelineOrigins {

    private TimelineOrigins() {}

    /// Whether the local timeline is known to have begun under the leader lease, or the cluster has
    /// adopted it.
    static boolean isAuthorized(Observation seen) {
        TimelineOrigin origin = of(seen);
        return origin != null && origin.authorized();
    }

    /// Whether the local server is known to have been promoted without the lease.
    public static boolean isUnauthorized(Observation seen) {
        TimelineOrigin origin = of(seen);
        return origin != null && !origin.authorized();
    }

    /// Returns the origin to store; null if the stored one is kept. Nothing is stored while a task
    /// runs, because it may be replacing the data. The exception is a manual promotion, whose
    /// evidence the next start erases. An earlier timeline that a server in recovery passes through
    /// is not stored either.
    public static @Nullable TimelineOrigin toStore(Observation seen) {
        TimelineOrigin stored = seen.origin();
        TimelineOrigin now = of(seen);
        boolean promotedByHand =
                seen.postgres() instanceof LocalPostgres.Primary
                        && now != null
                        && !now.authorized();
        if (seen.task() instanceof TaskView.Running && !promotedByHand) {
            return null;
        }
        if (now == null || stored == null) {
            return now;
        }
        boolean replays =
                !wasWrittenLocally(seen)
                        && now.promotion().timeline().isBefore(stored.promotion().timeline());
        return replays || now.equals(stored) ? null : now;
    }

    /// Returns the origin of the local timeline; null if it is unknown.
    private static @Nullable TimelineOrigin of(Observation seen) {
        Lineage mine = seen.data().lineage();
        if (!mine.isKnown()) {
            return null;
        }
        TimelineOrigin stored = seen.origin();
        if (stored != null && stored.describes(mine) && (stored.authorized() || !isInUse(seen))) {
            return stored;
        }
        if (isHalfRewound(seen)) {
            return null;
        }
        Lineage.Promotion latest = mine.promotions().getLast();
        ClusterView view = seen.view();
        if (isInUse(seen) || (view != null && isExpected(seen, view))) {
            return new TimelineOrigin(latest, true);
        }
        if (view != null && continuesOwnTimeline(seen, view)) {
            // The origin stays unknown for now. The timeline is adopted if this member becomes the
            // leader, and is unauthorized if another member does so first.
            return null;
        }
        // If no origin was stored before, Patroni or an earlier release may have held the lease
        // during the promotion.
        boolean proven =
                view != null
                        && wasWrittenLocally(seen)
                        && (stored != null || leaderWroteElsewhere(view, mine));
        return proven ? new TimelineOrigin(latest, false) : null;
    }

    /// Whether this member was the last leader and its server was promoted again, for example by an
    /// operator during an outage of the DCS. Only this member wrote to the previous timeline, and
    /// no election has been won since, so no other member can have acknowledged a commit.
    private static boolean continuesOwnTimeline(Observation seen, ClusterView view) {
        ClusterStatus last = view.status();
        MemberName me = seen.me().name();
        Lineage mine = seen.data().lineage();
        return me.equals(last.author())
                && (view.isLeaderless() || view.leader().isHeldBy(me))
                && last.reservation() == null
                && last.lineage().isKnown()
                && view.timeline() <= last.lineage().timeline()
                && mine.timeline() > last.lineage().timeline()
                && !leaderWroteElsewhere(view, mine);
    }

    /// Whether `pg_rewind` is running or was interrupted. The data then has the leader's WAL and
    /// stored origin, but still its own control file.
    private static boolean isHalfRewound(Observation seen) {
        return seen.postgres().running() == null
                && (seen.isTaskRunning(PostgresTask.Rewind.class)
                        || seen.data().interrupted() == DataFacts.Interrupted.REWIND);
    }

    /// Whether a leader has used the local timeline. In a standby cluster this is always true,
    /// because the timelines come from its source.
    private static boolean isInUse(Observation seen) {
        boolean leads =
                seen.postgres() instanceof LocalPostgres.Primary
                        && seen.lease() != null
                        && !seen.memory().lease().needsVerification();
        return leads
                || seen.settings().isStandbyCluster()
                || seen.viewOrEmpty()
                        .status()
                        .lineage()
                        .promotions()
                        .contains(seen.data().lineage().promotions().getLast());
    }

    /// Whether the DCS accounts for the number of the local timeline.
    private static boolean isExpected(Observation seen, ClusterView view) {
        Lineage mine = seen.data().lineage();
        SystemId cluster = view.systemId();
        boolean anotherLeads = !view.isLeaderless() && !view.leader().isHeldBy(seen.me().name());
        if (cluster == null
                || !cluster.equals(seen.postgres().systemId())
                || (!anotherLeads && view.status().optime().isZero())) {
            // The DCS knows nothing about this data, so it is accepted if it is that of a primary,
            // from which a new cluster can start.
            return wasWrittenLocally(seen);
        }
        ClusterStatus.Reservation last = view.status().reservation();
        if (last != null && wasWrittenLocally(seen) && mine.timeline() >= last.timeline().value()) {
            // The number may be higher than the reserved one, because PostgreSQL skips a number
            // that the archive already has.
            return last.member().equals(seen.me().name());
        }
        MemberStatus leader = anotherLeads ? view.leaderMember() : null;
        int published =
                Math.max(view.timeline(), leader == null ? 0 : Timelines.number(leader.timeline()));
        return !view.status().lineage().conflictsWith(mine)
                && (mine.timeline() <= Math.max(1, published)
                        || Timelines.isKnownToDcs(view, mine.timeline()));
    }

    /// Whether this server wrote the local timeline, and has not been a standby since.
    private static boolean wasWrittenLocally(Observation seen) {
        return seen.postgres() instanceof LocalPostgres.Primary || seen.hasPrimaryData();
    }

    /// Whether the last leader has published WAL that is not part of this history.
    static boolean leaderWroteElsewhere(ClusterView view, Lineage mine) {
        return mine.excludes(view.status().lineage(), view.status().optime());
    }
}
