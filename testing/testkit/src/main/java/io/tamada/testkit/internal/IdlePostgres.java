package io.tamada.testkit.internal;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A fake server that obeys every command and writes no WAL, for tests and benchmarks that need an
/// agent on real threads. It does not model PostgreSQL's behavior, so test a failover in the
/// simulator.
///
/// The server outlives [#close], so the next agent can take the same object. Thread-safe.
public final class IdlePostgres implements PostgresControl {

    private static final SystemId CLUSTER = new SystemId("7000000000000000001");
    private static final Lsn END = Lsn.of(0x1000000);
    private static final int VERSION = 150010;

    /// Runs at the start of each task, and can delay it or make it fail.
    @FunctionalInterface
    public interface Work {
        /// Returns why the task fails; null if it succeeds.
        @Nullable String begin(PostgresTask task) throws InterruptedException;

        static Work taking(Duration each) {
            TimeSource time = new SystemTime();
            return _ -> {
                Waiter.sleeping(time).pause(time.nanos() + each.toNanos());
                return null;
            };
        }
    }

    private final Work work;
    private final Map<String, SlotFacts> slots = new TreeMap<>();
    private final List<WalSender> senders = new ArrayList<>();
    private boolean hasData;
    private boolean running;
    private String synchronousNames = "";

    /// Null for a primary.
    private @Nullable Upstream upstream;

    /// Creates a server without data, whose tasks succeed at once.
    public IdlePostgres() {
        this(_ -> null);
    }

    /// Creates a server without data.
    public IdlePostgres(Work work) {
        this.work = work;
    }

    public static IdlePostgres primary() {
        IdlePostgres server = new IdlePostgres();
        server.start(null);
        return server;
    }

    /// Returns a running standby that streams from this server.
    public synchronized IdlePostgres standby(MemberName name, Upstream source) {
        senders.add(
                new WalSender(
                        name.value(), "replicator", null, "streaming", "async", 0, END, END, END));
        IdlePostgres server = new IdlePostgres();
        server.start(source);
        return server;
    }

    public synchronized boolean isUp() {
        return running;
    }

    public synchronized boolean isWritable() {
        return running && upstream == null;
    }

    @Override
    public synchronized LocalPostgres look(Deadline by) {
        if (!hasData) {
            return new LocalPostgres.NoData(null);
        }
        if (!running) {
            return new LocalPostgres.Stopped(control(), false, upstream != null, false, null);
        }
        LocalPostgres.Server server =
                new LocalPostgres.Server(
                        CLUSTER,
                        VERSION,
                        Instant.EPOCH,
                        Timeline.FIRST,
                        true,
                        PendingRestart.NONE,
                        List.copyOf(senders),
                        Map.copyOf(slots));
        if (upstream == null) {
            return new LocalPostgres.Primary(
                    server, END, synchronousNames, "on", TimelineHistory.EMPTY, true);
        }
        boolean streams = !(upstream instanceof Upstream.None);
        return new LocalPostgres.Standby(
                server,
                END,
                END,
                null,
                false,
                streams ? "streaming" : null,
                upstream,
                streams ? END : null);
    }

    private ControlData control() {
        return new ControlData(
                CLUSTER,
                ControlData.State.SHUTTING_DOWN,
                END,
                Timeline.FIRST,
                null,
                null,
                true,
                new ControlData.Shutdown(END, END));
    }

    @Override
    public synchronized OrderResult apply(PostgresOrder order, Deadline by) {
        switch (order) {
            case PostgresOrder.Follow follow -> upstream = follow.upstream();
            case PostgresOrder.SetSynchronousStandbys(String names) -> synchronousNames = names;
            case PostgresOrder.SyncSlots(SlotPlan plan) -> {
                slots.clear();
                plan.wanted()
                        .keySet()
                        .forEach(name -> slots.put(name, SlotFacts.physical(true, END)));
            }
            default -> {}
        }
        return OrderResult.DONE;
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        String failure;
        try {
            failure = work.begin(task);
            if (failure == null && task instanceof PostgresTask.Stop) {
                progress.beforeStop();
            }
        } catch (InterruptedException _) {
            return new TaskResult.Cancelled();
        }
        if (failure != null) {
            return new TaskResult.Failed(failure, true);
        }
        switch (task) {
            case PostgresTask.Initialize _, PostgresTask.StartPrimary _, PostgresTask.Promote _ ->
                    start(null);
            case PostgresTask.StartStandby standby -> start(standby.upstream());
            case PostgresTask.Restart restart -> start(restart.upstream());
            case PostgresTask.Clone _, PostgresTask.Reinitialize _ -> copy();
            case PostgresTask.Stop _ -> stop();
            default -> {}
        }
        return TaskResult.success();
    }

    private synchronized void start(@Nullable Upstream source) {
        hasData = true;
        running = true;
        upstream = source;
    }

    private synchronized void copy() {
        hasData = true;
        running = false;
        upstream = Upstream.none();
    }

    private synchronized void stop() {
        running = false;
    }

    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) {
        return new Divergence.None();
    }

    @Override
    public boolean fence(Deadline by) {
        stop();
        return true;
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        return () -> {};
    }

    @Override
    public void close() {}
}
