package io.tamada.pg;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.action.Actions;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataLocation;
import io.tamada.pg.data.DataState;
import io.tamada.pg.format.WalRecords;
import io.tamada.pg.health.ClosedStandbyProbe;
import io.tamada.pg.health.ConnectionCheck;
import io.tamada.pg.health.HealthWatch;
import io.tamada.pg.health.LocalWal;
import io.tamada.pg.health.MissingWalDetector;
import io.tamada.pg.health.Probes;
import io.tamada.pg.health.ServerAnswers;
import io.tamada.pg.health.ServerReadBack;
import io.tamada.pg.health.ServerStateProbe;
import io.tamada.pg.health.StandbyTimeline;
import io.tamada.pg.health.StandbyWatch;
import io.tamada.pg.health.StoppedProbe;
import io.tamada.pg.health.StorageProbe;
import io.tamada.pg.hooks.Callbacks;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.hooks.TaskScripts;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.ServerRecord;
import io.tamada.pg.replication.Replication;
import io.tamada.pg.rewind.DivergedWal;
import io.tamada.pg.rewind.DivergenceCheck;
import io.tamada.pg.rewind.RewindSource;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.PublishedAddress;
import io.tamada.pg.server.ServerEvents;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LastUpstream;
import io.tamada.pg.sql.KeptSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.Launch;
import io.tamada.pg.task.PreparedRecovery;
import io.tamada.pg.task.Promotion;
import io.tamada.pg.task.PromotionCheckpoint;
import io.tamada.pg.task.Readiness;
import io.tamada.pg.task.ReplayBlockers;
import io.tamada.pg.task.ReplayRelease;
import io.tamada.pg.task.ServerStart;
import io.tamada.pg.task.ServerStop;
import io.tamada.pg.task.Shutdown;
import io.tamada.pg.task.ShutdownCheckpoints;
import io.tamada.pg.task.StartChecks;
import io.tamada.pg.task.StartDirectories;
import io.tamada.pg.task.StartFiles;
import io.tamada.pg.timeline.HistoryFiles;
import io.tamada.pg.timeline.LocalLineage;
import io.tamada.pg.timeline.OriginFile;
import io.tamada.pg.timeline.ResentSegment;
import io.tamada.pg.timeline.TargetTimeline;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages the local PostgreSQL server on behalf of the HA engine.
///
/// The server is not a child of this process and keeps running when the process exits. A new
/// manager for the same data directory takes over the running server. The manager never starts
/// PostgreSQL as root.
///
/// Data is deleted only by [PostgresTask.Clone] and [PostgresTask.Reinitialize], or when a recorded
/// clone or bootstrap has left it incomplete. Each deletion is logged.
public final class PostgresManager implements PostgresControl {

    private static final System.Logger LOG = System.getLogger(PostgresManager.class.getName());
    private static final Duration FENCE_TIMEOUT = Duration.ofMillis(400);

    private final Function<ClusterSettings, @Nullable ServerSettings> effective;
    private final TimeSource time;
    private final CommandRunner runner = new CommandRunner();
    private final ServerRuntimeState memory = new ServerRuntimeState();
    private final Actions actions = new Actions(() -> memory.ordered.cluster().paused());
    private final KeptSession session = new KeptSession(this::openSession);
    private final Changes changes = new Changes();
    private final Background background;

    /// With its own runner, because the commands of the server's count as the progress of a task.
    private final Callbacks scripts = new Callbacks(new CommandRunner());

    /// Whether the next [PostgresOrder.Configure] follows an operator's reload.
    private final AtomicBoolean reloaded = new AtomicBoolean();

    private final RoleCallbacks callbacks = new RoleCallbacks(this::runCallback);
    private final StorageProbe storage;
    private final Probes probes;

    private final PublishedAddress address;
    private final PromotionCheckpoint checkpoint;
    private final Configuration configuration;
    private final Replication replication;
    private final DivergenceCheck divergence;
    private final DivergedWal divergedWal;
    private final LocalLineage lineage;
    private final OriginFile origin;
    private final LastUpstream lastUpstream = new LastUpstream();
    private final Job flushes;
    private final ReplayRelease replayRelease;
    private final TargetTimeline target;
    private final Tasks tasks;
    private final Archive archive;
    private volatile PostgresInstance instance;
    private volatile ServerSettings current;
    private volatile ServerSettings local;

