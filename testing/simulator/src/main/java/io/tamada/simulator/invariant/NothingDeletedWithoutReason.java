package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;

/// Invariant 6: data is deleted only as a setting or an operator allows, and never the last copy of
/// an acknowledged commit.
public final class NothingDeletedWithoutReason extends Watching {

    private final boolean divergedMayGo;

    /// @param divergedMayGo whether members are configured to clone again after diverging
    public NothingDeletedWithoutReason(Judgement judgement, boolean divergedMayGo) {
        super(judgement);
        this.divergedMayGo = divergedMayGo;
    }

    @Override
    public void dataRemoved(PostgresServer server, DataDirectory data, String reason) {
        String name = server.machine().name();
        if (reason.equals("failed bootstrap")) {
            if (world().store().value("leader") != null) {
                violated(
                        name
                                + " discarded a bootstrap while "
                                + world().store().value("leader")
                                + " leads");
            }
            return;
        }
        if (!divergedMayGo && !judgement().isWipeAcceptedOn(server.machine())) {
            violated(
                    name
                            + " discarded its data ("
                            + reason
                            + ") without a setting or request that allows it");
        }
        if (judgement().isPaused()) {
            // In pause mode a leader that lost the DCS runs beside the next one, and one loses
            // data.
            return;
        }
        for (Branch b : judgement().acknowledgedBranches()) {
            if (data.branch().reachInto(b, data.position()) >= b.acknowledgedUpTo()
                    && !existsElsewhere(server, b)) {
                violated(
                        name
                                + " discarded ("
                                + reason
                                + ") the last copy of acknowledged commits up to "
                                + b.acknowledgedUpTo()
                                + " on "
                                + b);
            }
        }
    }

    private boolean existsElsewhere(PostgresServer server, Branch b) {
        PostgresServer source = world().source().server();
        DataDirectory there = source == null ? null : source.disk();
        if (there != null
                && there.branch().reachInto(b, there.position()) >= b.acknowledgedUpTo()) {
            return true;
        }
        for (Machine other : world().machines()) {
            DataDirectory data = other.postgres().disk();
            if (other != server.machine()
                    && data != null
                    && data.isConsistent()
                    && data.branch().reachInto(b, data.position()) >= b.acknowledgedUpTo()) {
                return true;
            }
        }
        return false;
    }
}
