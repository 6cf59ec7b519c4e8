package io.tamada.ha.policy.questions.recovery;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.SiteHandover;
import io.tamada.ha.policy.questions.election.TimelineOrigins;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.questions.slots.EditedSlots;
import io.tamada.ha.policy.questions.slots.ForeignSlots;
import io.tamada.ha.policy.questions.slots.LostSlots;
import io.tamada.ha.policy.questions.slots.MemberWalRetention;
import io.tamada.ha.policy.questions.sync.ApplicationNameConflicts;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.StartAttempts;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the problems of the local data and server.
public final class LocalProblems {

    private static final String UNAUTHORIZED = "this server was promoted without the leader lease";

    /// The agent cannot start a program, cannot read PostgreSQL's control file in time, or cannot
    /// write a file that it needs to start the server. Nothing is known to be wrong with the data,
    /// so do not reinitialize the member.
    ///
    /// Check the host's load, free space and process limits. The agent [retries by
    /// itself](failures.md#trouble-on-the-host). If the member runs inside a Java application and
    /// the message says that Java was updated, restart that application.
    private static final AlarmCode HOST_FAULT =
            AlarmCode.critical("host_fault", "The host keeps the agent from working");

    /// How long a host fault must last to be reported. Programs are often slow for a moment, for
    /// example after a crash.
    private static final Duration MIN_FAULT_DURATION = Duration.ofSeconds(10);

    /// If WAL is missing again this soon, another reinitialization would not help.
    private static final Duration MIN_CLONE_INTERVAL = Duration.ofHours(1);

    private LocalProblems() {}

    /// Returns the problem of a failed reinitialization that left the old data in place.
    public static Finding ofFailedCopy(Observation seen, String problem) {
        return AlarmCode.REINIT_FAILED.finding(
                "reinitialization failed (" + problem + ")",
                "fix the cause, then run: " + ReinitAdvice.command(seen));
    }

    /// Returns the problem of a failed copy into an empty data directory.
    public static Finding ofMissingCopy(String problem) {
        return AlarmCode.CLONE_FAILED.finding(
                "there is no data, because creating the replica failed (" + problem + ")",
                "fix the cause, and the agent will retry automatically");
    }

    /// Returns the problems that the agent will not resolve by itself, causes first.
    ///
    /// @param memory the state left by the last HA cycle
    public static List<Finding> of(Observation seen, Memory memory) {
        boolean halfRewound =
                seen.data().interrupted() == DataFacts.Interrupted.REWIND
                        && !(seen.task() instanceof TaskView.Running);
        Finding diverged = seen.lease() == null ? of(seen, memory.rewind()) : null;
        return Stream.of(
                        ofStorage(seen),
                        halfRewound ? ofInterruptedRewind(seen) : diverged,
                        ofServer(seen),
                        SiteHandover.problem(seen),
                        StartAttempts.problem(seen, memory.start().attempts()),
                        LostSlots.problem(seen),
                        EditedSlots.problem(seen),
                        MemberWalRetention.problem(seen),
                        ForeignSlots.problem(seen),
                        ForeignSlots.staleFailoverSlotAlarm(seen),
                        ApplicationNameConflicts.problem(seen, memory.replication().senders()),
                        ofMissingWal(seen, memory.standby().clonedForWalNanos()))
                .filter(Objects::nonNull)
                .toList();
    }

    private static Finding ofInterruptedRewind(Observation seen) {
        return AlarmCode.REWIND_INTERRUPTED.finding(
                "pg_rewind was interrupted and left the data inconsistent",
                mayCloneAfterFailure(seen)
                        ? "make sure that a leader is running, and the agent will replace the data automatically"
                        : ReinitAdvice.ofDamaged(seen));
    }

