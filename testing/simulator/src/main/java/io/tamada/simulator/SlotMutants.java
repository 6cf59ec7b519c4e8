package io.tamada.simulator;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.replication.CommitRelease;
import io.tamada.pg.replication.SlotChanges;
import io.tamada.pg.replication.SlotCopyVerification;
import io.tamada.pg.replication.SlotStep;
import io.tamada.simulator.world.ReplicationPlans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Mutants with a defect in the plans for slots and for waiting commits.
final class SlotMutants {

    private SlotMutants() {}

    private static Variant mutant(String name, String sentence, ReplicationPlans plans) {
        return ServerMutant.planted(name, sentence, port -> port.use(plans));
    }

    static List<Variant> all() {
        return List.of(
                mutant(
                        "inactive-slot-is-dropped",
                        "a slot is dropped whenever nobody is connected to it",
                        steps(SlotMutants::dropInactive)),
                mutant(
                        "copy-overtakes-consumer",
                        "a standby advances its copy of a logical slot to the end of its WAL",
                        steps((_, steps) -> steps.replaceAll(SlotMutants::toTheEnd))),
                mutant(
                        "outdated-copy-stays",
                        "a copy of a logical slot keeps options that its consumer has changed",
                        new ReplicationPlans() {
                            @Override
                            public List<SlotStep.Drop> outdatedCopies(
                                    Set<String> verified,
                                    Map<String, String> own,
                                    Map<String, String> leaders) {
                                return List.of();
                            }
                        }),
                mutant(
                        "any-feedback-verifies-copy",
                        "a copy of a logical slot is verified although vacuum ran before the feedback arrived",
                        new ReplicationPlans() {
                            @Override
                            public boolean covers(
                                    SlotCopyVerification proof,
                                    @Nullable Integer kept,
                                    int needed) {
                                return kept != null && needed >= kept;
                            }
                        }),
                mutant(
                        "checkpoint-holds-commits",
                        "commits wait for the checkpointer after the last synchronous standby is removed",
                        commits((_, step) ->
                                step == CommitRelease.CANCEL_WAITS ? CommitRelease.DONE : step)),
                mutant(
                        "required-waits-are-cancelled",
                        "the waits of commits are cancelled although standbys are named",
                        commits((facts, step) ->
                                facts.primary() && facts.hasStandbyNames()
                                        ? CommitRelease.CANCEL_WAITS
                                        : step)));
    }

    private static ReplicationPlans steps(BiConsumer<SlotChanges.Facts, List<SlotStep>> change) {
        return new ReplicationPlans() {
            @Override
            public List<SlotStep> slots(SlotChanges.Facts facts, SlotPlan plan) {
                List<SlotStep> steps = new ArrayList<>(super.slots(facts, plan));
                change.accept(facts, steps);
                return steps;
            }
        };
    }

    private static ReplicationPlans commits(
            BiFunction<CommitRelease.Facts, CommitRelease, CommitRelease> change) {
        return new ReplicationPlans() {
            @Override
            public CommitRelease commits(CommitRelease.Facts facts, int writes) {
                return change.apply(facts, super.commits(facts, writes));
            }
        };
    }

    private static void dropInactive(SlotChanges.Facts facts, List<SlotStep> steps) {
        facts.slots()
                .forEach((name, slot) -> {
                    if (!facts.standby() && !slot.active()) {
                        steps.add(new SlotStep.Drop(name, SlotStep.Reason.NOT_REQUIRED));
                    }
                });
    }

    private static SlotStep toTheEnd(SlotStep step) {
        return step instanceof SlotStep.AdvanceCopy(String name, String database, _)
                ? new SlotStep.AdvanceCopy(name, database, Lsn.of(Long.MAX_VALUE))
                : step;
    }
}
