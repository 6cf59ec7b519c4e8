package io.tamada.testkit;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// A simulated PostgreSQL server in a [FakeReplication], created by [FakeReplication#server].
///
/// It models what matters for failover: a system identifier, forking timelines, WAL positions,
/// replication lag, commits that wait for synchronous standbys, clean and unclean shutdowns, and
/// long tasks that take simulated time. The server keeps running when this control is closed, as a
/// real one does when its agent exits. [#reopened] returns a control for the next agent.
///
/// @deprecated it is not checked against a real server. Test an application on real members with
///   `tamada-testkit-cluster`.
@Deprecated(since = "0.4.0")
public final class FakePostgres implements PostgresControl {

    private static final Duration CHECKPOINT = Duration.ofMillis(200);

    private final FakeReplication world;
    private final FakeServer server;
    private final Waiter waiter;
    private final FakeWork work;
    private final FakeTasks tasks;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    FakePostgres(FakeReplication world, FakeServer server, Waiter waiter, FakeWork work) {
        this.world = world;
        this.server = server;
        this.waiter = waiter;
        this.work = work;
        this.tasks = new FakeTasks(world, server, waiter);
    }

    /// Returns a new control for the same server, for a restarted agent.
    public FakePostgres reopened() {
        return new FakePostgres(world, server, waiter, work);
    }

