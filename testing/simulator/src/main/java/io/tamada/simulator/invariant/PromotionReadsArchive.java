package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Archive;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.PostgresServer;
import java.util.Objects;

/// A promotion leaves no acknowledged commit of its timeline behind in an archive that answers.
public final class PromotionReadsArchive extends Watching {

    public PromotionReadsArchive(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void promoting(PostgresServer server, Branch branch, long position) {
        Archive archive = world().archive();
        Archive.File next =
                archive == null || !archive.isSound()
                        ? null
                        : archive.find(
                                Objects.requireNonNull(server.disk()).systemId(), branch, position);
        if (next != null
                && next.branch() == branch
                && Math.min(next.end(), branch.acknowledgedUpTo()) > position) {
            violated(
                    server.machine().name()
                            + " is promoted at "
                            + position
                            + " without the rest of "
                            + next.name());
        }
    }
}