    /// Returns why PostgreSQL cannot run; null if it is running or no start has failed.
    private static @Nullable Finding ofServer(Observation seen) {
        if (seen.postgres() instanceof LocalPostgres.NoData(String problem) && problem != null) {
            return AlarmCode.DATA_DIRECTORY_UNUSABLE.finding(
                    problem,
                    "check postgresql.data_dir and its volume; if they are right, "
                            + ReinitAdvice.ofDamaged(seen));
        }
        Finding host = ofHost(seen);
        if (host != null) {
            return host;
        }

        return seen.postgres() instanceof LocalPostgres.Stopped stopped
                        && stopped.lastFailure() != null
                ? AlarmCode.START_FAILED.finding(
                        "PostgreSQL does not start: " + stopped.lastFailure(),
                        "check the PostgreSQL log and fix the cause, and the agent will retry automatically")
                : ofControlFile(seen);
    }

    /// Returns the alarm for a damaged control file; null if there is none. No alarm is raised
    /// during a task or an upgrade, which may be replacing the file.
    private static @Nullable Finding ofControlFile(Observation seen) {
        boolean damaged =
                seen.postgres() instanceof LocalPostgres.Stopped stopped
                        && stopped.control() == null
                        && seen.hostFault() == null
                        && !(seen.task() instanceof TaskView.Running)
                        && !seen.upgrade().suspendsFailover()
                        && seen.upgrade().step() == null;
        return damaged
                ? AlarmCode.DATA_DIRECTORY_UNUSABLE.finding(
                        "the control file is damaged",
                        "check the storage; " + ReinitAdvice.ofDamaged(seen))
                : null;
    }

    /// Returns the problem of missing WAL; null if none is missing.
    ///
    /// @param clonedNanos when the member was last reinitialized for this reason; null for never
    public static @Nullable Finding ofMissingWal(Observation seen, @Nullable Long clonedNanos) {
        MissingWal missing = seen.missingWal();
        if (missing == null) {
            return null;
        }
        String remedy =
                seen.lease() != null
                        ? "reinitialize another member of this standby cluster and switch over to it"
                        : mayCloneForWal(seen, clonedNanos)
                                ? "wait for the agent to reinitialize this member automatically"
                                : "reinitialize this member with: " + ReinitAdvice.command(seen);
        // The archive is suggested first, because another restore of the same backup would lack the
        // same WAL.
        String archive =
                missing.archive()
                        ? "check that restore_command can fetch this WAL"
                        : "if a WAL archive has it, as after a restore from a backup, set postgresql.recovery_conf.restore_command";
        return AlarmCode.WAL_MISSING.finding(missing.problem(), archive + "; otherwise " + remedy);
    }

    /// Detects data that has diverged from the last leader although the timeline numbers do not
    /// show it. Promoting this member would lose commits that the leader acknowledged, so only an
    /// operator may do so.
    ///
    /// @param memory the state left by the last HA cycle
    /// @return null if no such divergence is known
    public static @Nullable String ofOtherBranch(Observation seen, Memory memory) {
        return ofOtherBranch(seen, memory.rewind(), memory.cluster().lastHealthy());
    }

