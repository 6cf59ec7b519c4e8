package io.tamada.simulator;

import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.FaultInjector;
import io.tamada.simulator.fault.FaultPlan;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.SourceCluster;
import io.tamada.simulator.world.World;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The part of a run in which the cluster is a standby cluster: from its creation or a demotion,
/// through failovers of the source, to its promotion.
final class StandbyPeriod {

    private static final long SECOND = 1_000_000_000L;

    private final World world;
    private final Judgement judgement;

    private final FaultInjector faults;
    private final ClusterSetup setup;
    private @Nullable Branch lastBranch;
    private long lastPosition;

    StandbyPeriod(World world, Judgement judgement, FaultInjector faults, ClusterSetup setup) {
        this.world = world;
        this.judgement = judgement;

        this.faults = faults;
        this.setup = setup;
    }

    /// Whether the source has a primary that the cluster should follow.
    boolean isOn() {
        return world.source().server() != null;
    }

    /// Promotes the source, once the former primary runs as a standby. After a site failure the
    /// source lacks its last commits.
    void handOver(Machine formerPrimary) {
        DataDirectory last = Objects.requireNonNull(formerPrimary.postgres().disk());
        lastBranch = last.branch();
        lastPosition = last.position();
        world.source().takeOverFrom(last, lostBytes());
        judgement.sourceTakesOver(sourceData());
    }

    /// Invariant 8 between sites: only an operator gives up the WAL from before a demotion.
    void checkWalIsKept(Machine formerPrimary) {
        DataDirectory data = formerPrimary.postgres().disk();
        if (data == null
                || !data.branch()
                        .contains(
                                data.position(),
                                Objects.requireNonNull(lastBranch),
                                lastPosition)) {
            judgement.violated(
                    "SwitchoverLosesNothing",
                    formerPrimary.name() + " has discarded WAL that the other site lacks");
        }
    }

    /// Adds faults of the source to an episode of this length.
    void disturb(int seconds) {
        RandomGenerator random = world.scheduler().random();
        long at = random.nextLong(seconds * SECOND);
        if (random.nextBoolean()) {
            world.scheduler().in(at, () -> world.source().takeOverFrom(sourceData(), lostBytes()));
        } else {
            String member = setup.members().get(random.nextInt(setup.members().size()));
            Fault cut = new Fault.CutFromPeer(member, SourceCluster.ADDRESS, Fault.Direction.BOTH);
            faults.schedule(
                    List.of(new FaultPlan.Entry(at, random.nextLong(seconds * SECOND), cut)));
        }
    }

    /// Without `pg_rewind` a standby cluster that is ahead of its source has to be created again.
    private long lostBytes() {
        RandomGenerator random = world.scheduler().random();
        return setup.useRewind() && random.nextBoolean() ? random.nextLong(20_000) : 0;
    }

    DataDirectory sourceData() {
        return Objects.requireNonNull(Objects.requireNonNull(world.source().server()).disk());
    }

    /// Whether the holder of the lease has all WAL of the source.
    boolean hasCaughtUp(@Nullable Machine leader) {
        DataDirectory data = leader == null ? null : leader.postgres().disk();
        return data != null
                && data.branch()
                        .contains(data.position(), sourceData().branch(), sourceData().position());
    }
}
