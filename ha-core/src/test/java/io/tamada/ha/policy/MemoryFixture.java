package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.policy.state.AgentState;
import io.tamada.ha.policy.state.BootstrapState;
import io.tamada.ha.policy.state.ClusterState;
import io.tamada.ha.policy.state.ElectionState;
import io.tamada.ha.policy.state.FailsafeListState;
import io.tamada.ha.policy.state.LeaderState;
import io.tamada.ha.policy.state.LeaseState;
import io.tamada.ha.policy.state.ReplicationState;
import io.tamada.ha.policy.state.RequestState;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.SlotCopy;
import io.tamada.ha.policy.state.StandbyState;
import io.tamada.ha.policy.state.StartState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.policy.state.StreamMemory;
import io.tamada.ha.policy.state.Supply;
import io.tamada.ha.policy.state.SyncMemory;
import io.tamada.ha.policy.state.WaitState;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The parts of a [Memory] that scenarios set, as plain fields.
final class MemoryFixture {

    private final Memory from;
    @Nullable Long firstTurnNanos;
    boolean wasPaused;
    @Nullable ClusterSettings configured;
    boolean startedWithoutStore;
    @Nullable Long waitingSinceNanos;
    @Nullable ScheduledRestart scheduledRestart;
    @Nullable Long syncDutyReleasedAtNanos;
    @Nullable ClusterView lastHealthy;
    ClusterRecord record;
    @Nullable Long leaderSeenNanos;
    BootstrapState.Phase bootstrap;
    boolean recovering;
    @Nullable Long startFailedNanos;
    boolean crashRecoveryTried;
    @Nullable Duration startTimeout;
    boolean startOwed;
    RewindState rewind;
    StreamMemory stream;
    StandbyState.@Nullable WalProgress wal;
    @Nullable SlotCopy slotCopy;
    @Nullable Long clonedForWalNanos;
    @Nullable Long backoffSinceNanos;
    @Nullable String generation;
    @Nullable Revision wonRequest;
    long noRaceUntilNanos;
    long consentUntilNanos;
    boolean listIsOurs;
    @Nullable FailsafeList listInDoubt;
    int failedPromotions;
    boolean isStandbyLeader;
    Map<String, Long> slotsSeen;
    SyncMemory sync;
    @Nullable SteppingDown steppingDown;

    Supply supply;

    MemoryFixture(Memory from) {
        supply = from.standby().supply();
        this.from = from;
        firstTurnNanos = from.agent().firstTurnNanos();
        wasPaused = from.agent().wasPaused();
        configured = from.agent().configured();
        startedWithoutStore = from.agent().startedWithoutStore();
        waitingSinceNanos = from.waits().waiting();
        scheduledRestart = from.requests().scheduledRestart();
        syncDutyReleasedAtNanos = from.requests().syncDutyReleasedAtNanos();
        lastHealthy = from.cluster().lastHealthy();
        record = from.cluster().record();
        leaderSeenNanos = from.cluster().leaderSeenNanos();
        bootstrap = from.bootstrap().phase();
        recovering = from.start().recovering();
        startFailedNanos = from.start().failedNanos();
        crashRecoveryTried = from.start().crashRecoveryTried();
        startTimeout = from.start().timeout();
        startOwed = from.start().owed();
        rewind = from.rewind();
        stream = from.standby().stream();
        wal = from.standby().wal();
        slotCopy = from.standby().slotCopy();
        clonedForWalNanos = from.standby().clonedForWalNanos();
        backoffSinceNanos = from.election().sinceNanos();
        generation = from.election().generation();
        wonRequest = from.election().wonRequest();
        noRaceUntilNanos = from.election().noRaceUntilNanos();
        consentUntilNanos = from.lease().consentUntilNanos();
        listIsOurs = from.failsafeList().listIsOurs();
        listInDoubt = from.failsafeList().listInDoubt();
        failedPromotions = from.leader().failedPromotions();
        isStandbyLeader = from.leader().isStandbyLeader();
        slotsSeen = from.leader().slotsSeen();
        sync = from.replication().sync();
        steppingDown = from.steppingDown();
    }

    Memory build() {
        return new Memory(
                new AgentState(
                        firstTurnNanos, wasPaused, configured, startedWithoutStore, firstTurnNanos),
                new WaitState(
                        waitingSinceNanos,
                        from.waits().stopping(),
                        from.waits().unsettled(),
                        from.waits().nameTaken(),
                        from.waits().awaited()),
                new RequestState(
                        scheduledRestart,
                        syncDutyReleasedAtNanos,
                        from.requests().abandonedStop(),
                        from.requests().pending(),
                        from.requests().restartTurn()),
                new ClusterState(
                        lastHealthy,
                        record,
                        record.equals(from.cluster().record()) ? from.cluster().learned() : null,
                        from.cluster().heartbeat(),
                        from.cluster().leaderProbe(),
                        leaderSeenNanos,
                        from.cluster().askedNanos()),
                new BootstrapState(
                        bootstrap, from.bootstrap().idleClaim(), from.bootstrap().founders()),
                new StartState(
                        recovering,
                        startFailedNanos,
                        crashRecoveryTried,
                        startTimeout,
                        startOwed,
                        from.start().attempts()),
                rewind,
                new StandbyState(
                        stream,
                        wal,
                        slotCopy,
                        clonedForWalNanos,
                        from.standby().catchUpTo(),
                        supply,
                        from.standby().failedRepair()),
                new ElectionState(
                        backoffSinceNanos,
                        generation,
                        wonRequest,
                        from.election().wonAfter(),
                        noRaceUntilNanos,
                        from.election().gaveWayNanos(),
                        from.election().abandoned()),
                new LeaseState(
                        from.lease().trustedNanos(),
                        from.lease().doubtedNanos(),
                        consentUntilNanos,
                        from.lease().askedNanos(),
                        from.lease().graceUntilNanos()),
                new FailsafeListState(listIsOurs, listInDoubt, from.failsafeList().listWhenAsked()),
                new LeaderState(
                        failedPromotions,
                        from.leader().syncBeforeClaim(),
                        isStandbyLeader,
                        slotsSeen,
                        from.leader().unusedNumber()),
                new ReplicationState(sync, from.replication().senders()),
                steppingDown,
                from.upgrade());
    }
}
