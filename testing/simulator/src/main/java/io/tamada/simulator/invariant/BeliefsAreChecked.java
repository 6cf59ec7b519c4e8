package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import java.util.Objects;

/// Invariant 12: an agent verifies the state in the DCS and on its disk before it promotes, starts
/// or rewinds.
public final class BeliefsAreChecked extends Watching {

    public BeliefsAreChecked(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void starting(PostgresServer server, DataDirectory data) {
        if (!data.isConsistent()) {
            violated(server.machine().name() + " uses the data of an interrupted clone or rewind");
        }
    }

    @Override
    public void rewinding(PostgresServer server, DataDirectory data, DataDirectory source) {
        starting(server, data);
        if (data.isUnauthorized()) {
            violated(server.machine().name() + " was rewound after a manual promotion");
        }
        if (data.branch().timeline() > source.branch().timeline()) {
            violated(
                    server.machine().name()
                            + " was rewound from "
                            + data.branch()
                            + " to the earlier "
                            + source.branch());
        }
    }

    @Override
    public void promoting(PostgresServer server, Branch branch, long position) {
        judge(server, branch, position);
    }

    @Override
    public void becameWritable(PostgresServer server) {
        DataDirectory data = Objects.requireNonNull(server.disk());
        judge(server, data.branch(), data.position());
    }

    /// After a DCS restore, no member may lead without commits that a reachable member has.
    private void judge(PostgresServer server, Branch branch, long position) {
        if (!judgement().wasStoreJustRestored() || judgement().isLossAcceptedOn(server.machine())) {
            return;
        }
        for (Machine other : world().machines()) {
            DataDirectory theirs = other.postgres().disk();
            if (theirs == null
                    || other.agent() == null
                    || !world().network().connects(server.machine().name(), other.name())) {
                continue;
            }
            for (Branch b : judgement().acknowledgedBranches()) {
                long held =
                        Math.min(
                                b.acknowledgedUpTo(),
                                theirs.branch().reachInto(b, theirs.position()));
                if (held > branch.reachInto(b, position)) {
                    violated(
                            server.machine().name()
                                    + " leads without commits on "
                                    + b
                                    + " that "
                                    + other.name()
                                    + " has");
                    return;
                }
            }
        }
    }
}
