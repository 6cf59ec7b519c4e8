package io.tamada.pg;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.bootstrap.Cloning;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.rewind.Rewind;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.task.ServerStop;
import org.jspecify.annotations.Nullable;

/// Rewinds or replaces data that cannot follow the leader, once its WAL is in the archive.
final class Repairs {

    private final DataStore store;
    private final ControlFile control;
    private final Postmaster postmaster;
    private final OrphanedProcesses orphans;
    private final Archive archive;
    private final ServerStop stop;
    private final Rewind rewind;
    private final Cloning cloning;
    private final OrderedSettings ordered;
    private final DataCreation creation;
    private final TaskProblems taskProblems;

    Repairs(
            DataStore store,
            ControlFile control,
            Postmaster postmaster,
            OrphanedProcesses orphans,
            Archive archive,
            ServerStop stop,
            Rewind rewind,
            Cloning cloning,
            OrderedSettings ordered,
            DataCreation creation,
            TaskProblems taskProblems) {
        this.store = store;
        this.control = control;
        this.postmaster = postmaster;
        this.orphans = orphans;
        this.archive = archive;
        this.stop = stop;
        this.rewind = rewind;
        this.cloning = cloning;
        this.ordered = ordered;
        this.creation = creation;
        this.taskProblems = taskProblems;
    }

    TaskResult rewind(Upstream source, TaskProgress progress) throws InterruptedException {
        TaskResult result = run(() -> rewind.run(source, ordered.cluster(), progress));
        taskProblems.rewindEnded(rewindAlarm(result));
        return result;
    }

    private @Nullable Finding rewindAlarm(TaskResult result) {
        if (!(result instanceof TaskResult.Failed(String problem, boolean retry))) {
            return null;
        }
        if (retry) {
            return ServerAlarms.REWIND_FAILED.finding(
                    "the data must be rewound, but " + problem,
                    "if no cause is named, check that postgresql.authentication.rewind can log in to the leader, and this host's free space and limits; the agent retries");
        }
        // The alarm for half-rewound data does not know the cause.
        return store.state() instanceof DataState.HalfRewound
                ? ServerAlarms.REWIND_FAILED.finding(
                        problem, "remove the cause before the data is replaced")
                : null;
    }

    TaskResult reinitialize(Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        return run(() -> replace(source, baseBackupOnly, progress));
    }

    private TaskResult run(Archive.Replacement repair) throws InterruptedException {
        try {
            return archive.excluding(repair);
        } finally {
            store.discardUnusedHostFiles();
        }
    }

    private TaskResult replace(Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        String refusal = cloning.refusal(source, baseBackupOnly);
        if (refusal == null) {
            refusal = postmaster.acceptDirectory();
        }
        if (refusal == null) {
            // Not earlier: a refused request must not interrupt a rewind.
            refusal = orphans.end();
        }
        if (refusal == null) {
            refusal = store.saveHostFiles();
        }
        if (refusal != null) {
            return new TaskResult.Failed(refusal, true);
        }
        TaskResult stopped =
                stop.stop(
                        new ServerStop.How(
                                PostgresTask.Stop.Mode.IMMEDIATE,
                                false,
                                ordered.cluster().timings().retryTimeout(),
                                true),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        String unarchived = archive.rescue(isOfCluster(), null);
        return unarchived == null
                ? cloning.reinitialize(source, baseBackupOnly, progress)
                : new TaskResult.Failed(unarchived, true);
    }

    private boolean isOfCluster() throws InterruptedException {
        ControlData read = control.ifKnown(Binaries.QUICK);
        return read != null && read.systemId().equals(creation.cluster());
    }
}
