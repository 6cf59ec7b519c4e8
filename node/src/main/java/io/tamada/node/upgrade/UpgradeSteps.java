package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.UpgradeRecord;
import io.tamada.dcs.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Errors;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.node.pooler.Poolers;
import io.tamada.node.upgrade.UpgradeTask.Result;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.upgrade.LocalUpgrade;
import io.tamada.pg.upgrade.Stage;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Carries out the tasks of an upgrade on the server, the files and the DCS.
final class UpgradeSteps {

    private static final System.Logger LOG = System.getLogger(UpgradeSteps.class.getName());

    /// PgBouncer gives up on a waiting client long before this.
    private static final Duration PAUSE_MAX = Duration.ofMinutes(30);

    private static final Duration REPLAY_ATTEMPT = Duration.ofSeconds(5);
    private static final Duration START_ATTEMPT = Duration.ofMinutes(1);

    private final MemberParts parts;
    private final LocalUpgrade disk;
    private final LocalServer server;
    private final UpgradeFacts facts;
    private final @Nullable UpgradeLease lease;

    /// @param facts those from which the task was decided
    /// @param lease null while an engine runs
    UpgradeSteps(MemberParts parts, UpgradeFacts facts, @Nullable UpgradeLease lease) {
        this.parts = parts;
        this.facts = facts;
        this.lease = lease;
        disk = parts.disk();
        server = parts.server();
    }

    private UpgradeRecord record() {
        return Objects.requireNonNull(facts.record());
    }

