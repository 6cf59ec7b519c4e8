package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.Timeline;
import org.jspecify.annotations.Nullable;

/// Builds alarms: messages about problems that need an operator. Each states the problem and the
/// action to take.
public final class Alarm {

    /// The prefix of the alarm for a failed reinitialization. Clients match this text.
    public static final String NOT_COPIED = "the data could not be copied anew";

    private Alarm() {}

    /// Returns the alarm for a failed reinitialization that left the old data in place.
    public static String ofFailedCopy(Observation seen, String problem) {
        return NOT_COPIED + " (" + problem + "); fix the cause, then run: " + reinit(seen);
    }

    /// Returns the alarm for a failed copy into an empty data directory.
    public static String ofMissingCopy(String problem) {
        return "there is no data, because creating the replica failed ("
                + problem
                + "); fix the cause, and the agent will retry automatically";
    }

    /// Returns the alarm of a member for as long as its cause persists.
    ///
    /// @param memory the state left by the last HA cycle
    /// @return null if there is no problem, or the agent will resolve it
    public static @Nullable String of(Observation seen, Memory memory) {
        String storage = ofStorage(seen);
        if (storage != null) {
            return storage;
        }
        if (seen.data().interrupted() == DataFacts.Interrupted.REWIND
                && !(seen.task() instanceof TaskView.Running)) {
            return "pg_rewind was interrupted and left the data inconsistent; "
                    + (mayCloneAfterFailure(seen)
                            ? "make sure that a leader is running, and the agent will replace the data automatically"
                            : "replace it with: " + reinit(seen));
        }
        String diverged = seen.lease() == null ? of(seen, memory.rewind()) : null;
        if (diverged != null) {
            return diverged;
        }
        String server = ofServer(seen.postgres());
        if (server == null) {
            server = LostSlots.alarm(seen);
        }
        if (server == null) {
            server = ApplicationNameConflicts.alarm(seen, memory.senders());
        }
        return server != null ? server : ofMissingWal(seen, memory.clonedForWalNanos());
    }

    /// Returns why PostgreSQL cannot run; null if it is running or no start has failed.
    private static @Nullable String ofServer(LocalPostgres postgres) {
        if (postgres instanceof LocalPostgres.NoData(String problem)) {
            return problem;
        }
        return postgres instanceof LocalPostgres.Stopped stopped && stopped.lastFailure() != null
                ? "PostgreSQL does not start: "
                        + stopped.lastFailure()
                        + "; check the PostgreSQL log and fix the cause, and the agent will retry automatically"
                : null;
    }

    /// Returns the alarm for missing WAL; null if none is missing.
    ///
    /// @param clonedNanos when the member was last reinitialized for this reason; null for never
    static @Nullable String ofMissingWal(Observation seen, @Nullable Long clonedNanos) {
        MissingWal missing = seen.missingWal();
        if (missing == null) {
            return null;
        }
        String remedy =
                seen.lease() != null
                        ? "reinitialize another member of this standby cluster and switch over to it"
                        : MissingWalRules.mayClone(seen, clonedNanos)
                                ? "wait for the agent to reinitialize this member automatically, or run: "
                                        + reinit(seen)
                                : "reinitialize this member with: " + reinit(seen);
        return missing.problem() + "; " + remedy;
    }

    /// Detects data that has diverged from the last leader although the timeline numbers do not
    /// show it. Promoting this member would lose commits that the leader acknowledged, so only an
    /// operator may do so.
    ///
    /// @param memory the state left by the last HA cycle
    /// @return null if no such divergence is known
    public static @Nullable String ofOtherBranch(Observation seen, Memory memory) {
        return ofOtherBranch(seen, memory.rewind(), memory.lastHealthy());
    }

