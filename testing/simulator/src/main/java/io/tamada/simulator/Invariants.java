package io.tamada.simulator;

import io.tamada.simulator.fault.FaultInjector;
import io.tamada.simulator.invariant.ArchiveDelaysNoStream;
import io.tamada.simulator.invariant.ArchiveStaysRestorable;
import io.tamada.simulator.invariant.BeliefsAreChecked;
import io.tamada.simulator.invariant.BystandersStay;
import io.tamada.simulator.invariant.CommitsAreReleased;
import io.tamada.simulator.invariant.ConsumerSkipsNothing;
import io.tamada.simulator.invariant.GainedRoleIsAnnounced;
import io.tamada.simulator.invariant.GuardIsLastResort;
import io.tamada.simulator.invariant.GuardStandsDown;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.invariant.LeaseHonoured;
import io.tamada.simulator.invariant.LostRoleIsAnnounced;
import io.tamada.simulator.invariant.NeededSlotsStay;
import io.tamada.simulator.invariant.NoConfirmedCommitLost;
import io.tamada.simulator.invariant.NofailoverHonoured;
import io.tamada.simulator.invariant.NothingDeletedWithoutReason;
import io.tamada.simulator.invariant.OneBootstrap;
import io.tamada.simulator.invariant.OneWritablePrimary;
import io.tamada.simulator.invariant.PauseIsHonored;
import io.tamada.simulator.invariant.PromotionReadsArchive;
import io.tamada.simulator.invariant.ServingPrimaryStays;
import io.tamada.simulator.invariant.StandbyClusterIsReadOnly;
import io.tamada.simulator.invariant.SwitchoverLosesNothing;
import io.tamada.simulator.invariant.TextsAreComplete;
import io.tamada.simulator.invariant.TimelineGrows;
import io.tamada.simulator.invariant.TimelineUnique;
import io.tamada.simulator.invariant.UpgradeLosesNothing;
import io.tamada.simulator.invariant.VerifiedCopiesWork;
import io.tamada.simulator.invariant.WaitsEnd;
import io.tamada.simulator.world.World;
import io.tamada.simulator.world.WorldObserver;
import java.util.List;

/// Registers all invariants of a simulated cluster.
public final class Invariants {

    private Invariants() {}

    public static void watch(
            World world, Judgement judgement, FaultInjector faults, ClusterSetup setup) {
        // Invariants that check a loss precede NoConfirmedCommitLost, which forgets lost commits.
        List.<WorldObserver>of(
                        new OneWritablePrimary(judgement),
                        new LeaseHonoured(judgement),
                        new LostRoleIsAnnounced(judgement),
                        new GainedRoleIsAnnounced(judgement),
                        new GuardStandsDown(judgement),
                        new GuardIsLastResort(judgement, faults::excuses),
                        new TimelineGrows(judgement),
                        new TimelineUnique(judgement),
                        new SwitchoverLosesNothing(judgement),
                        new UpgradeLosesNothing(judgement),
                        new BeliefsAreChecked(judgement),
                        new PromotionReadsArchive(judgement),
                        new NoConfirmedCommitLost(judgement),
                        new CommitsAreReleased(judgement),
                        new ConsumerSkipsNothing(judgement),
                        new NeededSlotsStay(judgement, setup::tagsOf),
                        new VerifiedCopiesWork(judgement),
                        new OneBootstrap(judgement),
                        new ServingPrimaryStays(judgement, faults::isQuiet),
                        new WaitsEnd(judgement),
                        new BystandersStay(judgement),
                        new ArchiveDelaysNoStream(judgement),
                        new ArchiveStaysRestorable(judgement),
                        new TextsAreComplete(judgement),
                        new PauseIsHonored(judgement),
                        new StandbyClusterIsReadOnly(judgement),
                        new NofailoverHonoured(judgement, setup::tagsOf),
                        new NothingDeletedWithoutReason(judgement, setup.divergedMayGo()))
                .forEach(world::observe);
    }
}
