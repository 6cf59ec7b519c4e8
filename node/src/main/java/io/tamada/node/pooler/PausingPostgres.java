package io.tamada.node.pooler;

import io.tamada.dcs.Json;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.RelayedPostgres;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.rest.MemberRelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Has every member pause its PgBouncer before a planned stop of the primary.
final class PausingPostgres extends RelayedPostgres {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    /// The answer of a member whose transactions are still running.
    private static final int STILL_BUSY = 409;

    private final Poolers own;
    private final PoolerSettings settings;
    private final MemberRelay relay;
    private final TimeSource time;

    /// Until then the instances may still be paused for a task that has ended.
    private final AtomicReference<@Nullable Deadline> pausedUntil = new AtomicReference<>();

    private volatile boolean isPrimary;

    PausingPostgres(
            PostgresControl postgres,
            Poolers own,
            PoolerSettings settings,
            MemberRelay relay,
            TimeSource time) {
        super(postgres);
        this.own = own;
        this.settings = settings;
        this.relay = relay;
        this.time = time;
    }

    /// A primary that runs again has restarted, or its switchover was given up.
    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        Deadline until = pausedUntil.get();
        LocalPostgres seen = super.look(by);
        isPrimary = seen instanceof LocalPostgres.Primary;
        if (isPrimary
                && until != null
                && pausedUntil.compareAndSet(until, null)
                && !until.hasPassed()) {
            Thread.ofVirtual().name("pgbouncer-resume").start(this::resumeAll);
        }
        return seen;
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        boolean handsOver =
                task instanceof PostgresTask.Stop stop
                        && (stop.reason() == PostgresTask.Stop.Reason.SWITCHOVER
                                || stop.reason() == PostgresTask.Stop.Reason.BOUNDED_SWITCHOVER);
        if (!isPrimary || !(handsOver || task instanceof PostgresTask.Restart)) {
            return super.run(task, progress);
        }
        Pausing pausing = new Pausing(progress, settings.force() || (handsOver && isFailover()));
        TaskResult result = super.run(task, pausing);
        if (pausing.asked) {
            pausedUntil.set(Deadline.after(time, settings.longestPause()));
        }
        return pausing.abandoned
                ? new TaskResult.Failed(
                        "abandoned: transactions through PgBouncer did not end within pgbouncer.pause_timeout ("
                                + settings.pauseTimeout().toSeconds()
                                + " s)",
                        false)
                : result;
    }

    private boolean isFailover() {
        ClusterView view = own.node().status().view();
        Versioned<FailoverRequest> request = view == null ? null : view.failover();
        return request != null && request.value() instanceof FailoverRequest.Failover;
    }

    private void resumeAll() {
        try {
            boolean _ =
                    tellAll(
                            "resume",
                            REQUEST_TIMEOUT,
                            () -> {
                                own.resume();
                                return true;
                            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Members that are unreachable or do not know the request take no part.
    ///
    /// @return false when transactions are still running somewhere
    private boolean tellAll(String action, Duration timeout, Callable<Boolean> here)
            throws InterruptedException {
        HaStatus status = own.node().status();
        MemberName me = status.member().name();
        String body = Json.compact(Map.of("action", action, "leader", me.value()));
        Deadline by = Deadline.after(time, timeout);
        List<Callable<Boolean>> calls = new ArrayList<>(List.of(here));
        for (MemberStatus member :
                Objects.requireNonNullElse(status.view(), ClusterView.EMPTY).members().values()) {
            String url = member.apiUrl();
            if (url != null && !member.name().equals(me)) {
                calls.add(() ->
                        !(relay.forward(new Peer(member.name(), url), "POST", "/pooler", body, by)
                                        instanceof MemberRelay.Reply.Answered(int code, _, _)
                                && code == STILL_BUSY));
            }
        }
        return Parallel.all(calls);
    }

    /// Clients begin to wait only after the checkpoint that precedes the stop.
    private final class Pausing implements TaskProgress {

        private final TaskProgress progress;
        private final boolean force;
        private boolean asked;
        private boolean abandoned;

        Pausing(TaskProgress progress, boolean force) {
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
            String me = own.node().status().member().name().value();
            abandoned =
                    !tellAll(
                                    "pause",
                                    settings.pauseTimeout().plus(REQUEST_TIMEOUT),
                                    () -> own.pause(me))
                            && !force;
            if (abandoned) {
                // This cancels the stop before the server is touched.
                throw new InterruptedException();
            }
        }
    }
}
