package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Invariant 1: no split-brain. With a lease guard, two servers never accept writes at once.
///
/// Checks that no server becomes writable while another is, and that no server acknowledges a
/// commit after a later primary has.
public final class OneWritablePrimary extends Watching {

    private final Set<Branch> superseded = new LinkedHashSet<>();
    private @Nullable Branch current;

    public OneWritablePrimary(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void becameWritable(PostgresServer server) {
        if (judgement().isPaused()) {
            return;
        }
        for (Machine other : world().machines()) {
            if (other != server.machine()
                    && other.postgres().isWritable()
                    && !other.postgres().isUnauthorized()) {
                violated(
                        server.machine().name()
                                + " became writable while "
                                + other.name()
                                + " still is");
            }
        }
    }

    @Override
    public void acknowledged(PostgresServer server, Branch branch, long position) {
        if (branch == current) {
            return;
        }
        if (superseded.contains(branch)) {
            if (!judgement().isPaused()) {
                violated(
                        server.machine().name()
                                + " acknowledged a commit on "
                                + branch
                                + " after another server had acknowledged one on "
                                + current);
            }
            return;
        }
        if (current != null) {
            superseded.add(current);
        }
        current = branch;
    }
}
