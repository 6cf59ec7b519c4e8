package io.tamada.pg;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.bootstrap.TemporaryLogin;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.RecoverySettings;
import io.tamada.pg.config.ServerSettings;
import io.tamada.pg.health.HealthWatch;
import io.tamada.pg.health.MissingWalDetector;
import io.tamada.pg.health.ServerStateProbe;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.rewind.DivergenceCheck;
import io.tamada.pg.server.Callbacks;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.PromotionCheckpoint;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.server.Tasks;
import io.tamada.pg.slot.ReplicationSlots;
import io.tamada.pg.slot.SlotProof;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.DataLocation;
import io.tamada.pg.storage.StorageProbe;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL on this machine, under the engine's orders.
///
/// The server is no child of this process and outlives it: a new manager on the same data directory
/// takes over what runs. Nothing is started as root. Data is deleted by [PostgresTask.Clone] and
/// [PostgresTask.Reinitialize], or when a recorded clone or bootstrap has left it incomplete. Each
/// deletion is logged.
public final class PostgresManager implements PostgresControl {

    private static final System.Logger LOG = System.getLogger(PostgresManager.class.getName());
    private static final Duration FENCE_PATIENCE = Duration.ofMillis(400);

    private final Function<ClusterSettings, @Nullable ServerSettings> effective;
    private final CommandRunner runner = new CommandRunner();
    private final ServerRuntimeState memory = new ServerRuntimeState();
    private final KeptSession session = new KeptSession(this::openSession);
    private final Changes changes = new Changes();
    private final Callbacks callbacks = new Callbacks(runner);
    private final StorageProbe storage;
    private final MissingWalDetector supply;
    private final ServerStateProbe look;
    private final HealthWatch health;
    private final PromotionCheckpoint checkpoint;
    private final Configuration configuration;
    private final ReplicationSlots slots;
    private final SlotProof slotProof = new SlotProof();
    private final DivergenceCheck divergence;
    private final Tasks tasks;
    private final Set<String> firstLocation;
    private volatile PostgresInstance site;
    private volatile ServerSettings local;
    private volatile DataFacts dataFacts = DataFacts.NONE;

    /// With local settings, which are laid over the `postgresql` section of the dynamic
    /// configuration as in a configuration file.
    public PostgresManager(PostgresSettings settings, TimeSource time) {
        this(settings.server(), Optional.empty(), time);
    }

    /// @param effective gives the settings to use under a dynamic configuration, asked by each
    ///   [PostgresOrder.Configure]; null keeps those in force
    public PostgresManager(
            PostgresSettings settings,
            TimeSource time,
            Function<ClusterSettings, @Nullable PostgresSettings> effective) {
        this(settings.server(), Optional.of(cluster -> serverOf(effective.apply(cluster))), time);
    }

    private static @Nullable ServerSettings serverOf(@Nullable PostgresSettings settings) {
        return settings == null ? null : settings.server();
    }

    private PostgresManager(
            ServerSettings settings,
            Optional<Function<ClusterSettings, @Nullable ServerSettings>> effective,
            TimeSource time) {
        this.effective = effective.orElse(this::overDynamic);
        local = settings;
        firstLocation = DataLocation.of(settings.dataDir);
        site = new PostgresInstance(settings, runner, session);
        storage =
                new StorageProbe(time, memory, () -> site.data, changes::tell, this::careForFiles);
        supply = new MissingWalDetector(time, changes);
        look = new ServerStateProbe(time, memory, changes, supply, slotProof);
        health = new HealthWatch(time, memory, supply, changes, () -> site);
        checkpoint = new PromotionCheckpoint(time, changes);
        configuration = new Configuration(time, memory, callbacks);
        slots = new ReplicationSlots();
        divergence = new DivergenceCheck(memory);
        tasks = new Tasks(time, memory, configuration, changes, callbacks, slotProof);
    }