    /// What the server itself has answered to the last probe.
    private volatile LocalPostgres answer = new LocalPostgres.NoData(null);

    private volatile DataFacts dataFacts = DataFacts.NONE;
    private volatile @Nullable Long detachedSinceNanos;

    /// Creates a manager with local settings. They override the `postgresql` section of the dynamic
    /// configuration, as the settings of a configuration file do.
    public PostgresManager(PostgresSettings settings, TimeSource time) {
        this(settings.server(), Optional.empty(), time);
    }

    /// Creates a manager whose effective settings are computed by the caller.
    ///
    /// @param effective returns the settings for a dynamic configuration, or null to keep the
    ///   current ones; called for each [PostgresOrder.Configure]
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
        this.time = time;
        local = settings;
        background = new Background(time);
        flushes = background.job("copy-mark");
        current = settings;
        instance = new PostgresInstance(() -> current, runner, actions, session, memory.creation);
        origin = new OriginFile(background, instance.data, instance.postmaster);
        lineage = new LocalLineage(instance.data, instance.postmaster);
        address = new PublishedAddress(instance.data, instance.postmaster);
        storage =
                new StorageProbe(
                        background,
                        memory.creation,
                        instance.data,
                        this::detachment,
                        changes::notifyListeners,
                        this::maintainFiles);