    // Operations for the engine.

    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        if (world.perform(this::answersNothing)) {
            waiter.pause(by.atNanos());
            return world.perform(() ->
                    answersNothing() ? FakeLook.unresponsive(server, world.now()) : server.look());
        }
        return world.perform(server::look);
    }

    private boolean answersNothing() {
        return server.stage == FakeServer.Stage.UP && (server.frozen || server.deaf);
    }

    @Override
    public OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
        if (world.perform(this::answersNothing)) {
            waiter.pause(by.atNanos());
            return new OrderResult.Failed("the server does not respond");
        }
        return switch (order) {
            case PostgresOrder.Configure _,
                    PostgresOrder.AssumeRole _,
                    PostgresOrder.ProveSlots _ ->
                    OrderResult.DONE;
            case PostgresOrder.Follow(Upstream upstream, _) ->
                    server.stage == FakeServer.Stage.STARTING
                            ? followWhenUp(upstream)
                            : whileUp(server.recovery, () -> server.follow(upstream));
            case PostgresOrder.SetSynchronousStandbys(String names) ->
                    whileUp(true, () -> server.synchronousStandbys(names));
            case PostgresOrder.SyncSlots(SlotPlan plan) -> whileUp(true, () -> syncSlots(plan));
            case PostgresOrder.StartCheckpoint() ->
                    whileUp(true, () -> server.checkpointAfter(CHECKPOINT));
            case PostgresOrder.ResumeReplay() -> whileUp(true, server::resumeReplay);
        };
    }

    private OrderResult followWhenUp(Upstream source) {
        return world.perform(() -> {
            server.follow(source);
            return OrderResult.DONE;
        });
    }

    private OrderResult whileUp(boolean suitable, Runnable work) {
        return world.perform(() -> {
            if (!suitable || server.stage != FakeServer.Stage.UP) {
                return new OrderResult.Failed("no suitable server is running");
            }
            work.run();
            return OrderResult.DONE;
        });
    }

    private void syncSlots(SlotPlan plan) {
        if (!plan.keepUnknown()) {
            server.slots.keySet().retainAll(plan.wanted().keySet());
        }
        plan.wanted()
                .forEach((slot, wanted) ->
                        server.slots.merge(
                                slot,
                                SlotFacts.physical(false, wanted.position()),
                                (old, planned) -> planned.position() == null ? old : planned));
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        FakeWork.Course course = work.of(task);
        try {
            return tasks.run(task, course, progress);
        } catch (InterruptedException e) {
            return new TaskResult.Cancelled();
        }
    }

    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException {
        Divergence answer = world.perform(() -> compared(world.find(source)));
        if (answer == null) {
            waiter.pause(by.atNanos());
            return new Divergence.Undecided("the source is unreachable");
        }
        return answer;
    }

    /// Returns null if the source does not respond.
    private @Nullable Divergence compared(@Nullable FakeServer source) {
        if (source == null || server.data == null) {
            return new Divergence.Undecided("the source or the local data does not exist");
        }
        if (source.stage != FakeServer.Stage.UP && world.linked(source, server)) {
            return new Divergence.Undecided("the source refuses connections");
        }
        if (!source.serves() || !world.linked(source, server)) {
            return null;
        }
        if (source.recovery) {
            return new Divergence.Undecided("the source is in recovery");
        }
        if (server.wal().isPrefixOf(source.wal())) {
            return new Divergence.None();
        }
        Wal common = server.wal().common(source.wal());
        return new Divergence.Diverged(
                common == null
                        ? "the source belongs to another cluster"
                        : "local "
                                + server.wal().end()
                                + " on "
                                + server.wal().branch()
                                + " is past the common WAL, which ends at "
                                + common.end());
    }

    @Override
    public boolean fence(Deadline by) {
        return world.perform(() -> {
            if (server.stage != FakeServer.Stage.DOWN) {
                server.ended();
            }
            return true;
        });
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        // Wrapped, so that two subscriptions of the same action stay distinct.
        Runnable listener = () -> wakeUp.run();
        server.listeners.add(listener);
        Subscription subscription = () -> server.listeners.remove(listener);
        subscriptions.add(subscription);
        return subscription;
    }

    @Override
    public void close() {
        subscriptions.forEach(Subscription::close);
        subscriptions.clear();
    }

    // Setup, client activity and faults.

    public MemberName name() {
        return server.name();
    }

    /// Initializes a new cluster and starts it, without simulated delay.
    public void seedPrimary() {
        world.perform(() -> {
            server.data = new FakeData(world.newCluster(), world.newWal());
            server.beginStart(false, Duration.ZERO);
            return true;
        });
        world.tick();
    }

    /// Copies the data of a running primary and starts as its standby, without simulated delay.
    public void seedStandbyOf(FakePostgres primary) {
        world.perform(() -> {
            FakeData copy = FakeData.copyOf(primary.server.dataThere());
            copy.standbySignal = true;
            server.data = copy;
            server.upstream =
                    new Upstream.Member(
                            primary.name(), "postgres://" + primary.name() + "/postgres");
            server.beginStart(true, Duration.ZERO);
            return true;
        });
        world.tick();
    }

    /// Commits a client transaction.
    ///
    /// @return null if the server accepts no writes; otherwise the commit, which may be
    ///   acknowledged later
    public @Nullable Commit commit() {
        return world.perform(server::commit);
    }

    /// Crashes the server, as `kill -9` or a host failure does.
    public void crash() {
        world.perform(() -> {
            server.crash();
            return true;
        });
    }

    /// Freezes or resumes all server processes. A frozen server does not respond or send, and stops
    /// only if killed. Commits made in the meantime are acknowledged when it resumes.
    public void freeze(boolean value) {
        world.perform(() -> {
            server.frozen = value && server.stage != FakeServer.Stage.DOWN;
            server.deafSince = world.now();
            server.judgeCommits();
            return true;
        });
    }

    /// Makes the server ignore its agent, while clients continue to work.
    public void deafen(boolean value) {
        world.perform(() -> {
            server.deaf = value && server.stage != FakeServer.Stage.DOWN;
            server.deafSince = world.now();
            return true;
        });
    }

    /// Pauses replay. WAL is still received.
    public void pauseReplay() {
        world.perform(() -> server.replayPaused = true);
    }

    /// Sets whether `pg_rewind` works on its data.
    public void rewindable(boolean value) {
        world.perform(() -> server.dataThere().rewindable = value);
    }

    /// Crashes the server and erases its data.
    public void wipe() {
        world.perform(() -> {
            server.crash();
            server.data = null;
            return true;
        });
    }

    // Queries for invariant checks.

    /// True when a client could commit right now.
    public boolean isWritable() {
        return world.perform(server::isWritable);
    }

    /// True while a postmaster is running.
    public boolean isUp() {
        return world.perform(() -> server.stage != FakeServer.Stage.DOWN);
    }

    /// True while it receives WAL from an upstream.
    public boolean isStreaming() {
        return world.perform(() -> server.receiver() != null);
    }

    /// Returns the server's WAL, or null if it has no data.
    public @Nullable Wal wal() {
        return world.perform(() -> server.data == null ? null : server.wal());
    }
}
