package io.tamada.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.ClusterCodec;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.upgrade.UpgradeCodec;
import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.dcs.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.dcs.upgrade.UpgradeRecord.Phase;
import io.tamada.dcs.upgrade.UpgradeRecord.Plan;
import io.tamada.dcs.upgrade.UpgradeRecord.Programs;
import io.tamada.dcs.upgrade.UpgradeRecord.Progress;
import io.tamada.dcs.upgrade.UpgradeRecord.Role;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Versioned;
import io.tamada.pg.upgrade.LocalState;
import io.tamada.pg.upgrade.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The rules for situations that the simulation does not have.
class UpgradeRulesTest {

    private static final MemberName A = MemberName.of("a");
    private static final MemberName B = MemberName.of("b");
    private static final MemberName C = MemberName.of("c");
    private static final SystemId OLD = SimulatedCluster.OLD;
    private static final SystemId NEW = SimulatedCluster.NEW;
    private static final Checkpoint SHUTDOWN = new Checkpoint(3, Lsn.of(1000));
    private static final UpgradeRecord BEGUN =
            UpgradeRecord.of(
                    new Plan(
                            "second",
                            new Programs(15, "/15"),
                            new Programs(17, "/17"),
                            OLD,
                            Map.of(A, Role.LEADER, B, Role.LINK, C, Role.HOLD),
                            500));
    private static final UpgradeRecord UPGRADED =
            BEGUN.converting(SHUTDOWN)
                    .with(C, Progress.PARKED)
                    .opening(NEW)
                    .in(Phase.UPGRADED)
                    .with(A, Progress.LINKED);
    private static final Duration TTL = ClusterSettings.DEFAULT.timings().ttl();

    private ClusterSettings settings = ClusterSettings.DEFAULT;

    private static LocalState local(String id, Stage stage, SystemId data) {
        return new LocalState(
                new LocalState.Work(
                        id, OLD, data.equals(NEW) ? NEW : null, stage, SHUTDOWN, true, false),
                data,
                0,
                LocalState.Server.STOPPED);
    }

    /// Decides after nothing has changed for some time.
    private UpgradeAction decide(
            MemberName me,
            @Nullable UpgradeRecord record,
            ClusterView view,
            LocalState local,
            Duration after) {
        Recollection memory =
                Recollection.NONE
                        .seeing(record, view, me, 0)
                        .ended(
                                Recollection.step(record),
                                UpgradeTask.STOP,
                                UpgradeTask.Result.DONE);
        return UpgradeRules.decide(
                new UpgradeFacts(
                        me,
                        view,
                        settings,
                        record,
                        local,
                        UpgradeFacts.Engine.OFF,
                        view.leader().isHeldBy(me),
                        memory,
                        after.toNanos()));
    }

    @Test
    void aVanishedKeyIsWaitedOutWhileTheOldPrimaryMayRun() {
        LocalState running = new LocalState(null, OLD, 0, LocalState.Server.STANDBY);
        UpgradeRecord stopping = BEGUN.in(Phase.STOPPING);
        assertThat(decide(B, stopping, ClusterView.EMPTY, running, TTL.minusSeconds(1)))
                .isInstanceOf(UpgradeAction.Wait.class);
        assertThat(decide(B, stopping, ClusterView.EMPTY, running, TTL))
                .isEqualTo(
                        new UpgradeAction.Write(stopping.abandoned("a has lost the leader lease")));
    }

    @Test
    void aRollbackWaitsForAPrimaryThatAMajorityMayKeepRunning() {
        ClusterView view =
                ClusterView.builder()
                        .failsafe(new FailsafeList(Map.of(A, "a", B, "b", C, "c"), TTL))
                        .build();
        UpgradeRecord reverting = UPGRADED.revertingTo(C, "");
        LocalState held = local("second", Stage.PARKED, OLD);
        assertThat(decide(C, reverting, view, held, Duration.ofDays(1)))
                .isInstanceOf(UpgradeAction.Wait.class);
        assertThat(decide(C, reverting.with(B, Progress.STOPPED), view, held, TTL.minusSeconds(1)))
                .isInstanceOf(UpgradeAction.Wait.class);
        assertThat(decide(C, reverting.with(B, Progress.STOPPED), view, held, TTL))
                .isEqualTo(new UpgradeAction.AcquireLease());
    }

