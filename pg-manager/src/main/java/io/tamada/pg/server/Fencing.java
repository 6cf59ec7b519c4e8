package io.tamada.pg.server;

import io.tamada.ha.time.Deadline;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.os.OsProcess;
import java.time.Duration;

/// Stops the server at once, whatever a task is doing. It runs on the calling thread, and writes no
/// journal entry.
public final class Fencing {

    private static final System.Logger LOG = System.getLogger(Fencing.class.getName());
    private static final Duration FENCE_TIMEOUT = Duration.ofMillis(400);

    private final Postmaster postmaster;
    private final FenceCounter fences;
    private final ServerLifecycle run;
    private final ServerRole role;
    private final RoleCallbacks callbacks;

    public Fencing(
            Postmaster postmaster,
            FenceCounter fences,
            ServerLifecycle run,
            ServerRole role,
            RoleCallbacks callbacks) {
        this.postmaster = postmaster;
        this.fences = fences;
        this.run = run;
        this.role = role;
        this.callbacks = callbacks;
    }

    /// Kills the children of a dead postmaster, which could still acknowledge a commit.
    ///
    /// @return true if none is left
    public boolean fenceOrphans() {
        return postmaster.killOrphans();
    }

    /// See [io.tamada.ha.port.PostgresControl#fence].
    public boolean fence(Deadline by) {
        fences.fence();
        OsProcess running = postmaster.process();
        if (running != null) {
            run.expectStop(running);
        }
        Duration remaining = by.remaining();
        boolean certain =
                postmaster.fence(
                        remaining.compareTo(FENCE_TIMEOUT) < 0 ? remaining : FENCE_TIMEOUT);
        LOG.log(
                System.Logger.Level.WARNING,
                certain
                        ? "Fenced PostgreSQL: no server process is running"
                        : "Could not confirm that PostgreSQL is fenced: server processes may "
                                + "still be running");
        if (running != null && callbacks.hasAnnouncedRole()) {
            // The callback must remove client routing to this host, especially if a process
            // survived.
            callbacks.stopped(role.current());
            role.stopped();
        }
        return certain;
    }
}
