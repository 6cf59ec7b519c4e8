package io.tamada.pg;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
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
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.health.Probes;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.os.ServerRecord;
import io.tamada.pg.server.RunningPostmaster;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages the local PostgreSQL server on behalf of the HA engine.
///
/// ```java
/// PostgresSettings server = PostgresSettings.of("demo", name, section, ConfigDocument.EMPTY);
/// HaAgentBuilder agent = HaAgent.builder().postgres(new PostgresManager(server, time));
/// ```
///
/// The server is not a child of this process and keeps running when the process exits. A new
/// manager for the same data directory takes over the running server. The manager never starts
/// PostgreSQL as root.
///
/// Data is deleted only by [PostgresTask.Clone] and [PostgresTask.Reinitialize], or when a recorded
/// clone or bootstrap has left it incomplete. Each deletion is logged.
public final class PostgresManager implements PostgresControl {

    private static final System.Logger LOG = System.getLogger(PostgresManager.class.getName());

    private final TimeSource time;
    private final EffectiveSettings settings;
    private final Wiring parts;
    private final Job flushes;
    private final Job fileMaintenance;

    /// The result of the last [#look]; null before the first.
    private volatile Probes.@Nullable ProbedState lastProbe;

    /// Creates a manager with local settings. They override the `postgresql` section of the dynamic
    /// configuration, as the settings of a configuration file do.
    public PostgresManager(PostgresSettings settings, TimeSource time) {
        this(new EffectiveSettings(settings.server(), null), time);
    }

    /// Creates a manager whose effective settings are computed by the caller.
    ///
    /// @param effective returns the settings for a dynamic configuration, or null to keep the
    ///   current ones; called for each [PostgresOrder.Configure]
    public PostgresManager(
            PostgresSettings settings,
            TimeSource time,
            Function<ClusterSettings, @Nullable PostgresSettings> effective) {
        this(
                new EffectiveSettings(
                        settings.server(), cluster -> serverOf(effective.apply(cluster))),
                time);
    }

    private static @Nullable ServerSettings serverOf(@Nullable PostgresSettings settings) {
        return settings == null ? null : settings.server();
    }

    private PostgresManager(EffectiveSettings settings, TimeSource time) {
        this.settings = settings;
        this.time = time;
        parts = new Wiring(settings, time);
        flushes = parts.background.job(JobKind.COPY_MARK);
        fileMaintenance = parts.background.job(JobKind.FILE_MAINTENANCE);
    }

    /// Sets the last known dynamic configuration. Call this before the engine starts, so that a
    /// server started before the first [PostgresOrder.Configure] uses that configuration.
    public void expect(ClusterSettings cluster) {
        parts.ordered.expect(cluster);
    }

    /// Replaces the settings. The next [PostgresOrder.Configure] applies them to the configuration
    /// files and the running server.
    ///
    /// @throws IllegalArgumentException if the data directory differs from the current one
    public void settings(PostgresSettings settings) {
        this.settings.replaceLocal(settings.server());
    }

    /// Forces a server reload at the next [PostgresOrder.Configure], even if no setting has
    /// changed. Use this after renewing certificates. A callback that has failed then runs again.
    public void readFilesAgain() {
        parts.orders.readFilesAgain();
    }

    /// Waits until the last [PostgresOrder.Configure] has been validated and installed. The order
    /// itself does not wait for the validation of new parameters or access rules.
    ///
    /// @return false if the deadline has passed first
    public boolean awaitConfigured(Deadline by) throws InterruptedException {
        return parts.configuration.awaitInstalled(by);
    }

    /// Returns the changes that need a restart, once this configuration has been ordered, validated
    /// and installed; empty until then. It does not wait for settings that the validation has
    /// rejected. Does not block.
    @Override
    public Optional<PendingRestart> pendingRestart(ClusterSettings cluster) {
        return parts.configuration.pendingRestart(cluster);
    }

    /// Validates settings as a [PostgresOrder.Configure] would, but changes nothing.
    ///
    /// @param settings the effective settings for `cluster`
    public ConfigurationCheck check(PostgresSettings settings, ClusterSettings cluster)
            throws InterruptedException {
        return parts.configuration.check(settings.server(), cluster);
    }

    @Override
    public Optional<Boolean> isServerOutdated() {
        Optional<Path> configured = Optional.ofNullable(parts.instance.binaries().find("postgres"));
        return Optional.of(
                RunningPostmaster.of(parts.instance.data().root())
                        .filter(server -> server.isOutdated(configured))
                        .isPresent());
    }

