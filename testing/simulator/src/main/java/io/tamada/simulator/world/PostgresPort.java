package io.tamada.simulator.world;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.action.Actions;
import io.tamada.pg.health.FailedConnection;
import io.tamada.simulator.baton.Reply;
import io.tamada.simulator.world.PostgresServer.Phase;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An agent's interface to its PostgreSQL server. It dies with the agent; the server does not.
public final class PostgresPort implements PostgresControl {

    private static final long MILLIS = 1_000_000L;

    private final World world;
    private final Machine machine;
    private final PostgresServer server;
    private final PostgresTasks tasks;
    private final ConfigPort config;
    private final Shutdowns shutdowns;
    private final Blockers blockers;
    private final Scripts scripts;
    private final ArchiveAgent archive;
    private boolean paused;
    private final Actions actions = new Actions(() -> paused);
    private final SlotPort slots;
    private final CommitPort commits;
    private ReplicationPlans plans = new ReplicationPlans();
    private boolean stopAsked;
    private boolean sawItRunning;
    private @Nullable Long silentSince;
    private @Nullable Long drySince;
    private @Nullable Cause cause;
    private long causeSince;
    private boolean completesSegments = true;

    public PostgresPort(World world, Machine machine) {
        this.world = world;
        this.machine = machine;
        this.server = machine.postgres();
        this.config = new ConfigPort(world, server, actions);
        this.scripts = new Scripts(machine);
        this.shutdowns = new Shutdowns(world, server, actions);
        this.blockers = new Blockers(world, server, actions);
        this.archive = new ArchiveAgent(world, machine, actions, () -> paused);
        this.tasks = new PostgresTasks(world, machine, this);
        this.slots = new SlotPort(server, actions, () -> plans, tasks::reachable);
        this.commits = new CommitPort(machine, actions, () -> plans);
    }

    SlotPort slots() {
        return slots;
    }

    /// Replaces the plans, for a mutant.
    public void use(ReplicationPlans faulty) {
        plans = faulty;
    }

    private void takeTime(long low, long high) throws InterruptedException {
        Reply.pause(world.scheduler(), low + world.scheduler().random().nextLong(high - low));
    }

    /// Does what the agent does before recovery reads the last WAL again.
    void completeResentSegment() {
        server.data().halfResent &= !completesSegments;
    }

    /// Leaves that step out, for a mutant.
    public void leaveResentSegments() {
        completesSegments = false;
    }

    /// Leaves a safeguard out, for a mutant.
    public void leaveOut(Recovery.Safeguard safeguard) {
        server.recovery().leaveOut(safeguard);
    }

    public ArchiveAgent archive() {
        return archive;
    }

    @Override
    public void expectArchiveNeed(ArchiveNeed need) {
        archive.expect(need);
    }

    public Shutdowns shutdowns() {
        return shutdowns;
    }

    public Blockers blockers() {
        return blockers;
    }

    public ConfigPort config() {
        return config;
    }

    boolean isStopAsked() {
        return stopAsked;
    }

