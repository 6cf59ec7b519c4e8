package io.tamada.simulator.world;

import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.replication.CommitRelease;
import io.tamada.pg.replication.SlotChanges;
import io.tamada.pg.replication.SlotCopyVerification;
import io.tamada.pg.replication.SlotStep;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The production plans for slots and waiting commits. A mutant overrides one of them.
public class ReplicationPlans {

    public List<SlotStep> slots(SlotChanges.Facts facts, SlotPlan plan) {
        return SlotChanges.of(facts, plan);
    }

    public List<SlotStep.Drop> outdatedCopies(
            Set<String> verified, Map<String, String> own, Map<String, String> leaders) {
        return SlotChanges.ofOutdatedCopies(verified, own, leaders);
    }

    public boolean covers(SlotCopyVerification proof, @Nullable Integer kept, int needed) {
        return proof.covers(kept, needed);
    }

    public CommitRelease commits(CommitRelease.Facts facts, int writes) {
        return CommitRelease.next(facts, writes);
    }
}