    Result run(UpgradeTask task) {
        try {
            return attempt(task);
        } catch (InterruptedException e) {
            return again("cancelled");
        } catch (SQLException e) {
            // Connection failures, a lack of resources and shutdowns pass.
            boolean passes =
                    String.valueOf(e.getSQLState()).matches("(08(?!004)|53|57).*")
                            && task != UpgradeTask.PREPARE;
            return new Result(
                    passes ? Result.Kind.AGAIN : Result.Kind.FAILED,
                    task.title() + " failed: " + Errors.text(e));
        } catch (IOException e) {
            return new Result(
                    Result.Kind.FAILED,
                    task.title()
                            + " failed: "
                            + (e.getClass() == IOException.class ? Errors.text(e) : e));
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "Internal error while " + task.title(), e);
            return new Result(Result.Kind.FAILED, task.title() + " failed: " + e);
        }
    }

    private static Result again(String reason) {
        return new Result(Result.Kind.AGAIN, reason);
    }

    private Result attempt(UpgradeTask task)
            throws IOException, SQLException, InterruptedException {
        switch (task) {
            case PREPARE -> disk.prepare(record().plan());
            case CATCH_UP -> {
                if (!disk.awaitReplay(
                        Objects.requireNonNull(record().checkpoint()),
                        Deadline.after(parts.time(), REPLAY_ATTEMPT))) {
                    return again("the shutdown checkpoint has not been replayed yet");
                }
            }
            case PARK -> {
                stop(record().phase() == Phase.STOPPING);
                disk.park(record().plan());
            }
            case CONVERT -> {
                // The manager would take the servers of pg_upgrade for its own.
                server.forget();
                disk.convert();
            }
            case LINK ->
                    disk.link(
                            String.valueOf(
                                    Objects.requireNonNull(facts.view().leaderMember()).connUrl()));
            case SET_ASIDE -> disk.setAside(Objects.requireNonNull(record().newId()));
            case SWAP -> {
                server.forget();
                disk.swap();
                server.dataReplaced();
            }
            case SWITCH_KEYS -> {
                return switchKeys();
            }
            case OPEN -> {
                disk.announce("upgrade", record().plan().to().version());
                return open();
            }
            case JOIN -> disk.join();
            case ANALYZE -> {
                return new Result(Result.Kind.DONE, disk.analyze(record().plan()));
            }
            case CLEAN_UP -> disk.cleanUp();
            case STOP -> stop(false);
            case REOPEN -> {
                server.dataReplaced();
                announceRollback();
                return open();
            }
            case RESTORE -> restore();
        }
        return Result.DONE;
    }

    /// @param serving whether clients write until the server stops
    void stop(boolean serving) throws IOException, InterruptedException {
        Poolers poolers = serving ? parts.poolers() : null;
        AtomicBoolean busy = new AtomicBoolean();
        TaskProgress pausing =
                new TaskProgress() {
                    @Override
                    public void state(PostgresState state) {}

                    @Override
                    public void detail(String text) {}

                    @Override
                    public void beforeStop() throws InterruptedException {
                        if (poolers != null && !poolers.pauseAll(PAUSE_MAX)) {
                            busy.set(true);
                            // This cancels the stop before the server is touched.
                            throw new InterruptedException();
                        }
                    }
                };
        TaskResult result =
                server.manager()
                        .run(
                                new PostgresTask.Stop(
                                        PostgresTask.Stop.Mode.FAST,
                                        serving,
                                        null,
                                        PostgresTask.Stop.Reason.SHUTDOWN),
                                pausing);
        if (busy.get()) {
            throw new IOException(
                    "transactions through PgBouncer did not end within pgbouncer.pause_timeout");
        }
        require(result);
    }

    private static void require(TaskResult result) throws IOException, InterruptedException {
        if (result instanceof TaskResult.Failed(String problem, _)) {
            throw new IOException(problem);
        }
        if (!result.succeeded()) {
            throw new InterruptedException();
        }
    }

    /// Makes the DCS describe the other cluster, whose only member with all commits is this one.
    private Result switchKeys() throws InterruptedException {
        UpgradeRecord record = record();
        ClusterView view = facts.view();
        List<DcsEntry> entries = new ArrayList<>();
        if (view.sync().value().isActive()) {
            entries.add(new DcsEntry.Sync(SyncState.of(facts.me(), List.of(), 0)));
        }
        if (view.failover() != null) {
            entries.add(new DcsEntry.Failover(null));
        }
        entries.add(new DcsEntry.Status(ClusterStatus.UNKNOWN));
        entries.add(
                new DcsEntry.Initialize(
                        record.phase() == Phase.OPENING ? record.newId() : record.plan().oldId()));
        for (DcsEntry entry : entries) {
            if (!parts.store().write(entry, Precondition.whatever(), whileLeased()).isApplied()) {
                return again("could not write " + entry.key());
            }
        }
        return parts.store()
                        .delete(DcsKey.HISTORY, Precondition.whatever(), whileLeased())
                        .isApplied()
                ? Result.DONE
                : again("could not delete the history");
    }

    private Deadline whileLeased() throws InterruptedException {
        HeldLease held = lease == null ? null : lease.current();
        if (held == null) {
            throw new InterruptedException();
        }
        return new Deadline(parts.time(), held.edgeNanos())
                .within(facts.settings().timings().retryTimeout());
    }

    /// Starts the server as the primary, under the lease guard.
    private Result open() throws IOException, InterruptedException {
        PostgresManager manager = server.manager();
        boolean standby = disk.isStandby();
        TaskResult result;
        do {
            if (lease == null || lease.arm() == null) {
                return again("the leader lease or a required watchdog is missing");
            }
            result =
                    manager.run(
                            standby
                                    ? new PostgresTask.StartStandby(
                                            Upstream.none(), false, START_ATTEMPT)
                                    : new PostgresTask.StartPrimary(START_ATTEMPT),
                            TaskProgress.SILENT);
        } while (result instanceof TaskResult.StillStarting);
        require(result);
        if (standby) {
            require(
                    manager.run(
                            new PostgresTask.Promote(
                                    Objects.requireNonNull(lease.current()), START_ATTEMPT),
                            TaskProgress.SILENT));
        }
        Poolers poolers = parts.poolers();
        if (poolers != null) {
            poolers.resumeAll();
        }
        return Result.DONE;
    }

    /// A failure must not keep the old version from serving clients.
    private void announceRollback() throws InterruptedException {
        try {
            disk.announce("rollback", record().plan().from().version());
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, Errors.text(e));
        }
    }

    private void restore() throws IOException, InterruptedException {
        UpgradeRecord record = facts.record();
        Stage stage = facts.local().stage();
        disk.killTools();
        if (stage == Stage.PREPARED || stage == Stage.PARKED) {
            disk.restore(null);
            return;
        }
        stop(false);
        server.forget();
        disk.restore(record == null ? null : record.plan());
        server.dataReplaced();
        if (record != null && facts.me().equals(record.successor())) {
            announceRollback();
        }
    }
}