    public static @Nullable String ofOtherBranch(
            Observation seen, RewindState state, @Nullable ClusterView last) {
        if (TimelineOrigins.isUnauthorized(seen)) {
            return UNAUTHORIZED;
        }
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
                me != null && "streaming".equals(me.replicationState()) && !state.isUnrewindable();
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
    public static @Nullable Finding ofStorage(Observation seen) {
        StorageFault fault = StorageFaults.confirmedFault(seen);
        return fault != null
                ? AlarmCode.STORAGE_FAULT.finding(
                        fault.problem(), "repair the storage, and the member rejoins")
                : null;
    }

    public static @Nullable Finding of(Observation seen, RewindState state) {
        if (TimelineOrigins.isUnauthorized(seen)) {
            return ofUnauthorizedPromotion(seen);
        }
        return switch (state) {
            case RewindState.Needed _ when isOnLaterTimeline(seen) ->
                    AlarmCode.DATA_ON_LATER_TIMELINE.finding(
                            "the data is on a later timeline than the leader and was kept",
                            "if the DCS was restored from a backup, this member has the latest commits; in any case "
                                    + ReinitAdvice.ofDiverged(seen));
            case RewindState.Needed(String reason, boolean rewindable)
                    when !rewindable && !mayCloneUnrewindable(seen) ->
                    diverged(seen, " (" + reason + "), and pg_rewind cannot detect the divergence");
            case RewindState.Needed(String reason, boolean rewindable)
                    when rewindable && !canRewind(seen) && !mayCloneDiverged(seen) ->
                    diverged(
                            seen,
                            " (" + reason + "), and cannot be rewound: " + obstacle(seen.me()));
            case RewindState.Failed(String problem) when !mayCloneAfterFailure(seen) ->
                    diverged(seen, ", and pg_rewind failed (" + problem + ")");
            default -> null;
        };
    }

    private static Finding ofUnauthorizedPromotion(Observation seen) {
        ClusterView view = seen.view();
        return view != null && view.isLeaderless()
                ? AlarmCode.DATA_DIVERGED.finding(
                        "the data has diverged: " + UNAUTHORIZED,
                        "start another member; or, to promote this one and lose the commits that it lacks, run: tamadactl failover CLUSTER --candidate "
                                + Values.shellWord(seen.me().name().value()))
                : diverged(seen, ": " + UNAUTHORIZED);
    }

    private static Finding diverged(Observation seen, String detail) {
        return AlarmCode.DATA_DIVERGED.finding(
                "the data has diverged from the leader's" + detail, ReinitAdvice.ofDiverged(seen));
    }

    /// Whether the local timeline is later than the leader's. A failover never returns to an
    /// earlier timeline, so it may be the leader whose data is outdated.
    public static boolean isOnLaterTimeline(Observation seen) {
        MemberStatus leader = seen.viewOrEmpty().leaderMember();
        return leader != null
                && leader.isPrimary()
                && Timelines.isLater(seen.postgres().timeline(), leader.timeline());
    }

    private static String obstacle(MemberSettings me) {
        return me.useRewind()
                ? "neither wal_log_hints nor data checksums are enabled"
                : "postgresql.use_pg_rewind is off";
    }

    public static boolean canRewind(Observation seen) {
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

    public static boolean mayCloneDiverged(Observation seen) {
        return seen.me().removeDataOnDivergedTimelines() && !seen.settings().isStandbyCluster();
    }

    public static boolean mayCloneUnrewindable(Observation seen) {
        return mayCloneAfterFailure(seen)
                && !seen.settings().isStandbyCluster()
                && !Timelines.conflictsWithLeader(seen);
    }

    public static boolean mayCloneAfterFailure(Observation seen) {
        return seen.me().removeDataOnRewindFailure() || seen.me().removeDataOnDivergedTimelines();
    }

    /// Returns the alarm for a host fault; null unless the fault persists or has made a start fail.
    private static @Nullable Finding ofHost(Observation seen) {
        HostFault fault = seen.hostFault();
        boolean startFailed =
                seen.postgres() instanceof LocalPostgres.Stopped stopped
                        && stopped.lastFailure() != null;
        return fault != null && (startFailed || fault.elapsed().compareTo(MIN_FAULT_DURATION) >= 0)
                ? HOST_FAULT.finding(
                        fault.problem(),
                        "check the host's load, free space and limits, and restart the agent if Java was updated; the data is not known to be damaged")
                : null;
    }

    /// Whether the configuration allows replacing the data, and it was not replaced recently.
    ///
    /// @param clonedNanos when it was last replaced
    public static boolean mayCloneForWal(Observation seen, @Nullable Long clonedNanos) {
        return seen.me().removeDataOnMissingWal()
                && seen.lease() == null
                && (clonedNanos == null
                        || seen.now() - clonedNanos >= MIN_CLONE_INTERVAL.toNanos());
    }
}
