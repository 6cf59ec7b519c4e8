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

/// Everything that must survive a turn. There is no other state in the policy.
///
/// @param bootstrap how far the bootstrap of a new cluster is
/// @param idleClaim somebody else's claim to make the cluster, when nobody seems to be at it
/// @param rewind what is known of divergence
/// @param wasPaused the last turn was paused
/// @param recovering a start after a failure was begun, and its end not yet looked at
/// @param startFailedNanos when a start last failed; null for never
/// @param crashRecoveryTried single-user recovery was tried since the last good start
/// @param steppingDown set while and after this member gives the lease away
/// @param failedPromotions how many attempts to promote under this lease failed in a row
/// @param noRaceUntilNanos keep out of races until then (after a failed pre-promote script); 0 for
///   never
/// @param backoffSinceNanos when the race was first seen; null when nobody races
/// @param wonRequest the revision of the request by which the lease was asked for, until that
///   request is cleared; null without one
/// @param lastHealthy the last view that had a leader; its members are asked in a race
/// @param lastPosition our position one turn ago
/// @param previousPosition our position two turns ago
/// @param lastTimeline our timeline when last seen as a standby
/// @param startTimeout limit of a requested start; null for `primary_start_timeout`
/// @param scheduledRestart a restart to come
/// @param sync confirmations of standbys
/// @param slotsSeen slot name of a member to when it was last seen, elapsed nanoseconds
/// @param slotCopy the last attempt to copy logical slots; null for none
/// @param clonedForWalNanos when the data was last copied anew because WAL was missing; null for
///   never
/// @param consentUntilNanos the others let us lead until then without the store; 0 for never
/// @param consentAskedNanos when the others were last asked, from which their consent, or their
///   votes, count
/// @param listIsOurs this leader wrote the list of failsafe members under its lease, and so knows
///   it
/// @param listInDoubt who else is in lists that were sent and not answered, which may count as
///   well; null when there are none
/// @param listWhenAsked the revision of that list by which a new lease was asked for; null when
///   nothing is to be proved about it
/// @param generation the lease after whose end our WAL receiver was stopped, so that our position
///   is final; null else
/// @param configured the settings that PostgreSQL was last configured with; null before the first
///   time
/// @param syncDutyReleasedAtNanos when this standby asked to be relieved; null when it didn't
/// @param startedWithoutStore this agent started the server as a standby of nobody, since the store
///   was silent
/// @param firstTurnNanos when the first turn was: what happened before is forgotten; null before it
/// @param senders what casts doubt on the WAL senders of this primary
/// @param dcs what the keys in the DCS are checked against
/// @param leaseTrustedNanos when this member last won or held a lease that it need not verify; null
///   when another has led since
/// @param leaseDoubtedNanos since when it has had a leader key that it found rather than won; null
///   when that is settled
/// @param nameTakenNanos since when its member key has belonged to another data directory; null
///   when it does not
/// @param waitingSinceNanos since when it has been waiting for something; null while it leads or
///   follows
/// @param stoppingSinceNanos since when the server has been shutting down without a task; null when
///   it is not
/// @param stream whether this standby receives WAL
/// @param syncBeforeClaim the `/sync` key that this member replaced in order to promote; null once
///   it has accepted writes
/// @param gaveWayNanos when it last gave up a stalled promotion; null for never
/// @param heartbeat the other leader's last renewal of its lease; null when it publishes none
/// @param graceUntilNanos this primary may go on until then if its key vanishes, because all other
///   members wait that long; 0 for never
/// @param isStandbyLeader the server has been told under this lease that it leads a standby cluster
/// @param walMovedNanos when this standby last received WAL; null for never
/// @param unsettledSinceNanos since when this standby has not been streaming the leader's timeline;
///   null while it does
/// @param abandonedStop why a stop was given up with the server running, until the request for it
///   is cleared; null otherwise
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
        @Nullable String abandonedStop) {

    /// Phases of bootstrapping a new cluster.
    public enum Bootstrap {
        NONE,
        /// We won the right to; the data directory is being made.
        CREATING,
        /// The server runs or is about to; users and scripts come next.
        STARTED,
        /// All is made; the store has to be told.
        FINISHED,
        /// It failed; what is left has to be moved aside.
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

    /// This memory, with PostgreSQL's configuration to be written again.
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
        return d;
    }

    /// The memory while one decision is made. Lives only inside [HaPolicy#decide].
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
                    abandonedStop);
        }
    }
}
