package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.PostgresServer;

/// No commit is acknowledged while the DCS names another leader. With a lease guard, a primary
/// stops before the DCS can grant its lease to another member.
public final class LeaseHonoured extends Watching {

    private long reportedNanos = -1;

    public LeaseHonoured(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void acknowledged(PostgresServer server, Branch branch, long position) {
        if (judgement().isPaused() || judgement().wasStoreJustRestored()) {
            return;
        }
        String leader = world().store().value("leader");
        if (leader != null
                && !leader.equals(server.machine().name())
                && reportedNanos != world().scheduler().nowNanos()) {
            reportedNanos = world().scheduler().nowNanos();
            violated(
                    server.machine().name()
                            + " acknowledged a commit while "
                            + leader
                            + " holds the lease");
        }
    }
}