        checkpoint =
                new PromotionCheckpoint(
                        background, instance.postmaster, instance.logins, session, changes);
        replayRelease = new ReplayRelease(background, session, replayBlockers());
        TaskScripts taskScripts = new TaskScripts(() -> current, runner);
        archive =
                new Archive(
                        background,
                        () -> current,
                        instance.data,
                        instance.control,
                        instance.postmaster,
                        instance.files,
                        instance.programs,
                        runner,
                        instance.logins,
                        memory.ordered,
                        memory.role,
                        actions);
        target =
                new TargetTimeline(
                        background,
                        instance.data,
                        instance.files,
                        instance.closed,
                        archive::fetchHistory);
        configuration =
                new Configuration(
                        background,
                        () -> current,
                        instance.data,
                        instance.control,
                        instance.postmaster,
                        instance.programs,
                        session,
                        memory.ordered,
                        memory.files,
                        memory.role,
                        memory.creation::isBootstrapping,
                        instance.store::unwritable,
                        callbacks,
                        target,
                        actions,
                        changes::notifyListeners);
        replication =
                new Replication(
                        background,
                        () -> current,
                        () -> instance,
                        memory,
                        configuration,
                        callbacks);
        probes = probes();
        RewindSource rewindSource =
                new RewindSource(() -> current, instance.logins, instance.sources);
        divergence =
                new DivergenceCheck(
                        instance.store,
                        instance.control,
                        instance.postmaster,
                        instance.sql,
                        instance.ownWal,
                        new WalRecords(instance.data, instance.binaries, runner),
                        instance.logins,
                        rewindSource,
                        memory.role);
        divergedWal =
                new DivergedWal(
                        background,
                        () -> current,
                        instance.store,
                        instance.control,
                        new WalRecords(instance.data, instance.binaries, runner),
                        rewindSource);
        tasks =
                new Tasks(
                        instance,
                        () -> current,
                        rewindSource,
                        background,
                        memory,
                        configuration,
                        changes,
                        callbacks,
                        replication,
                        archive,
                        divergedWal,
                        new ServerStop(
                                () -> current,
                                instance.postmaster,
                                new ShutdownCheckpoints(
                                        time,
                                        instance.data,
                                        instance.control,
                                        instance.postmaster,
                                        instance.logins,
                                        session,
                                        actions),
                                new Shutdown(
                                        time,
                                        instance.data,
                                        instance.control,
                                        instance.postmaster,
                                        session,
                                        actions,
                                        changes,
                                        memory.taskProblems),
                                taskScripts,
                                archive,
                                new ServerEvents(memory.run, memory.role, callbacks, changes)),
                        new Promotion(
                                background,
                                instance.data,
                                instance.postmaster,
                                session,
                                instance.closed,
                                memory.role,
                                configuration,
                                changes,
                                target,
                                archive,
                                taskScripts,
                                replayBlockers()),
                        serverStart());
    }

    private Probes probes() {
        PostgresInstance i = instance;
        Supplier<ServerSettings> settings = () -> current;
        MissingWalDetector walDetector =
                new MissingWalDetector(
                        background,
                        settings,
                        i.data,
                        i.files,
                        i.control,
                        i.logins,
                        new LocalWal(i.data, i.files, i.postmaster, session),
                        changes);
        ServerAnswers answers =
                new ServerAnswers(
                        settings,
                        i.data,
                        i.files,
                        i.autoConf,
                        i.checkpointer,
                        i.ownWal,
                        new StandbyTimeline(i.data, i.logins),
                        memory.ordered,
                        memory.role,
                        memory.files,
                        changes,
                        replication);
        StoppedProbe stopped =
                new StoppedProbe(
                        i.data, i.control, i.postmaster, i.store, memory.run, memory.hostFaults);
        return new Probes(
                time,
                i.data,
                session,
                memory.ordered,
                target,
                new ServerStateProbe(
                        time,
                        i.data,
                        i.control,
                        i.postmaster,
                        session,
                        memory.creation,
                        memory.run,
                        memory.role,
                        changes,
                        stopped,
                        answers,
                        walDetector),
                answers,
                new ClosedStandbyProbe(
                        time,
                        i.data,
                        i.files,
                        i.programs,
                        i.postmaster,
                        i.closed,
                        memory.creation,
                        memory.role,
                        memory.files),
                walDetector,
                new HealthWatch(
                        time,
                        i.data,
                        i.postmaster,
                        session,
                        runner,
                        memory.creation,
                        memory.ordered,
                        walDetector,
                        new ConnectionCheck(background, i.postmaster, i.logins, session, changes)),
                new StandbyWatch(background, session, changes),
                new ServerReadBack(
                        background,
                        settings,
                        i.files,
                        i.logins,
                        session,
                        configuration::editedFiles));
    }

    private ServerStart serverStart() {
        PostgresInstance i = instance;
        Supplier<ServerSettings> settings = () -> current;
        return new ServerStart(
                time,
                i.postmaster,
                configuration,
                archive,
                new StartChecks(i.data, i.store, i.programs, i.postmaster, i.orphans, i.writers),
                new PreparedRecovery(
                        settings,
                        i.data,
                        i.control,
                        i.files,
                        i.programs,
                        i.store,
                        i.logins,
                        i.sources,
                        memory.role),
                new StartFiles(
                        settings,
                        i.data,
                        i.control,
                        i.programs,
                        i.logins,
                        i.store,
                        archive,
                        configuration,
                        memory.ordered,
                        memory.role,
                        memory.files),
                new StartDirectories(
                        settings, i.data, i.files, i.autoConf, i.programs, i.postmaster),
                new Launch(
                        time,
                        settings,
                        i.data,
                        i.binaries,
                        i.files,
                        i.postmaster,
                        memory.fences,
                        memory.run,
                        changes),
                new Readiness(time, i.data, i.postmaster, session, i.closed, memory.creation),
                i.checkpointer,
                memory.run,
                memory.hostFaults,
                changes);
    }

    private ReplayBlockers replayBlockers() {
        return new ReplayBlockers(
                time,
                instance.data,
                instance.postmaster,
                session,
                new WalRecords(instance.data, instance.binaries, runner),
                actions);
    }

    private @Nullable ServerSettings overDynamic(ClusterSettings cluster) {
        try {
            return local.over(cluster.document().section("postgresql"));
        } catch (IllegalArgumentException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Cannot apply the dynamic configuration: {0}",
                    Errors.text(e));
            return null;
        }
    }

    private Connection openSession(Sql.Replication kind) throws SQLException {
        PostgresInstance now = instance;
        Sql.Target target = now.logins.local().replicating(kind);
        return memory.creation.isBootstrapping()
                ? now.logins.openRestored(target)
                : Sql.open(target);
    }

    /// Returns why the data directory is not the server's; null if it is.
    private @Nullable String detachment() {
        Postmaster postmaster = instance.postmaster;
        var _ = postmaster.find();
        return postmaster.fault();
    }

    /// Periodic file maintenance. Runs on the thread of the storage probe.
    private void maintainFiles() throws InterruptedException {
        PostgresInstance now = instance;
        ServerLog.bound(ServerLog.file(now.settings, now.data));
        lineage.save();
        memory.hostFaults.checkPrograms(runner);
        configuration.recheck();
    }

    /// Sets the last known dynamic configuration. Call this before the engine starts, so that a
    /// server started before the first [PostgresOrder.Configure] uses that configuration.
    public void expect(ClusterSettings cluster) {
        memory.ordered.expect(cluster);
    }

    /// Replaces the settings. The next [PostgresOrder.Configure] applies them to the configuration
    /// files and the running server.
    ///
    /// @throws IllegalArgumentException if the data directory differs from the current one
    public void settings(PostgresSettings settings) {
        use(settings.server());
        local = settings.server();
    }

    private void use(ServerSettings settings) {
        if (!settings.dataDir.equals(instance.settings.dataDir)) {
            throw new IllegalArgumentException(
                    "postgresql.data_dir: cannot change from "
                            + instance.settings.dataDir
                            + " to "
                            + settings.dataDir
                            + " while the agent is running");
        }
        current = settings;
        instance = instance.following(settings);
    }

    /// Forces a server reload at the next [PostgresOrder.Configure], even if no setting has
    /// changed. Use this after renewing certificates. A callback that has failed then runs again.
    public void readFilesAgain() {
        reloaded.set(true);
        configuration.readFilesAgain();
    }

    /// Waits until the last [PostgresOrder.Configure] has been tried and installed. The order
    /// itself does not wait for the trial of new parameters or access rules.
    ///
    /// @return false if the deadline has passed first
    public boolean awaitConfigured(Deadline by) throws InterruptedException {
        return configuration.awaitInstalled(by);
    }

    /// Returns the changes that need a restart once this configuration has been ordered, tried and
    /// installed; empty until then. What the trial has rejected is not waited for. Does not block.
    public Optional<PendingRestart> pendingRestart(ClusterSettings cluster) {
        return configuration.pendingRestart(cluster);
    }

    /// Tries other settings as a [PostgresOrder.Configure] would, but changes nothing.
    ///
    /// @param settings the effective settings for `cluster`
    public ConfigurationCheck check(PostgresSettings settings, ClusterSettings cluster)
            throws InterruptedException {
        return configuration.check(settings.server(), cluster);
    }

    /// Tells the manager where the members are, so that it can keep out access rules that would
    /// lock out their replication.
    ///
    /// @param connUrls returns the connection URLs that the members publish
    public void useMembers(Supplier<List<String>> connUrls) {
        configuration.useMembers(() ->
                connUrls.get().stream()
                        .map(ServerAddress::ofUrl)
                        .filter(Objects::nonNull)
                        .flatMap(address -> address.hosts().stream())
                        .toList());
    }

    /// Checks whether PostgreSQL can run on this host. Detects missing binaries, data of another
    /// major version, running as root and a data directory that is not writable. None of these
    /// prevents taking over a server that an earlier agent has left running.
    ///
    /// @return null if it can run, otherwise the problem and its remedy
    public @Nullable String problem() throws InterruptedException {
        PostgresInstance now = instance;
        if (ServerRecord.isRunning(now.data.root())) {
            return null;
        }
        String obstacle = now.programs.obstacle();
        return obstacle != null ? obstacle : now.store.fillObstacle();
    }

    /// Returns the URL to publish under these settings. It is [PostgresSettings#connUrl], except
    /// that a host or port at which the running server does not listen yet is withheld until its
    /// restart.
    public String connUrl(PostgresSettings settings) {
        return settings.server().connUrl(address.of(settings.server()));
    }

    /// Archives the WAL that this member wrote as a primary and has not delivered yet. Call it
    /// after the engine has stopped; it also works after [#close].
    ///
    /// @return why some WAL is not archived; null if all is
    public @Nullable String finishArchiving() throws InterruptedException {
        return archive.finish();
    }

    /// Opens a superuser connection to the running server, for work outside the HA engine.
    ///
    /// @param timeout how long to wait for each response
    public Connection connect(String database, Duration timeout) throws SQLException {
        return Sql.open(instance.logins.local().into(database).withTimeout(timeout));
    }

    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        PostgresInstance now = instance;
        Consumer<LocalPostgres> probed = callbacks.probeBegins();

        Probes.Look look = probes.look(by);
        LocalPostgres asked = look.asked();
        LocalPostgres seen = look.seen();
        answer = asked;
        if (!memory.creation.isBootstrapping()) {
            probed.accept(asked);
        }
        if (seen instanceof LocalPostgres.Primary
                || (seen instanceof LocalPostgres.Standby s && s.isStreaming())) {
            memory.taskProblems.backInService();
        }
        origin.refresh();
        lastUpstream.readOnce(now);
        now.store.observe();
        Lineage promotions = lineage.of(seen);
        dataFacts =
                new DataFacts(
                        now.store.location(),
                        probes.history(seen),
                        now.postmaster.fault() == null
                                ? now.store.interrupted()
                                : DataFacts.Interrupted.NOTHING,
                        RecoverySettings.readsArchive(now.settings, memory.ordered.cluster()),
                        promotions,
                        promotions.isKnown()
                                ? new HistoryFiles(now.data).newest(promotions.timeline())
                                : 0);
        replication.observe(asked, memory.creation.isBootstrapping());
        archive.observe(asked, seen, dataFacts.history());
        return seen;
    }

    @Override
    public void maintain(LocalPostgres seen) {
        PostgresInstance now = instance;
        LocalPostgres asked = answer;
        if (asked.running() != null) {
            tasks.seenReady(now);
        }
        replication.maintain(asked);
        archive.maintain(seen, configuration::releaseWal);
        divergedWal.update(dataFacts.lineage());
    }

    /// Returns [DataFacts#location] as it is now. Unlike [#facts], it needs no earlier probe.
    public Set<String> location() {
        return instance.store.location();
    }

    @Override
    public @Nullable LocalPostgres recheck(LocalPostgres seen, Deadline by)
            throws InterruptedException {
        return probes.recheck(seen, by);
    }

    @Override
    public PostgresFacts facts() {
        return probes.facts()
                .storageFault(storageFault())
                .data(dataFacts)
                .origin(origin.current())
                .copied(instance.store.isCopy())
                .slotRecord(replication.slotRecord())
                .restores(instance.settings.bootstrap.custom() != null)
                .lastUpstream(lastUpstream.current())
                .hostFault(memory.hostFaults.current(time.nanos()))
                .build();
    }

    @Override
    public void announceRole(boolean leads) {
        callbacks.announce(leads, memory.run.state(), memory.role.current());
    }

    private void runCallback(Callbacks.Event event, MemberRole role) {
        scripts.call(instance.settings, event, role);
    }

    private @Nullable StorageFault storageFault() {
        StorageFault disk = storage.fault();
        String detached = instance.postmaster.fault();
        if (detached == null) {
            detachedSinceNanos = null;
            return disk;
        }
        long now = time.nanos();
        long since = Objects.requireNonNullElse(detachedSinceNanos, now);
        detachedSinceNanos = since;
        return new StorageFault(detached, true, Duration.ofNanos(now - since), true);
    }

    @Override
    public List<Problem> currentProblems() {
        return Stream.of(
                        memory.taskProblems.current(),
                        checkpoint.problems(),
                        probes.problems(),
                        replication.problems(),
                        background.problems(),
                        divergedWal.problems(),
                        archive.problems(),
                        configuration.problems(),
                        scripts.problems(instance.settings))
                .flatMap(List::stream)
                .toList();
    }

    /// Returns what the periodic checks of the running server have seen, for
    /// `HostProgram.observations`.
    public Map<String, Object> observations() {
        return probes.observations();
    }

    /// Both Patroni and Tamada leave a base configuration file and a copy of the dynamic
    /// configuration.
    @Override
    public boolean wasNeverManaged() {
        PostgresInstance now = instance;
        return now.data.hasData() && !now.files.areManaged();
    }

    @Override
    public void expectTimelines(Set<Timeline> timelines) {
        target.expect(timelines);
    }

    @Override
    public void expectStatus(ClusterStatus status) {
        divergedWal.expect(status);
    }

    @Override
    public void expectSystemId(@Nullable SystemId cluster) {
        memory.creation.expect(cluster);
    }

    @Override
    public void expectArchiveNeed(ArchiveNeed need) {
        archive.expect(need);
    }

    @Override
    public void storeTimelineOrigin(TimelineOrigin value) {
        origin.store(value);
    }

    @Override
    public OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
        PostgresInstance now = instance;
        String detached = memory.creation.isFilling() ? null : detachment();
        if (detached == null) {
            configuration.join();
        } else if (!(order instanceof PostgresOrder.Configure)) {
            // Configure only stores the settings while the server is not known to be ready.
            return new OrderResult.Failed(detached);
        }
        return switch (order) {
            case PostgresOrder.Configure(ClusterSettings cluster) -> {
                ServerSettings wanted = effective.apply(cluster);
                if (wanted != null) {
                    use(wanted);
                }
                if (reloaded.getAndSet(false)) {
                    scripts.repeatFailed(instance.settings);
                }
                replication.configured(cluster);
                OrderResult result = configuration.configure(cluster, by);
                try {
                    if (configuration.isInService()) {
                        instance.store.serverRuns();
                    }
                    yield result;
                } catch (IOException e) {
                    yield new OrderResult.Failed(
                            "could not delete the intent file of a completed operation: " + e);
                }
            }
            case PostgresOrder.Follow(Upstream upstream, boolean leading) -> {
                if (upstream.isNone()) {
                    // An election is about to ask for the end of the WAL.
                    ResentSegment.complete(now.data);
                }
                OrderResult result = replication.follow(upstream, leading, by);
                if (result instanceof OrderResult.Done) {
                    archive.follows();
                }
                yield result instanceof OrderResult.Done && target.needsRestart()
                        ? new OrderResult.NeedsRestart("recovery_target_timeline must change")
                        : result;
            }
            case PostgresOrder.SetSynchronousStandbys(String value) ->
                    replication.setSynchronousStandbys(value, by);
            case PostgresOrder.SyncSlots(var plan) -> replication.syncSlots(plan, by);
            case PostgresOrder.ProveSlots proof -> replication.proveSlots(proof);
            case PostgresOrder.StartCheckpoint() -> {
                checkpoint.start();
                yield OrderResult.DONE;
            }
            case PostgresOrder.ResumeReplay() -> replayRelease.resume();
            case PostgresOrder.AssumeRole(var role) -> configuration.assumeRole(role, by);
        };
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        PostgresInstance now = instance;
        probes.taskBegins(task);
        callbacks.taskBegins();
        try {
            configuration.join();
            if (!(task instanceof PostgresTask.Stop)) {
                // A start as a standby erases the evidence that the server was promoted.
                origin.flush();
            }
            String stranger = now.sources.stranger(task, memory.creation.cluster());
            TaskResult result =
                    stranger == null
                            ? tasks.run(now, task, progress)
                            : new TaskResult.Failed(stranger, true);
            replication.taskEnded(task, result);
            return result;
        } catch (InterruptedException e) {
            return new TaskResult.Cancelled();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "Task failed: " + task.title(), e);
            return new TaskResult.Failed(task.title() + " failed: " + Errors.text(e), true);
        } finally {
            callbacks.taskEnds();
            probes.taskEnds();
        }
    }

    @Override
    public void caughtUp() {
        instance.store.caughtUp(flushes);
    }

    @Override
    public boolean isInService(Upstream source, Deadline by) throws InterruptedException {
        return LastUpstream.isInService(instance, source, by);
    }

    @Override
    public OrderResult checkSlotCopy(Upstream leader, Set<String> names, Deadline by)
            throws InterruptedException {
        return replication.checkSlotCopy(leader, names);
    }

    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException {
        return divergence.check(source, by);
    }

    @Override
    public boolean fence(Deadline by) {
        PostgresInstance now = instance;
        memory.fences.fence();
        OsProcess running = now.postmaster.process();
        if (running != null) {
            memory.run.stops(running);
        }
        Duration remaining = by.remaining();
        boolean certain =
                now.postmaster.fence(
                        remaining.compareTo(FENCE_TIMEOUT) < 0 ? remaining : FENCE_TIMEOUT);
        LOG.log(
                System.Logger.Level.WARNING,
                certain
                        ? "Fenced PostgreSQL: no server process is running"
                        : "Could not confirm that PostgreSQL is fenced: server processes may "
                                + "still be running");
        if (running != null && callbacks.knowServer()) {
            // The callback must remove client routing to this host, especially if a process
            // survived.
            callbacks.stopped(memory.role.current());
            memory.role.stopped();
        }
        return certain;
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        return changes.listen(wakeUp);
    }

    /// @hidden
    @Override
    @SuppressWarnings("exports")
    public Subscription onAction(Consumer<ServerAction> journal) {
        return actions.reportTo(journal);
    }

    @Override
    public void close() {
        background.close();
        configuration.close();
        archive.close();

        storage.close();
        changes.close();
        checkpoint.close();
        session.close();
    }
}