    static @Nullable String ofOtherBranch(
            Observation seen, RewindState state, @Nullable ClusterView last) {
        boolean diverged =
                state instanceof RewindState.Needed || state instanceof RewindState.Failed;
        LocalPostgres.Server server = seen.postgres().running();
        if (!diverged || last == null || server == null || seen.settings().isStandbyCluster()) {
            return null;
        }
        MemberStatus me = last.member(seen.me().name());
        MemberStatus leader = last.leaderMember();
        // A member that has streamed from the leader since then has its data, whatever was found
        // earlier. A member that cannot be rewound was never pointed at the leader, and may be
        // streaming from another diverged member.
        boolean followed =
                me != null && "streaming".equals(me.replicationState()) && !state.isForGood();
        if (followed || leader == null || seen.me().name().equals(leader.name())) {
            return null;
        }
        Timeline ours = server.timeline();
        Timeline theirs = leader.timeline();
        return ours == null || theirs == null || ours.isBefore(theirs)
                ? null
                : "the local data has diverged from " + leader.name() + ", the last leader";
    }

    /// Returns the storage problem; null if the storage is usable.
    public static @Nullable String ofStorage(Observation seen) {
        StorageFault fault = seen.storage();
        return fault != null && fault.isCertain(seen.settings().timings().ttl())
                ? fault.problem()
                : null;
    }

    static @Nullable String of(Observation seen, RewindState state) {
        return switch (state) {
            case RewindState.Needed _ when isOnLaterTimeline(seen) ->
                    "the data is on a later timeline than the leader and was kept; if the DCS was restored from a backup, this member has the latest commits; otherwise replace it with: "
                            + reinit(seen);
            case RewindState.Needed(String reason, boolean rewindable) when !rewindable ->
                    mayCloneUnrewindable(seen)
                            ? null
                            : MemberStatus.DIVERGED
                                    + " from the leader's ("
                                    + reason
                                    + "), and pg_rewind cannot detect the divergence; "
                                    + reinitAdvice(seen);
            case RewindState.Needed(String reason, _) ->
                    canRewind(seen) || mayCloneDiverged(seen)
                            ? null
                            : MemberStatus.DIVERGED
                                    + " from the leader's ("
                                    + reason
                                    + "), and cannot be rewound: "
                                    + obstacle(seen.me())
                                    + "; "
                                    + reinitAdvice(seen);
            case RewindState.Failed(String problem) ->
                    mayCloneAfterFailure(seen)
                            ? null
                            : MemberStatus.DIVERGED
                                    + " from the leader's, and pg_rewind failed ("
                                    + problem
                                    + "); "
                                    + reinitAdvice(seen);
            case RewindState.Unsuspected _,
                    RewindState.Check _,
                    RewindState.NotNeeded _,
                    RewindState.Rewound _ ->
                    null;
        };
    }

    /// A failover never returns to an earlier timeline, so the leader may be the member that is
    /// wrong.
    static boolean isOnLaterTimeline(Observation seen) {
        MemberStatus leader =
                seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                        ? view.leaderMember()
                        : null;
        Timeline theirs = leader == null || !leader.isPrimary() ? null : leader.timeline();
        Timeline mine = seen.postgres().timeline();
        return theirs != null && mine != null && mine.isAfter(theirs);
    }

    private static String obstacle(MemberSettings me) {
        return me.useRewind()
                ? "neither wal_log_hints nor data checksums are enabled"
                : "postgresql.use_pg_rewind is off";
    }

    private static String reinitAdvice(Observation seen) {
        return "save any data you need, then reinitialize this member with: " + reinit(seen);
    }

    private static String reinit(Observation seen) {
        return "tamadactl reinit CLUSTER " + seen.me().name();
    }

    static boolean canRewind(Observation seen) {
        return seen.me().useRewind() && isRewindable(seen.postgres());
    }

    private static boolean isRewindable(LocalPostgres postgres) {
        LocalPostgres.Server server = postgres.running();
        if (server != null) {
            return server.rewindable();
        }
        ControlData control = postgres.control();
        return control != null && control.rewindable();
    }

    // ---- options that allow replacing the data automatically

    static boolean mayCloneDiverged(Observation seen) {
        return seen.me().removeDataOnDivergedTimelines() && !seen.settings().isStandbyCluster();
    }

    static boolean mayCloneUnrewindable(Observation seen) {
        return mayCloneAfterFailure(seen)
                && !seen.settings().isStandbyCluster()
                && !Timelines.conflictsWithLeader(seen);
    }

    static boolean mayCloneAfterFailure(Observation seen) {
        return seen.me().removeDataOnRewindFailure() || seen.me().removeDataOnDivergedTimelines();
    }
}