    private @Nullable ServerSettings overDynamic(ClusterSettings cluster) {
        try {
            return local.over(cluster.document().section("postgresql"));
        } catch (IllegalArgumentException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "The dynamic configuration is not applied: {0}",
                    e.getMessage());
            return null;
        }
    }

    private Connection openSession(Sql.Replication kind) throws SQLException {
        PostgresInstance now = site;
        Sql.Target target = now.local().replicating(kind);
        return memory.bootstrapping ? TemporaryLogin.open(now, target) : Sql.open(target);
    }

    /// Now and then, on a thread of its own.
    private void careForFiles() {
        PostgresInstance now = site;
        ServerLog.bound(now.serverLog());
        try {
            configuration.lookAgain(now);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Says what the dynamic configuration was when it was last known, before the engine orders
    /// anything: a server that is started first thing then starts by it.
    public void expect(ClusterSettings cluster) {
        if (!memory.configured) {
            memory.cluster = cluster;
        }
    }

    /// Uses other settings from now on; files and the running server follow with the next
    /// [PostgresOrder.Configure].
    ///
    /// @throws IllegalArgumentException when the data directory is another one
    public void settings(PostgresSettings settings) {
        use(settings.server());
        local = settings.server();
    }

    private void use(ServerSettings settings) {
        if (!settings.dataDir.equals(site.settings.dataDir)) {
            throw new IllegalArgumentException(
                    "postgresql.data_dir: can't change from "
                            + site.settings.dataDir
                            + " to "
                            + settings.dataDir
                            + " while the agent runs");
        }
        site = new PostgresInstance(settings, runner, session);
    }

    /// Lets the running server read its files with the next [PostgresOrder.Configure], even when
    /// its settings are as before: certificates may have been renewed.
    public void readFilesAgain() {
        memory.filesToRead = true;
    }

    /// Null when a server can be run here, else a sentence that says what to do: missing programs,
    /// another version's data, the wrong user, a directory that can't be written.
    public @Nullable String problem() throws InterruptedException {
        PostgresInstance now = site;
        String obstacle = now.obstacle();
        if (obstacle == null) {
            obstacle = now.unwritable();
        }
        return obstacle != null || now.data.hasData() ? obstacle : now.data.foreignContent();
    }

    /// Opens a connection to the running server as its superuser, for what belongs beside the
    /// engine.
    ///
    /// @param patience how long any one answer may take
    public Connection connect(String database, Duration patience) throws SQLException {
        return Sql.open(site.local().into(database).patient(patience));
    }

    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        PostgresInstance now = site;
        LocalPostgres seen = look.look(now, by);
        if (seen instanceof LocalPostgres.Primary
                || (seen instanceof LocalPostgres.Standby s && s.isStreaming())) {
            memory.notArchived = null;
            memory.rewindFailure = null;
        }
        if (seen.running() != null) {
            tasks.seenReady(now);
        }
        dataFacts =
                new DataFacts(
                        location(now),
                        look.history(now, seen),
                        interrupted(now),
                        RecoverySettings.readsArchive(now.settings, memory.cluster));
        health.update(seen);
        return seen;
    }

    /// With the identifiers from the start, which the member key may still have: directories come
    /// and go while data is created.
    private Set<String> location(PostgresInstance now) {
        Set<String> all = new HashSet<>(firstLocation);
        all.addAll(DataLocation.of(now.data.root()));
        return all;
    }

    private static DataFacts.Interrupted interrupted(PostgresInstance now) {
        return switch (now.intents.kind()) {
            case NONE, CLONE, BOOTSTRAP -> DataFacts.Interrupted.NOTHING;
            case RECOVERY -> DataFacts.Interrupted.BOOTSTRAP;
            // The rewind of an agent that was killed may still finish.
            case REWIND ->
                    OrphanedProcesses.on(now) == null
                            ? DataFacts.Interrupted.REWIND
                            : DataFacts.Interrupted.NOTHING;
        };
    }

    @Override
    public DataFacts dataFacts() {
        return dataFacts;
    }

    @Override
    public ServerHealth health() {
        return health.health();
    }

    @Override
    public @Nullable StorageFault storageFault() {
        return storage.fault();
    }

    @Override
    public @Nullable MissingWal missingWal() {
        return supply.missing();
    }

    @Override
    public List<String> problems() {
        ServerRuntimeState.Notice notice = memory.shutdownNotice;
        return Stream.of(
                        listOf(memory.notArchived),
                        listOf(memory.rewindFailure),
                        listOf(notice == null || notice.until().hasPassed() ? null : notice.text()),
                        checkpoint.problems(),
                        configuration.problems(),
                        callbacks.problems(site.settings))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> listOf(@Nullable String problem) {
        return problem == null ? List.of() : List.of(problem);
    }

    /// Both kinds of agents leave a base configuration and a copy of the dynamic one behind.
    @Override
    public boolean wasNeverManaged() {
        PostgresInstance now = site;
        return now.data.hasData() && !now.files.areManaged();
    }

    @Override
    public OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
        PostgresInstance now = site;
        configuration.join(now);
        return switch (order) {
            case PostgresOrder.Configure(ClusterSettings cluster) -> {
                ServerSettings wanted = effective.apply(cluster);
                if (wanted != null) {
                    use(wanted);
                }
                yield configuration.configure(site, cluster, by);
            }
            case PostgresOrder.Follow(Upstream upstream, boolean leading) ->
                    configuration.follow(now, upstream, leading, by);
            case PostgresOrder.SetSynchronousStandbys(String value) ->
                    configuration.setSynchronousStandbys(now, value, by);
            case PostgresOrder.SyncSlots(var plan) -> {
                boolean logical =
                        plan.wanted().values().stream()
                                .anyMatch(w -> w.definition() instanceof SlotDefinition.Logical);
                configuration.needFeedback(now, logical && now.data.hasStandbySignal());
                yield slots.sync(now, plan, by);
            }
            case PostgresOrder.ProveSlots proof -> {
                configuration.needFeedback(now, true);
                yield slotProof.prove(now, proof);
            }
            case PostgresOrder.StartCheckpoint() -> {
                checkpoint.start(now);
                yield OrderResult.DONE;
            }
            case PostgresOrder.ResumeReplay() -> resumeReplay(now);
            case PostgresOrder.AssumeRole(var role) -> configuration.assumeRole(now, role, by);
        };
    }

    private static OrderResult resumeReplay(PostgresInstance now) {
        try {
            now.sql.execute("SELECT pg_wal_replay_resume()");
            return OrderResult.DONE;
        } catch (SQLException e) {
            return new OrderResult.Failed("replay could not be resumed: " + Sql.problem(e));
        }
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        PostgresInstance now = site;
        health.taskBegins(task);
        try {
            configuration.join(now);
            return tasks.run(now, task, progress);
        } catch (InterruptedException e) {
            return new TaskResult.Cancelled();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "Task failed: " + task.title(), e);
            return new TaskResult.Failed(
                    task.title() + " failed: " + Objects.requireNonNullElse(e.getMessage(), e),
                    true);
        } finally {
            health.taskEnds();
        }
    }

    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException {
        return divergence.check(site, source, by);
    }

    @Override
    public boolean fence(Deadline by) {
        PostgresInstance now = site;
        synchronized (memory.fences) {
            memory.fences.incrementAndGet();
        }
        Postmaster.Running running = now.postmaster.find();
        if (running != null) {
            memory.stops(running.process());
        }
        Duration remaining = by.remaining();
        boolean certain =
                now.postmaster.fence(
                        remaining.compareTo(FENCE_PATIENCE) < 0 ? remaining : FENCE_PATIENCE);
        LOG.log(
                System.Logger.Level.WARNING,
                certain
                        ? "PostgreSQL was fenced: no server process lives"
                        : "PostgreSQL could not be fenced with certainty");
        if (running != null && memory.toldRole != null) {
            // Whatever leads clients here has to go, too, all the more where something still lives.
            MemberRole role = memory.role;
            callbacks.call(now.settings, Callbacks.Event.ON_STOP, role);
            if (role.isPrimary()) {
                memory.role = MemberRole.DEMOTED;
            }
        }
        return certain;
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        return changes.listen(wakeUp);
    }

    @Override
    public void close() {
        storage.close();
        changes.close();
        checkpoint.close();
        session.close();
    }
}
