package io.tamada.pg.task;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.TaskProblems;
import java.io.IOException;

/// Stops the server on an order of the policy, and hands its last WAL over to the archive.
public final class Stops {

    private final Postmaster postmaster;
    private final ServerStop stop;
    private final Archive archive;
    private final Configuration configuration;
    private final RoleCallbacks callbacks;
    private final TaskProblems taskProblems;

    public Stops(
            Postmaster postmaster,
            ServerStop stop,
            Archive archive,
            Configuration configuration,
            RoleCallbacks callbacks,
            TaskProblems taskProblems) {
        this.postmaster = postmaster;
        this.stop = stop;
        this.archive = archive;
        this.configuration = configuration;
        this.callbacks = callbacks;
        this.taskProblems = taskProblems;
    }

    public TaskResult run(PostgresTask.Stop order, TaskProgress progress)
            throws InterruptedException {
        ServerStop.How how = ServerStop.How.of(order);
        TaskResult stopped = stop.halt(how, progress);
        if (stopped.succeeded()) {
            callbacks.steppedDown();
        }
        if (stopped.succeeded() && how.remainder() == ServerStop.Remainder.AGENT) {
            archive.handedOver();
        }
        boolean demoted =
                stopped.succeeded()
                        && postmaster.fault() == null
                        && order.reason() == PostgresTask.Stop.Reason.DEMOTE_CLUSTER;
        return demoted ? archiveLastWal(progress) : stopped;
    }

    private TaskResult archiveLastWal(TaskProgress progress) throws InterruptedException {
        progress.detail("archiving the shutdown checkpoint");
        String problem;
        try {
            problem = archive.deliverShutdownCheckpoint(configuration::markStandby);
        } catch (IOException e) {
            problem = e.toString();
        }
        Finding alarm =
                problem == null
                        ? null
                        : AlarmCode.NOT_ARCHIVED.finding(
                                "the shutdown checkpoint was not archived (" + problem + ")",
                                "archive the last WAL segments manually before promoting a cluster that restores from the archive");
        taskProblems.archivingEnded(alarm);
        return alarm == null ? TaskResult.success() : new TaskResult.Failed(alarm.text(), false);
    }
}
