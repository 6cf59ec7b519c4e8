package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The state that the policy carries between HA cycles. The policy has no other state.
///
/// @param bootstrap the phase of the bootstrap of a new cluster
/// @param idleClaim another member's initialize key, if that bootstrap appears abandoned
/// @param rewind what is known about divergence
/// @param wasPaused whether the last cycle ran in maintenance mode
/// @param recovering whether a start after a failure is in progress or its result has not been
///   checked
/// @param startFailedNanos when a start last failed; null for never
/// @param crashRecoveryTried whether single-user recovery was tried since the last successful start
/// @param steppingDown set while and after this member gives up the lease
/// @param failedPromotions the number of consecutive failed promotions under this lease
/// @param noRaceUntilNanos until when this member stays out of leader races, for example after a
///   failed `pre_promote` script; 0 for never
/// @param backoffSinceNanos when the current leader race was first observed; null if there is none
/// @param wonRequest the revision of the request under which the lease was requested, until that
///   request is cleared; otherwise null
/// @param lastHealthy the last view that had a leader; its members are queried in a race
/// @param lastPosition the local WAL position one cycle ago
/// @param previousPosition the local WAL position two cycles ago
/// @param lastTimeline the local timeline when the server was last a standby
/// @param startTimeout the timeout of a requested start; null for `primary_start_timeout`
/// @param scheduledRestart the pending scheduled restart
/// @param sync the confirmations of standbys
/// @param slotsSeen when each member was last seen, by slot name, on the monotonic clock
/// @param slotCopy the last attempt to copy logical slots; null for none
/// @param clonedForWalNanos when the member was last reinitialized because of missing WAL; null for
///   never
/// @param consentUntilNanos when failsafe consent for this member expires; 0 for none
/// @param consentAskedNanos when consent or votes were last requested; their validity starts then
/// @param listIsOurs whether this leader wrote the failsafe list under its lease
/// @param listInDoubt the union of the failsafe lists whose write had an unknown result, and which
///   may be in effect; null if there are none
/// @param listWhenAsked the revision of the failsafe list under which a new lease was requested;
///   null if nothing needs to be verified
/// @param generation the lease whose end caused the WAL receiver to be stopped, which makes the
///   position final; otherwise null
/// @param configured the settings last applied to PostgreSQL; null before the first time
/// @param syncDutyReleasedAtNanos when this standby requested removal from the synchronous
///   standbys; null if it has not
/// @param startedWithoutStore whether this agent started the server as a standby without an
///   upstream because the DCS was unreachable
/// @param firstTurnNanos when the first cycle ran, before which nothing is known; null before that
///   cycle
/// @param senders evidence that WAL senders of this primary serve other clients
/// @param dcs the state against which the keys in the DCS are checked
/// @param leaseTrustedNanos when this member last won or held a lease that needs no verification;
///   null if another member has been the leader since
/// @param leaseDoubtedNanos since when it has held a leader key that it did not win in an election;
///   null once that key is verified
/// @param nameTakenNanos since when its member key has belonged to another data directory; null if
///   it does not
/// @param waitingSinceNanos since when the member has been waiting; null in a steady state
/// @param stoppingSinceNanos since when the server has been shutting down without a task; null if
///   it is not
/// @param stream whether this standby receives WAL
/// @param syncBeforeClaim the `/sync` key that this member replaced before promotion; null once it
///   has accepted writes
/// @param gaveWayNanos when it last gave up a stalled promotion; null for never
/// @param heartbeat the last lease renewal of the other leader; null if it publishes none
/// @param graceUntilNanos until when this primary may keep running if its key disappears, because
///   all other members wait that long; 0 for never
/// @param isStandbyLeader whether the server was configured as the standby leader under this lease
/// @param walMovedNanos when this standby last received WAL; null for never
/// @param unsettledSinceNanos since when this standby has not been streaming on the leader's
///   timeline; null while it is
/// @param abandonedStop why a stop was aborted with the server running, until its request is
///   cleared; otherwise null
/// @param leaderProbe the last request to a leader whose lease was about to expire; null if there
///   was none
public record Memory(
        Bootstrap bootstrap,
        @Nullable IdleClaim idleClaim,
        RewindState rewind,
        boolean wasPaused,
        boolean recovering,
        @Nullable Long startFailedNanos,
        boolean crashRecoveryTried,
        @Nullable SteppingDown steppingDown,
        int failedPromotions,
        long noRaceUntilNanos,
        @Nullable Long backoffSinceNanos,
        @Nullable Revision wonRequest,
        @Nullable ClusterView lastHealthy,
        @Nullable Lsn lastPosition,
        @Nullable Lsn previousPosition,
        @Nullable Timeline lastTimeline,
        @Nullable Duration startTimeout,
        @Nullable ScheduledRestart scheduledRestart,
        SyncMemory sync,
        Map<String, Long> slotsSeen,
        @Nullable SlotCopy slotCopy,
        @Nullable Long clonedForWalNanos,
        long consentUntilNanos,
        long consentAskedNanos,
        boolean listIsOurs,
        @Nullable FailsafeList listInDoubt,
        @Nullable Revision listWhenAsked,
        @Nullable String generation,
        @Nullable ClusterSettings configured,
        @Nullable Long syncDutyReleasedAtNanos,
        boolean startedWithoutStore,
        @Nullable Long firstTurnNanos,
        SenderMemory senders,
        DcsMemory dcs,
        @Nullable Long leaseTrustedNanos,
        @Nullable Long leaseDoubtedNanos,
        @Nullable Long nameTakenNanos,
        @Nullable Long waitingSinceNanos,
        @Nullable Long stoppingSinceNanos,
        StreamMemory stream,
        @Nullable SyncState syncBeforeClaim,
        @Nullable Long gaveWayNanos,
        @Nullable Heartbeat heartbeat,
        long graceUntilNanos,
        boolean isStandbyLeader,
        @Nullable Long walMovedNanos,
        @Nullable Long unsettledSinceNanos,
        @Nullable String abandonedStop,
        @Nullable LeaderProbe leaderProbe) {

    /// Phases of bootstrapping a new cluster.
    public enum Bootstrap {
        NONE,
        /// This member holds the initialize key and is creating the data directory.
        CREATING,
        /// The server is running or starting. Roles and scripts come next.
        STARTED,
        /// The cluster is complete and must be published in the DCS.
        FINISHED,
        /// The bootstrap failed, and its data must be moved aside.
        FAILED
    }

    public static final Memory EMPTY = new Draft().build();

    public Memory {
        slotsSeen = Map.copyOf(slotsSeen);
        // Journals of earlier releases do not have these.
        senders = Objects.requireNonNullElse(senders, SenderMemory.NONE);
        dcs = Objects.requireNonNullElse(dcs, DcsMemory.NONE);
        stream = Objects.requireNonNullElse(stream, StreamMemory.NONE);
    }

    /// Returns a copy that causes the PostgreSQL configuration to be rewritten.
    public Memory withoutConfiguration() {
        Draft d = edit();
        d.configured = null;
        return d.build();
    }

    Draft edit() {
        Draft d = new Draft();
        d.bootstrap = bootstrap;
        d.idleClaim = idleClaim;
        d.rewind = rewind;
        d.wasPaused = wasPaused;
        d.recovering = recovering;
        d.startFailedNanos = startFailedNanos;
        d.crashRecoveryTried = crashRecoveryTried;
        d.steppingDown = steppingDown;
        d.failedPromotions = failedPromotions;
        d.noRaceUntilNanos = noRaceUntilNanos;
        d.backoffSinceNanos = backoffSinceNanos;
        d.wonRequest = wonRequest;
        d.lastHealthy = lastHealthy;
        d.lastPosition = lastPosition;
        d.previousPosition = previousPosition;
        d.lastTimeline = lastTimeline;
        d.startTimeout = startTimeout;
        d.scheduledRestart = scheduledRestart;
        d.sync = sync;
        d.slotsSeen = slotsSeen;
        d.slotCopy = slotCopy;
        d.clonedForWalNanos = clonedForWalNanos;
        d.consentUntilNanos = consentUntilNanos;
        d.consentAskedNanos = consentAskedNanos;
        d.listIsOurs = listIsOurs;
        d.listInDoubt = listInDoubt;
        d.listWhenAsked = listWhenAsked;
        d.generation = generation;
        d.configured = configured;
        d.syncDutyReleasedAtNanos = syncDutyReleasedAtNanos;
        d.startedWithoutStore = startedWithoutStore;
        d.firstTurnNanos = firstTurnNanos;
        d.senders = senders;
        d.dcs = dcs;
        d.leaseTrustedNanos = leaseTrustedNanos;
        d.leaseDoubtedNanos = leaseDoubtedNanos;
        d.nameTakenNanos = nameTakenNanos;
        d.waitingSinceNanos = waitingSinceNanos;
        d.stoppingSinceNanos = stoppingSinceNanos;
        d.stream = stream;
        d.syncBeforeClaim = syncBeforeClaim;
        d.gaveWayNanos = gaveWayNanos;
        d.heartbeat = heartbeat;
        d.graceUntilNanos = graceUntilNanos;
        d.isStandbyLeader = isStandbyLeader;
        d.walMovedNanos = walMovedNanos;
        d.unsettledSinceNanos = unsettledSinceNanos;
        d.abandonedStop = abandonedStop;
        d.leaderProbe = leaderProbe;
        return d;
    }

    /// The mutable memory during one decision. It exists only inside [HaPolicy#decide].
    static final class Draft {
        Bootstrap bootstrap = Bootstrap.NONE;
        @Nullable IdleClaim idleClaim;
        RewindState rewind = new RewindState.Unsuspected();
        boolean wasPaused;
        boolean recovering;
        @Nullable Long startFailedNanos;
        boolean crashRecoveryTried;
        @Nullable SteppingDown steppingDown;
        int failedPromotions;
        long noRaceUntilNanos;
        @Nullable Long backoffSinceNanos;
        @Nullable Revision wonRequest;
        @Nullable ClusterView lastHealthy;
        @Nullable Lsn lastPosition;
        @Nullable Lsn previousPosition;
        @Nullable Timeline lastTimeline;
        @Nullable Duration startTimeout;
        @Nullable ScheduledRestart scheduledRestart;
        SyncMemory sync = SyncMemory.UNKNOWN;
        Map<String, Long> slotsSeen = Map.of();
        @Nullable SlotCopy slotCopy;
        @Nullable Long clonedForWalNanos;
        long consentUntilNanos;
        long consentAskedNanos;
        boolean listIsOurs;
        @Nullable FailsafeList listInDoubt;
        @Nullable Revision listWhenAsked;
        @Nullable String generation;
        @Nullable ClusterSettings configured;
        @Nullable Long syncDutyReleasedAtNanos;
        boolean startedWithoutStore;
        @Nullable Long firstTurnNanos;

        SenderMemory senders = SenderMemory.NONE;

        DcsMemory dcs = DcsMemory.NONE;

        @Nullable Long leaseTrustedNanos;

        @Nullable Long leaseDoubtedNanos;

        @Nullable Long nameTakenNanos;

        @Nullable Long waitingSinceNanos;

        @Nullable Long stoppingSinceNanos;

        StreamMemory stream = StreamMemory.NONE;

        @Nullable SyncState syncBeforeClaim;

        @Nullable Long gaveWayNanos;

        @Nullable Heartbeat heartbeat;

        long graceUntilNanos;

        boolean isStandbyLeader;

        @Nullable Long walMovedNanos;

        @Nullable Long unsettledSinceNanos;

        @Nullable String abandonedStop;

        @Nullable LeaderProbe leaderProbe;

        Memory build() {
            return new Memory(
                    bootstrap,
                    idleClaim,
                    rewind,
                    wasPaused,
                    recovering,
                    startFailedNanos,
                    crashRecoveryTried,
                    steppingDown,
                    failedPromotions,
                    noRaceUntilNanos,
                    backoffSinceNanos,
                    wonRequest,
                    lastHealthy,
                    lastPosition,
                    previousPosition,
                    lastTimeline,
                    startTimeout,
                    scheduledRestart,
                    sync,
                    slotsSeen,
                    slotCopy,
                    clonedForWalNanos,
                    consentUntilNanos,
                    consentAskedNanos,
                    listIsOurs,
                    listInDoubt,
                    listWhenAsked,
                    generation,
                    configured,
                    syncDutyReleasedAtNanos,
                    startedWithoutStore,
                    firstTurnNanos,
                    senders,
                    dcs,
                    leaseTrustedNanos,
                    leaseDoubtedNanos,
                    nameTakenNanos,
                    waitingSinceNanos,
                    stoppingSinceNanos,
                    stream,
                    syncBeforeClaim,
                    gaveWayNanos,
                    heartbeat,
                    graceUntilNanos,
                    isStandbyLeader,
                    walMovedNanos,
                    unsettledSinceNanos,
                    abandonedStop,
                    leaderProbe);
        }
    }
}