    @Test
    void strictModeOpensOnlyWithAStandbyThatCanFollowAtOnce() {
        settings =
                ClusterSettings.of(
                        ConfigDocument.of(
                                Map.of("synchronous_mode", true, "synchronous_mode_strict", true)));
        ClusterView view = ClusterView.builder().leader(A).build();
        UpgradeRecord converting = BEGUN.converting(SHUTDOWN).with(C, Progress.PARKED);
        LocalState swapped = local("second", Stage.SWAPPED, NEW);
        assertThat(decide(A, converting, view, swapped, Duration.ZERO))
                .isInstanceOf(UpgradeAction.Wait.class);
        assertThat(decide(A, converting, view, swapped, UpgradeRules.STANDBY_WAIT))
                .isEqualTo(
                        new UpgradeAction.Write(
                                converting.abandoned(
                                        "[b] did not stop at the shutdown checkpoint")));
        assertThat(decide(A, converting.with(B, Progress.PARKED), view, swapped, Duration.ZERO))
                .isEqualTo(
                        new UpgradeAction.Write(converting.with(B, Progress.PARKED).opening(NEW)));
    }

    @Test
    void theHeldStandbyGivesUpItsWalWhenThatExceedsThePlan() {
        Function<Long, UpgradeAction> at =
                position ->
                        decide(
                                C,
                                UPGRADED,
                                ClusterView.builder()
                                        .leader(A)
                                        .status(ClusterStatus.UNKNOWN.withOptime(Lsn.of(position)))
                                        .build(),
                                local("second", Stage.PARKED, OLD),
                                TTL);
        assertThat(at.apply(1500L)).isEqualTo(new UpgradeAction.Hold(true));
        assertThat(at.apply(1501L)).isEqualTo(new UpgradeAction.Hold(false));
    }

    @Test
    void parkedDataNeverLeadsWhenTheRecordIsLost() {
        assertThat(
                        decide(
                                C,
                                null,
                                ClusterView.EMPTY,
                                local("second", Stage.PARKED, OLD),
                                Duration.ofDays(1)))
                .isInstanceOf(UpgradeAction.Wait.class);
    }

    @Test
    void aLaterAttemptShowsThatAnEarlierOneWasRolledBack() {
        LocalState joined = local("first", Stage.JOINED, NEW);
        assertThat(UpgradeRules.engineMayRun(BEGUN, ClusterView.EMPTY, joined)).isFalse();
        assertThat(decide(B, BEGUN, ClusterView.EMPTY, joined, TTL))
                .isEqualTo(new UpgradeAction.Run(UpgradeTask.RESTORE));
    }

    @Test
    void aNewMemberWithTheOldProgramsGetsTheNewOnesOnlyInTheUpgradedCluster() {
        LocalState empty = new LocalState(null, null, 15, LocalState.Server.STOPPED);
        UpgradeRecord finished = UPGRADED.in(Phase.FINISHED);
        assertThat(
                        UpgradeRules.engineMayRun(
                                finished, ClusterView.builder().initialized(NEW).build(), empty))
                .isFalse();
        assertThat(UpgradeRules.engineMayRun(finished, ClusterView.EMPTY, empty)).isTrue();
    }

    @Test
    void theRecordSurvivesTheDcs() {
        UpgradeRecord record = UPGRADED.analyzed("advice").revertingTo(C, "reason");
        ClusterView view =
                ClusterCodec.decode(
                        List.of(
                                new KeyValueStore.Entry(
                                        "upgrade",
                                        ClusterCodec.encode(UpgradeCodec.encode(record)),
                                        Revision.of(1),
                                        null)));
        assertThat(UpgradeCodec.decode(view)).isEqualTo(record);
        assertThat(
                        UpgradeCodec.decode(
                                view.toBuilder()
                                        .upgrade(
                                                new Versioned<>(
                                                        ConfigDocument.of(Map.of("phase", 1)),
                                                        Revision.of(2)))
                                        .build()))
                .isNull();
    }
}
