package io.tamada.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.upgrade.UpgradeRecord.Phase;
import io.tamada.node.upgrade.SimulatedCluster.Node;
import io.tamada.pg.upgrade.Stage;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Interrupts a simulated upgrade at every step. [SimulatedCluster] checks after each action that
/// one server at most accepts writes, and that it has every acknowledged commit.
class UpgradeSimulationTest {

    /// More ticks than an undisturbed upgrade and its rollback take.
    private static final int STEPS = 120;

    enum Fault {
        AGENT_KILLED,
        HOST_KILLED,
        CUT_OFF;

        void hit(Node node) {
            switch (this) {
                case AGENT_KILLED -> node.killAgent();
                case HOST_KILLED -> node.killHost();
                case CUT_OFF -> node.cutOff = true;
            }
        }
    }

    private static void run(SimulatedCluster cluster, int ticks) {
        for (int i = 0; i < ticks; i++) {
            cluster.tick();
        }
    }

    /// Heals everything, and expects all members on one version with all commits.
    private static void assertEnds(SimulatedCluster cluster) {
        cluster.nodes.forEach(Node::start);
        run(cluster, 2 * STEPS);
        cluster.finish();
        run(cluster, STEPS);
        assertThat(cluster.record.phase())
                .as(cluster.nodes.toString())
                .isIn(Phase.FINISHED, Phase.ROLLED_BACK);
        assertThat(cluster.primary()).as(cluster.nodes.toString()).isNotNull();
        SimulatedCluster.Data expected =
                new SimulatedCluster.Data(
                        cluster.record.phase() == Phase.FINISHED
                                ? SimulatedCluster.NEW
                                : SimulatedCluster.OLD,
                        cluster.acknowledged);
        assertThat(cluster.nodes)
                .allSatisfy(node -> {
                    assertThat(node.data).isEqualTo(expected);
                    assertThat(node.stage).isEqualTo(Stage.NONE);
                });
    }

    @Test
    void anUndisturbedUpgradeClonesNoMember() {
        SimulatedCluster cluster = new SimulatedCluster(1);
        assertEnds(cluster);
        assertThat(cluster.record.phase()).isEqualTo(Phase.FINISHED);
        assertThat(cluster.nodes).noneMatch(node -> node.cloned);
    }

    @ParameterizedTest
    @EnumSource
    void aFaultOfAnyMemberAtAnyStepEndsUpgradedOrRolledBack(Fault fault) {
        Set<Phase> ends = EnumSet.noneOf(Phase.class);
        for (int victim = 0; victim < 3; victim++) {
            for (int step = 0; step < STEPS / 2; step++) {
                for (int away : List.of(1, 50)) {
                    SimulatedCluster cluster = new SimulatedCluster(step);
                    run(cluster, step);
                    fault.hit(cluster.nodes.get(victim));
                    run(cluster, away);
                    assertEnds(cluster);
                    assertThat(cluster.record.isLossless()).isTrue();
                    ends.add(cluster.record.phase());
                }
            }
        }
        assertThat(ends).containsExactly(Phase.FINISHED, Phase.ROLLED_BACK);
    }

    @Test
    void theStandbysRollBackWhenTheLeaderIsLostBeforeTheNewPrimaryStarts() {
        for (int step = 0; step < STEPS; step++) {
            SimulatedCluster cluster = new SimulatedCluster(step);
            run(cluster, step);
            if (cluster.record.phase().isTentative()) {
                cluster.nodes.getFirst().killHost();
                run(cluster, STEPS);
                assertThat(cluster.record.phase()).isEqualTo(Phase.ROLLED_BACK);
                assertThat(cluster.primary()).isNotNull();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PREPARE", "PARK", "CONVERT", "SWAP", "OPEN"})
    void aFailureBeforeTheFirstWriteRollsBackAndNamesItself(UpgradeTask task) {
        SimulatedCluster cluster = new SimulatedCluster(1);
        cluster.failing.add(task);
        assertEnds(cluster);
        assertThat(cluster.record.phase()).isEqualTo(Phase.ROLLED_BACK);
        assertThat(cluster.record.note()).isEqualTo(task.name());
        assertThat(cluster.nodes).noneMatch(node -> node.cloned);
    }

    @Test
    void aStandbyThatCannotLinkIsCloned() {
        SimulatedCluster cluster = new SimulatedCluster(1);
        cluster.failing.add(UpgradeTask.LINK);
        assertEnds(cluster);
        assertThat(cluster.nodes)
                .extracting(node -> node.cloned)
                .containsExactly(false, true, true);
    }

    @Test
    void theOperatorCanRollBackAtAnyStepEvenWithoutTheLeader() {
        for (int step = 0; step < STEPS; step++) {
            SimulatedCluster cluster = new SimulatedCluster(step);
            run(cluster, step);
            if (step % 2 == 0) {
                cluster.nodes.getFirst().cutOff = true;
            }
            cluster.rollBack();
            run(cluster, STEPS);
            assertThat(cluster.record.phase()).isEqualTo(Phase.ROLLED_BACK);
            assertEnds(cluster);
        }
    }

    @Test
    void anyMixOfFaultsAndCommandsEnds() {
        for (int seed = 0; seed < 500; seed++) {
            RandomGenerator random = new SplittableRandom(seed);
            SimulatedCluster cluster = new SimulatedCluster(seed);
            for (int round = 0; round < 12; round++) {
                run(cluster, random.nextInt(25));
                Node node = cluster.nodes.get(random.nextInt(3));
                switch (random.nextInt(12)) {
                    case 0 -> cluster.rollBack();
                    case 1 -> cluster.finish();
                    case 2, 3, 4, 5 -> Fault.values()[random.nextInt(3)].hit(node);
                    default -> node.start();
                }
            }
            assertEnds(cluster);
        }
    }
}