    /// For internal use by the HA engine.
    ///
    /// @hidden
    @Override
    @SuppressWarnings({"exports", "InvalidBlockTag"}) // Error Prone does not know `@hidden`.
    public RecordStorage newRecordStorage() {
        ServerSettings server = settings.get();
        return new ClusterRecordFile(
                parts.instance.data().root(),
                server.scope,
                server.name(),
                PostgresSettings.hasUnfinishedBootstrap(server));
    }

    @Override
    public void useMembers(Supplier<List<String>> connUrls) {
        parts.configuration.useMembers(() ->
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
        if (ServerRecord.isRunning(parts.instance.data().root())) {
            return null;
        }
        return parts.instance
                .programs()
                .obstacle()
                .or(parts.store::fillObstacle)
                .map(Finding::text)
                .orElse(null);
    }

    /// Returns the URL to publish under these settings. It is [PostgresSettings#connUrl], except
    /// that a host or port at which the running server does not listen yet is withheld until its
    /// restart.
    public String connUrl(PostgresSettings settings) {
        return settings.server().connUrl(parts.address.of(settings.server()));
    }

    /// Archives the WAL that this member wrote as a primary and has not archived yet. Call it after
    /// the engine has stopped; it also works after [#close].
    ///
    /// @return why some WAL is not archived; null if all is
    public @Nullable String finishArchiving() throws InterruptedException {
        return parts.archive.finish().map(Finding::text).orElse(null);
    }

    /// Opens a superuser connection to the running server, for work outside the HA engine.
    ///
    /// @param timeout how long to wait for each response
    public Connection connect(String database, Duration timeout) throws SQLException {
        return Sql.open(parts.logins.local().withDatabase(database).withTimeout(timeout));
    }

    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        Consumer<LocalPostgres> probed = parts.callbacks.probeBegins();
        Probes.ProbedState probedState = parts.probes.probe(by);
        LocalPostgres seen = probedState.seen();
        boolean bootstrapping = parts.creation.isBootstrapping();
        if (!bootstrapping) {
            probed.accept(probedState.reported());
        }
        parts.taskProblems.observe(seen);
        parts.lastUpstream.readOnce();
        parts.dataProbe.update(seen, parts.probes.history(seen));
        parts.replication.observe(probedState.reported(), bootstrapping);
        lastProbe = probedState;
        return seen;
    }

    /// Starts all work that the manager does without an order or a task. Only fencing runs on the
    /// calling thread. The rest runs in background jobs, which `JobKind` lists with their
    /// intervals.
    @Override
    public boolean maintain(LocalPostgres seen) {
        Probes.ProbedState probedState = lastProbe;
        if (probedState == null) {
            return false;
        }
        boolean fenced = fenceOrphans();

        parts.dataProbe.maintain();
        parts.probes.maintain();
        parts.archive.readHistory(probedState.seen());
        if (!fileMaintenance.isRunning()) {
            fileMaintenance.repeat(this::maintainFiles);
        }
        if (probedState.orphans()) {
            return fenced;
        }

        if (probedState.reported().running() != null) {
            parts.server.finishLateStart();
        }
        parts.replication.maintain(probedState.reported());
        parts.archive.maintain(probedState.seen(), parts.configuration::restoreWalRetention);
        parts.rejoin.maintain(parts.dataProbe.facts().lineage());
        return false;
    }

    /// Kills the children of a dead postmaster, if the last [#look] has found any.
    ///
    /// For internal use by the HA engine.
    ///
    /// @return true if they were killed, which makes the result of that probe outdated
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public boolean fenceOrphans() {
        Probes.ProbedState probedState = lastProbe;
        return probedState != null && probedState.orphans() && parts.fencing.fenceOrphans();
    }

    /// @return the pause before the next run
    private Duration maintainFiles() throws InterruptedException {
        if (!parts.dataProbe.isDetached()) {
            ServerLog.limitSize(ServerLog.file(settings.get(), parts.instance.data()));
            parts.lineage.save();
            parts.hostFaults.checkPrograms(parts.runner);
            parts.configuration.recheck();
        }
        return JobKind.FILE_MAINTENANCE.interval();
    }

    /// Returns [io.tamada.ha.model.DataFacts#location] as it is now. Unlike [#facts], it needs no
    /// earlier probe.
    public Set<String> location() {
        return parts.store.location();
    }

    @Override
    public @Nullable LocalPostgres recheck(LocalPostgres seen, Deadline by)
            throws InterruptedException {
        return parts.probes.recheck(seen, by);
    }

    @Override
    public PostgresFacts facts() {
        return parts.dataProbe
                .addTo(parts.probes.facts())
                .slotRecord(parts.replication.slotRecord())
                .outdatedSlots(parts.replication.outdatedSlots())
                .lastUpstream(parts.lastUpstream.current())
                .hostFault(parts.hostFaults.current(time.nanos()))
                .build();
    }

