package io.tamada.node.pooler;

import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.RelayedPostgres;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Has every member pause its PgBouncer before a planned stop of the leader's server.
final class PausingPostgres extends RelayedPostgres {

    /// PgBouncer gives up on a waiting client long before this.
    private static final Duration UPGRADE_MAX = Duration.ofMinutes(30);

    private final Poolers own;
    private final PoolerPause pause;
    private final PoolerSettings settings;

    /// The pause of a task that has ended, until this member serves again or has a successor.
    private final AtomicReference<@Nullable Deadline> outlasting = new AtomicReference<>();

    /// Whether this is the primary or the standby leader.
    private volatile boolean serves;

    private volatile boolean leads;

    PausingPostgres(
            PostgresControl postgres, Poolers own, PoolerPause pause, PoolerSettings settings) {
        super(postgres);
        this.own = own;
        this.pause = pause;
        this.settings = settings;
    }

    /// A leader that serves again has restarted, or its switchover was given up.
    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        Deadline ended = outlasting.get();
        LocalPostgres seen = super.look(by);
        HaStatus status = own.node().status();
        boolean canServe =
                seen instanceof LocalPostgres.Primary
                        || (seen instanceof LocalPostgres.Standby
                                && status.settings().isStandbyCluster());
        serves = leads && canServe;
        MemberName leader = view(status).leaderName();
        boolean succeeded = leader != null && !leader.equals(status.member().name());
        if (ended != null
                && (serves || succeeded)
                && outlasting.compareAndSet(ended, null)
                && !succeeded) {
            PlatformThreads.start("pgbouncer-resume", () -> end(ended));
        }
        return seen;
    }

    @Override
    public void announceRole(boolean value) {
        leads = value;
        super.announceRole(value);
    }

    private static ClusterView view(HaStatus status) {
        return Objects.requireNonNullElse(status.view(), ClusterView.EMPTY);
    }

    private void end(Deadline ended) {
        try {
            pause.end(ended);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        HaStatus status = own.node().status();
        PlannedStop stop =
                PlannedStop.of(task, status.member().name(), view(status), status.settings());
        if (!serves || stop == PlannedStop.NONE) {
            return super.run(task, progress);
        }
        boolean upgrade =
                task instanceof PostgresTask.Stop order
                        && order.reason() == PostgresTask.Stop.Reason.UPGRADE;
        Pausing pausing =
                new Pausing(
                        progress,
                        upgrade ? UPGRADE_MAX : Duration.ZERO,
                        settings.force() || stop == PlannedStop.REQUIRED);
        TaskResult result = super.run(task, pausing);
        if (pausing.asked) {
            outlasting.set(pause.current());
        }
        return pausing.abandoned
                ? new TaskResult.Failed(
                        "abandoned: transactions through PgBouncer did not end within pgbouncer.pause_timeout ("
                                + settings.pauseTimeout().toSeconds()
                                + " s)",
                        false)
                : result;
    }

    /// The engine has released the lease by now, and has not closed the DCS yet.
    @Override
    public void close() {
        super.close();
        if (!serves && pause.current() != null) {
            own.awaitSuccessor();
        }
    }

    /// Clients begin to wait only after the checkpoint that precedes the stop.
    private final class Pausing implements TaskProgress {

        private final TaskProgress progress;
        private final Duration expected;
        private final boolean force;
        private boolean asked;
        private boolean abandoned;

        Pausing(TaskProgress progress, Duration expected, boolean force) {
            this.expected = expected;
            this.progress = progress;
            this.force = force;
        }

        @Override
        public void state(PostgresState state) {
            progress.state(state);
        }

        @Override
        public void detail(String text) {
            progress.detail(text);
        }

        @Override
        public void beforeStop() throws InterruptedException {
            progress.beforeStop();
            progress.detail("pausing PgBouncer");
            asked = true;
            abandoned = !pause.begin(expected) && !force;
            if (abandoned) {
                // This cancels the stop before the server is touched.
                throw new InterruptedException();
            }
        }
    }
}
