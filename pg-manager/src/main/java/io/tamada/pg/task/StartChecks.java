package io.tamada.pg.task;

import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.Postmaster;
import org.jspecify.annotations.Nullable;

/// Finds what forbids a start in any role.
public final class StartChecks {

    private final DataDirectory data;
    private final DataStore store;
    private final Programs programs;
    private final Postmaster postmaster;
    private final OrphanedProcesses orphans;
    private final DataWriters writers;

    public StartChecks(
            DataDirectory data,
            DataStore store,
            Programs programs,
            Postmaster postmaster,
            OrphanedProcesses orphans,
            DataWriters writers) {
        this.data = data;
        this.store = store;
        this.programs = programs;
        this.postmaster = postmaster;
        this.orphans = orphans;
        this.writers = writers;
    }

    /// Returns a message about a program that still writes to the data; null if there is none.
    @Nullable String orphanedProgram() {
        String left = orphans.on();
        if (left == null) {
            writers.forget();
        }
        return left;
    }

    /// Kills what a dead server has left.
    ///
    /// @return null if the server can be started, otherwise the problem and its remedy
    @Nullable String obstacle() throws InterruptedException {
        String obstacle = programs.obstacle();
        if (obstacle == null) {
            obstacle = store.unwritable();
        }
        if (obstacle == null) {
            obstacle = store.state().startObstacle();
        }
        if (obstacle == null && postmaster.isSingleUser()) {
            obstacle =
                    "the data directory is in use by a server in single-user mode: wait"
                            + " until it exits";
        }
        if (obstacle == null && !postmaster.killOrphans()) {
            obstacle = "could not kill the remaining processes of a dead server on " + data.root();
        }
        return obstacle;
    }
}
