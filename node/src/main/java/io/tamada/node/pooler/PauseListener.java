package io.tamada.node.pooler;

import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ServerListener;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Asks every member to pause its PgBouncer before a planned stop of the leader's server.
final class PauseListener implements ServerListener {

    /// The longest pause for a major upgrade. PgBouncer disconnects a waiting client long before
    /// this.
    private static final Duration UPGRADE_MAX = Duration.ofMinutes(30);

    private final Poolers poolers;
    private final PoolerPause pause;
    private final PoolerSettings settings;

    /// The pause that continues after its task has ended, until this member accepts clients again
    /// or another member is the leader.
    private final AtomicReference<@Nullable Deadline> outlasting = new AtomicReference<>();

    /// The value of `outlasting` when the current probe began. A probe that began before the task
    /// ended may still show the earlier state of the server, and must not end the pause.
    private @Nullable Deadline outlastingBeforeProbe;

    /// Whether this is the primary or the standby leader.
    private volatile boolean serves;

    private volatile boolean leads;

    PauseListener(Poolers poolers, PoolerPause pause, PoolerSettings settings) {
        this.poolers = poolers;
        this.pause = pause;
        this.settings = settings;
    }

    @Override
    public void probeBegins() {
        outlastingBeforeProbe = outlasting.get();
    }

    /// Ends the pause when this member accepts clients as the leader again, which happens after a
    /// restart or an abandoned switchover.
    @Override
    public void observed(LocalPostgres seen) {
        Deadline ended = outlastingBeforeProbe;
        HaStatus status = poolers.node().status();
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
    }

    @Override
    public void roleAnnounced(boolean value) {
        leads = value;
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
    public TaskListener taskBegins(PostgresTask task) {
        HaStatus status = poolers.node().status();
        PlannedStop stop =
                PlannedStop.of(task, status.member().name(), view(status), status.settings());
        if (!serves || stop == PlannedStop.NONE) {
            return TaskListener.NONE;
        }
        boolean upgrade =
                task instanceof PostgresTask.Stop order
                        && order.reason() == PostgresTask.Stop.Reason.UPGRADE;
        return new Pausing(
                upgrade ? UPGRADE_MAX : Duration.ZERO,
                settings.force() || stop == PlannedStop.REQUIRED);
    }

    @Override
    public void engineStops() {
        if (!serves && pause.current() != null) {
            poolers.awaitSuccessor();
        }
    }

    /// Pauses PgBouncer just before the server stops, so that clients do not wait for the preceding
    /// checkpoint.
    private final class Pausing implements TaskListener {

        private final Duration expected;
        private final boolean force;
        private boolean asked;
        private boolean abandoned;

        Pausing(Duration expected, boolean force) {
            this.expected = expected;
            this.force = force;
        }

        @Override
        public TaskResult ended(TaskResult result) {
            if (asked) {
                outlasting.set(pause.current());
            }
            return abandoned
                    ? new TaskResult.Failed(
                            "abandoned: transactions through PgBouncer did not end within pgbouncer.pause_timeout ("
                                    + settings.pauseTimeout().toSeconds()
                                    + " s)",
                            false)
                    : result;
        }

        @Override
        public void beforeStop(TaskProgress progress) throws InterruptedException {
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