    @Override
    public void announceRole(boolean leads) {
        parts.callbacks.announce(leads, parts.run.state(), parts.role.current());
    }

    @Override
    public List<Finding> currentProblems() {
        return Stream.of(
                        parts.taskProblems.current(),
                        parts.server.problems(),
                        parts.probes.problems(),
                        parts.replication.problems(),
                        parts.background.problems(),
                        parts.rejoin.problems(),
                        parts.archive.problems(),
                        parts.configuration.problems(),
                        parts.scripts.problems(settings.get()))
                .flatMap(List::stream)
                .toList();
    }

    /// Returns the results of the periodic checks of the running server, for
    /// `HostProgram.observations`.
    ///
    /// For internal use by the HA engine.
    ///
    /// @hidden
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public MemberObservations observations() {
        return parts.probes.observations();
    }

    /// Sets the source of the last segment that the leader has archived, with which a standby
    /// checks that it can use the archive. Call this before the engine starts.
    ///
    /// For internal use by the HA engine.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public void useLastArchivedWal(Supplier<Optional<String>> segment) {
        parts.probes.useLastArchivedWal(segment);
    }

    /// Whether the data has never been managed by Patroni or Tamada. Both leave a base
    /// configuration file and a copy of the dynamic configuration.
    @Override
    public boolean wasNeverManaged() {
        return parts.instance.data().hasData() && !parts.instance.files().areManaged();
    }

    /// Whether the server rejected the superuser's name or password in the last [#look].
    ///
    /// For internal use by the HA engine.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public boolean wasPasswordRejected() {
        return parts.probes.wasPasswordRejected();
    }

    @Override
    public void expectTimelines(Set<Timeline> timelines) {
        parts.target.expect(timelines);
    }

    @Override
    public void expectStatus(ClusterStatus status) {
        parts.rejoin.expect(status);
    }

    @Override
    public void expectSystemId(@Nullable SystemId cluster) {
        parts.creation.expect(cluster);
    }

    @Override
    public void expectArchiveNeed(ArchiveNeed need) {
        parts.archive.expect(need);
    }

    @Override
    public void storeTimelineOrigin(TimelineOrigin value) {
        parts.origin.store(value);
    }

    @Override
    public OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
        return parts.orders.apply(order, by);
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        parts.probes.taskBegins(task);
        parts.callbacks.taskBegins();
        try {
            parts.configuration.adoptRunningServer();
            if (!(task instanceof PostgresTask.Stop)) {
                // A start as a standby erases the evidence that the server was promoted.
                parts.origin.flush();
            }
            Optional<Finding> foreignSource =
                    parts.sources.checkSameCluster(task, parts.creation.cluster());
            TaskResult result =
                    foreignSource.isEmpty()
                            ? parts.tasks.run(task, progress)
                            : new TaskResult.Failed(foreignSource.get().text(), true);
            parts.replication.taskEnded(task, result);
            return result;
        } catch (InterruptedException e) {
            return new TaskResult.Cancelled();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "Task failed: " + task.title(), e);
            return new TaskResult.Failed(task.title() + " failed: " + Errors.text(e), true);
        } finally {
            parts.callbacks.taskEnds();
            parts.probes.taskEnds();
        }
    }

    @Override
    public void caughtUp() {
        parts.store.markCaughtUp(flushes);
    }

    @Override
    public boolean isInService(Upstream source, Deadline by) throws InterruptedException {
        return parts.lastUpstream.isInService(source, by);
    }

    @Override
    public @Nullable Lsn endOfWal(Deadline by) throws InterruptedException {
        return parts.rejoin.endOfWal(by);
    }

    @Override
    public OrderResult checkSlotCopy(Upstream leader, Set<String> names, Deadline by)
            throws InterruptedException {
        return parts.replication.checkSlotCopy(leader, names);
    }

    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException {
        return parts.rejoin.divergenceFrom(source, by);
    }

    @Override
    public boolean fence(Deadline by) {
        return parts.fencing.fence(by);
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        return parts.changes.listen(wakeUp);
    }

    /// For internal use by the HA engine.
    ///
    /// @hidden
    @Override
    @SuppressWarnings({"exports", "InvalidBlockTag"}) // Error Prone does not know `@hidden`.
    public Subscription onAction(Consumer<ServerAction> journal) {
        return parts.actions.reportTo(journal);
    }

    @Override
    public void close() {
        fileMaintenance.interrupt();
        parts.close();
    }
}
