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

/// What no member can mend by itself, in a sentence that says what a person has to do.
public final class Alarm {

    /// How the alarm of a member begins whose data should have been copied anew, and was not.
    public static final String NOT_COPIED = "the data could not be copied anew";

    private Alarm() {}

    /// A copy that was to replace the data has failed, and the member has what it had.
    public static String ofFailedCopy(Observation seen, String problem) {
        return NOT_COPIED + " (" + problem + "); when that is mended: " + reinit(seen);
    }

    /// No copy could be made where there is no data yet.
    public static String ofMissingCopy(String problem) {
        return "there is no data, since it could not be copied ("
                + problem
                + "); it is tried again";
    }

    /// The alarm of a member, as long as its cause lasts.
    ///
    /// @param memory what the last turn left
    /// @return null when all is well, or will be without help
    public static @Nullable String of(Observation seen, Memory memory) {
        String storage = ofStorage(seen);
        if (storage != null) {
            return storage;
        }
        if (seen.data().interrupted() == DataFacts.Interrupted.REWIND
                && !(seen.task() instanceof TaskView.Running)) {
            return "pg_rewind was interrupted and left the data inconsistent; "
                    + (mayCloneAfterFailure(seen)
                            ? "it is replaced when a leader runs"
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
            server = Namesakes.alarm(seen, memory.senders());
        }
        return server != null ? server : ofMissingWal(seen, memory.clonedForWalNanos());
    }

    /// What keeps PostgreSQL from running, in its own words; null when it runs, or was not to.
    private static @Nullable String ofServer(LocalPostgres postgres) {
        if (postgres instanceof LocalPostgres.NoData(String problem)) {
            return problem;
        }
        return postgres instanceof LocalPostgres.Stopped stopped && stopped.lastFailure() != null
                ? "PostgreSQL does not start: " + stopped.lastFailure()
                : null;
    }

    /// What a standby lacks and nobody brings; null while nothing is missing.
    ///
    /// @param clonedNanos when its data was last copied anew for that; null for never
    static @Nullable String ofMissingWal(Observation seen, @Nullable Long clonedNanos) {
        MissingWal missing = seen.missingWal();
        if (missing == null) {
            return null;
        }
        String remedy =
                seen.lease() != null
                        ? "make another member of this standby cluster anew, and let it lead"
                        : MissingWalRules.mayClone(seen, clonedNanos)
                                ? "its data will be copied anew when that is safe"
                                : "make this member anew: " + reinit(seen);
        return missing.problem() + "; " + remedy;
    }

    /// A comparison found that the data went another way than the last leader's, and the numbers of
    /// the timelines don't show it: as a leader this member would undo what that one acknowledged.
    /// Hence only an operator may let it lead.
    ///
    /// @param memory what the last turn left
    /// @return null when nothing of that kind is known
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
        // One that streamed from the leader since has its data, whatever was found before. One that
        // can't be rewound was never pointed at the leader, and may stream from another diverged
        // member.
        boolean followed =
                me != null && "streaming".equals(me.replicationState()) && !state.isForGood();
        if (followed || leader == null || seen.me().name().equals(leader.name())) {
            return null;
        }
        Timeline ours = server.timeline();
        Timeline theirs = leader.timeline();
        return ours == null || theirs == null || ours.isBefore(theirs)
                ? null
                : "my data has diverged from that of " + leader.name() + ", which led last";
    }

    /// What is wrong with the disks; null while they will do.
    public static @Nullable String ofStorage(Observation seen) {
        StorageFault fault = seen.storage();
        return fault != null && fault.isCertain(seen.settings().timings().ttl())
                ? fault.problem()
                : null;
    }

    static @Nullable String of(Observation seen, RewindState state) {
        return switch (state) {
            case RewindState.Needed _ when isOnLaterTimeline(seen) ->
                    "the data is on a later timeline than the leader's and is kept; if the DCS was restored from a backup, this"
                            + " member has the latest commits; otherwise replace it with: "
                            + reinit(seen);
            case RewindState.Needed(String reason, boolean rewindable) when !rewindable ->
                    mayCloneUnrewindable(seen)
                            ? null
                            : MemberStatus.DIVERGED
                                    + " from the leader's ("
                                    + reason
                                    + "), and pg_rewind can't tell the two apart; "
                                    + makeAnew(seen);
            case RewindState.Needed(String reason, _) ->
                    canRewind(seen) || mayCloneDiverged(seen)
                            ? null
                            : MemberStatus.DIVERGED
                                    + " from the leader's ("
                                    + reason
                                    + "), and can't be rewound: "
                                    + obstacle(seen.me())
                                    + "; "
                                    + makeAnew(seen);
            case RewindState.Failed(String problem) ->
                    mayCloneAfterFailure(seen)
                            ? null
                            : MemberStatus.DIVERGED
                                    + " from the leader's, and pg_rewind failed ("
                                    + problem
                                    + "); "
                                    + makeAnew(seen);
            case RewindState.Unsuspected _,
                    RewindState.Check _,
                    RewindState.NotNeeded _,
                    RewindState.Rewound _ ->
                    null;
        };
    }

    /// No failover leads back to an earlier timeline, so the leader may be the one that is wrong.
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
                ? "neither wal_log_hints nor data checksums are on"
                : "postgresql.use_pg_rewind is off";
    }

    private static String makeAnew(Observation seen) {
        return "save what is needed of it, then make this member anew: " + reinit(seen);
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

    // ---- where the user's options let the data be replaced without asking

    static boolean mayCloneDiverged(Observation seen) {
        return seen.me().removeDataOnDivergedTimelines() && !seen.settings().isStandbyCluster();
    }

    static boolean mayCloneUnrewindable(Observation seen) {
        return mayCloneAfterFailure(seen) && !seen.settings().isStandbyCluster();
    }

    static boolean mayCloneAfterFailure(Observation seen) {
        return seen.me().removeDataOnRewindFailure() || seen.me().removeDataOnDivergedTimelines();
    }
}