    void stopIsAsked(boolean asked) {
        stopAsked = asked;
    }

    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        Consumer<LocalPostgres> probed = scripts.callbacks.probeBegins();
        LocalPostgres seen = probe(by);
        probed.accept(seen);
        slots.observe(seen);
        if (seen.running() != null) {
            scripts.ready();
        }
        return seen;
    }

    @Override
    public boolean maintain(LocalPostgres seen) {
        config.maintain();
        archive.maintain(seen);
        commits.maintain(seen);
        slots.maintain(seen);
        return false;
    }

    private LocalPostgres probe(Deadline by) throws InterruptedException {
        takeTime(MILLIS, 5 * MILLIS);
        Phase phase = server.phase();
        Cause before = cause;
        cause = cause();
        if (cause != before) {
            causeSince = machine.clock().nanos();
        }
        if (server.isHung() || isLockedOut()) {
            if (server.isHung()) {
                Reply.pause(world.scheduler(), Math.min(by.remaining().toNanos(), 2000 * MILLIS));
            }
            Long since = silentSince;
            if (since == null) {
                since = machine.clock().nanos();
                silentSince = since;
            }
            return new LocalPostgres.Unresponsive(
                    server.data().control(),
                    phase == Phase.PRIMARY || phase == Phase.PROMOTING || server.wasPrimary(),
                    Duration.ofNanos(machine.clock().nanos() - since),
                    "statement timeout");
        }
        silentSince = null;
        if (phase != Phase.DOWN) {
            sawItRunning = true;
        }
        return Looks.of(
                server,
                Duration.ofNanos(world.scheduler().nowNanos() - server.phaseSince()),
                stopped(),
                slots::probe);
    }

    /// Whether the agent needs a login and cannot get one. A starting or stopping server is
    /// recognized from its files.
    boolean isLockedOut() {
        Phase phase = server.phase();
        return server.locksAgentOut()
                && (phase == Phase.PRIMARY || phase == Phase.STANDBY || phase == Phase.PROMOTING);
    }

    /// Gives the production verdict what a connection attempt would find.
    private @Nullable Cause cause() {
        FailedConnection failure = failedConnection();
        return failure == null
                ? null
                : failure.cause(
                        failure.needsTcpAttempt()
                                && server.has(Obstruction.SOCKET_DELETED)
                                && !server.has(Obstruction.POSTMASTER_HANGS));
    }

    private @Nullable FailedConnection failedConnection() {
        boolean hangs = server.has(Obstruction.POSTMASTER_HANGS);
        if (!server.isHung() && !hangs && !isLockedOut()) {
            return null;
        }
        FailedConnection.ConnectError ending =
                server.isHung() || hangs
                        ? FailedConnection.ConnectError.UNANSWERED
                        : server.has(Obstruction.LOGIN_REFUSED)
                                ? FailedConnection.ConnectError.of("28P01")
                                : server.has(Obstruction.NO_FREE_CONNECTION)
                                        ? FailedConnection.ConnectError.of("53300")
                                        : FailedConnection.ConnectError.UNANSWERED;
        // The open sessions of a hung postmaster keep working.
        boolean busy = server.has(Obstruction.OVERLOADED);
        return new FailedConnection(
                ending,
                server.isHung(),
                new FailedConnection.SincePreviousAttempt(
                        busy && !hangs, busy || hangs, false, false));
    }

    private ServerHealth health() {
        Cause known = cause;
        Phase phase = server.phase();
        boolean stalled =
                (phase == Phase.PROMOTING && server.has(Obstruction.PROMOTION_HANGS))
                        || (phase == Phase.STOPPING && server.has(Obstruction.SHUTDOWN_BLOCKED));
        boolean works = phase == Phase.STARTING && !server.isHung();
        return new ServerHealth(
                known == null
                        ? null
                        : new ServerHealth.ConnectionFailure(
                                known,
                                "simulated",
                                Duration.ofNanos(machine.clock().nanos() - causeSince)),
                stalled || works
                        ? new ServerHealth.Progress(
                                "PostgreSQL",
                                Duration.ofNanos(
                                        works
                                                ? 0
                                                : world.scheduler().nowNanos()
                                                        - server.phaseSince()))
                        : null,
                null,
                false);
    }

    private LocalPostgres stopped() {
        DataDirectory data = server.disk();
        if (data == null || data.partial == DataDirectory.Partial.CLONE) {
            return new LocalPostgres.NoData(null);
        }
        boolean crashed = sawItRunning && !stopAsked;
        return new LocalPostgres.Stopped(
                data.control(), crashed, data.standbySignal, data.backupLabel, null);
    }

    private DataFacts dataFacts() {
        DataDirectory data = server.disk();
        DataDirectory.Partial partial = data == null ? null : data.partial;
        return new DataFacts(
                Set.of(machine.location()),
                data == null || server.phase() == Phase.DOWN ? null : Looks.history(data.branch),
                switch (partial) {
                    case REWIND -> DataFacts.Interrupted.REWIND;
                    case BOOTSTRAP -> DataFacts.Interrupted.BOOTSTRAP;
                    case null, default -> DataFacts.Interrupted.NOTHING;
                },
                world.archive() != null,
                data == null ? Lineage.UNKNOWN : Looks.lineage(data.branch),
                data == null ? 0 : data.newestTimeline);
    }

    private @Nullable TimelineOrigin timelineOrigin() {
        DataDirectory data = server.disk();
        return data == null ? null : data.origin;
    }

    @Override
    public @Nullable Lsn endOfWal(Deadline by) {
        DataDirectory data = server.disk();
        return data == null ? null : Lsn.of(data.position);
    }

    @Override
    public void storeTimelineOrigin(TimelineOrigin origin) {
        DataDirectory data = server.disk();
        if (data != null) {
            data.origin = origin;
        }
    }

    /// Reports missing WAL without any detection delay.
    private @Nullable MissingWal missingWal() {
        DataDirectory data = server.disk();
        PostgresServer source =
                data == null || server.phase() != Phase.STANDBY || server.isStreaming()
                        ? null
                        : tasks.reachable(data.upstream);
        if (data == null || source == null || !data.lacksLogOf(source.data())) {
            drySince = null;
            return null;
        }
        Long since = drySince;
        if (since == null) {
            since = machine.clock().nanos();
            drySince = since;
        }
        return new MissingWal(
                "the WAL has been removed from the source",
                false,
                Duration.ofNanos(machine.clock().nanos() - since));
    }

    @Override
    public OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
        takeTime(MILLIS, 20 * MILLIS);
        if (order instanceof PostgresOrder.Configure(var cluster)) {
            // This needs neither data nor a login.
            config.configure(cluster);
            paused = cluster.paused();
            slots.configured(cluster);
        }
        DataDirectory data = server.disk();
        if (data == null) {
            return new OrderResult.Failed("there is no data");
        }
        // The real manager needs no login for this.
        scripts.join();
        if (isLockedOut()) {
            return new OrderResult.Failed("the agent cannot log in");
        }
        switch (order) {
            case PostgresOrder.Follow(Upstream upstream, boolean leading) -> {
                scripts.assume(leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA);
                world.note(machine, "order", () -> "follow " + Looks.name(upstream));
                server.followFrom(upstream);
                archive.follows();
            }
            case PostgresOrder.SetSynchronousStandbys(String value) ->
                    commits.setSynchronousStandbys(value);
            case PostgresOrder.StartCheckpoint() -> server.startCheckpoint();
            case PostgresOrder.ResumeReplay() -> blockers.endAfter(Duration.ZERO);
            case PostgresOrder.SyncSlots(SlotPlan plan) -> {
                return slots.sync(plan);
            }
            case PostgresOrder.AssumeRole(MemberRole role) -> scripts.assume(role);
            case PostgresOrder.ProveSlots proof -> {
                return slots.prove(proof);
            }
            case PostgresOrder.Configure _ -> {
                // Done above.
            }
        }
        return new OrderResult.Done();
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        world.note(machine, "task", () -> task.title() + " started");
        scripts.callbacks.taskBegins();
        scripts.join();
        TaskResult result;
        try {
            result = tasks.run(task, progress);
        } catch (InterruptedException e) {
            result = new TaskResult.Cancelled();
        }
        TaskResult ended = result;
        scripts.ended(task, result);
        world.note(machine, "task", () -> task.title() + " finished: " + ended);
        return ended;
    }

    @Override
    public OrderResult checkSlotCopy(Upstream leader, Set<String> names, Deadline by) {
        return slots.fetch(leader, names).isEmpty()
                ? new OrderResult.Failed("the leader has no usable slot of that name")
                : OrderResult.DONE;
    }

    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException {
        long login = world.network().loginNanos();
        takeTime(login + 5 * MILLIS, login + 100 * MILLIS);
        PostgresServer other = tasks.reachable(source);
        DataDirectory data = server.disk();
        if (data == null) {
            return new Divergence.Undecided("there is no usable local data");
        }
        if (other == null) {
            return new Divergence.Undecided("the source is unreachable");
        }
        if (other.phase() != Phase.PRIMARY) {
            return new Divergence.Undecided("the source is not a primary");
        }
        return Divergences.compare(
                data,
                server.phase() == Phase.STANDBY ? Lsn.of(server.replay().position()) : null,
                other.data());
    }

    @Override
    public boolean fence(Deadline by) {
        stopAsked = true;
        world.note(machine, "fence", () -> "postmaster is " + server.phase());
        try {
            if (server.phase() != Phase.DOWN) {
                takeTime(5 * MILLIS, 100 * MILLIS);
                server.crash();
            }
        } catch (InterruptedException e) {
            server.crash();
            Thread.currentThread().interrupt();
        }
        scripts.stopped();
        return server.phase() == Phase.DOWN;
    }

    @Override
    public Subscription onAction(Consumer<ServerAction> journal) {
        return actions.reportTo(journal);
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        AgentProcess agent = machine.agent();
        Runnable end =
                server.listen(() -> {
                    if (agent != null && !agent.process().isDead()) {
                        agent.process().start("postgres-watch", wakeUp);
                    }
                });
        return end::run;
    }

    @Override
    public void announceRole(boolean leads) {
        scripts.announce(leads, stopAsked);
    }

    @Override
    public void close() {}

    @Override
    public PostgresFacts facts() {
        DataDirectory data = server.disk();
        WalDisk disk = server.phase() == Phase.DOWN ? null : server.walDisk();
        return PostgresFacts.builder()
                .missingWal(missingWal())
                .data(dataFacts())
                .health(health())
                .origin(timelineOrigin())
                .commitsWait(server.commitsWait())
                .redo(disk == null ? null : Lsn.of(disk.redo()))
                .walShortage(disk == null ? null : disk.shortage())
                .slotRecord(data == null ? null : data.slotRecord)
                .copied(data != null && data.copied)
                .recoveryConflict(server.phase() == Phase.STANDBY && server.replay().hasConflict())
                .build();
    }

    @Override
    public void caughtUp() {
        DataDirectory data = server.disk();
        if (data != null) {
            data.copied = false;
        }
    }

    @Override
    public @Nullable LocalPostgres recheck(LocalPostgres seen, Deadline by)
            throws InterruptedException {
        if (server.isHung()) {
            Reply.pause(world.scheduler(), by.remaining().toNanos());
            return null;
        }
        LocalPostgres now = Looks.of(server, Duration.ZERO, stopped(), slots::probe);
        return !isLockedOut()
                        && now.getClass().equals(seen.getClass())
                        && Objects.equals(now.timeline(), seen.timeline())
                ? now
                : null;
    }
}
