package io.tamada.node;

import io.tamada.citus.Citus;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.HaAgent;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.node.doctor.Doctor;
import io.tamada.node.doctor.TransitionalSettings;
import io.tamada.node.internal.LiveSettings;
import io.tamada.node.internal.NodeChecks;
import io.tamada.node.internal.NodeHost;
import io.tamada.node.internal.PeerClients;
import io.tamada.node.internal.UpgradedPrograms;
import io.tamada.node.log.Redactor;
import io.tamada.node.pooler.Poolers;
import io.tamada.node.rehearsal.Rehearsals;
import io.tamada.node.upgrade.UpgradablePostgres;
import io.tamada.operations.protocol.MemberCheck;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.operations.protocol.UpgradeFacts;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.upgrade.CloneSpace;
import io.tamada.rest.ConfigService;
import io.tamada.rest.HostProgram;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.RestServer;
import io.tamada.rest.RestSettings;
import io.tamada.rest.RestTransition;
import io.tamada.rest.internal.ReloadOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A started member. Handles reload and shutdown, and closes the components after termination.
final class RunningNode implements HostProgram {

    private static final System.Logger LOG = System.getLogger(RunningNode.class.getName());

    /// The agent prints the records of this logger with the level CRITICAL.
    private static final System.Logger CRITICAL = System.getLogger("io.tamada.ha.critical");

    /// The exit code of a shutdown that has left WAL unarchived.
    private static final int EXIT_WAL_UNARCHIVED = 6;

    private static final Duration RELOAD_WAIT = Duration.ofSeconds(1);

    /// The alarms which show that a part of PostgreSQL's configuration is not in effect, or that a
    /// restart would fail.
    private static final List<AlarmCode> NOT_IN_EFFECT =
            List.of(
                    ServerAlarms.SETTING_REJECTED,
                    ServerAlarms.CONFIGURATION_REJECTED,
                    ServerAlarms.CONFIGURATION_NOT_INSTALLED,
                    ServerAlarms.RESTART_WOULD_FAIL);

    private final ConfigurationReader reader;
    private final LiveSettings live;
    private final HaAgent agent;
    private final UpgradablePostgres postgres;
    private final SwappablePeers peers;
    private final Rehearsals rehearsals;
    private final NodeHost host;
    private final ConfigRequests configs;
    private final NodeWiring.ReloadHook reloadHook;
    private final ReloadAlarm reloadAlarm;
    private final @Nullable Citus citus;
    private final @Nullable Poolers poolers;
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();

    /// The reload that has been requested and has not read the files yet.
    private final AtomicReference<@Nullable CompletableFuture<ReloadOutcome>> nextReload =
            new AtomicReference<>();

    private final AtomicBoolean stopping = new AtomicBoolean();
    private volatile @Nullable RestServer rest;

    /// The manager of the server at the start of a graceful shutdown. It archives the remaining WAL
    /// afterwards.
    private volatile @Nullable PostgresManager managerAtShutdown;

    /// Combines the components of a member.
    ///
    /// @param citus null if this is not a Citus cluster
    RunningNode(
            ConfigurationReader reader,
            LiveSettings live,
            HaAgent agent,
            UpgradablePostgres postgres,
            SwappablePeers peers,
            NodeHost host,
            ConfigRequests configs,
            NodeWiring.ReloadHook reloadHook,
            ReloadAlarm reloadAlarm,
            Rehearsals rehearsals,
            @Nullable Citus citus,
            @Nullable Poolers poolers) {
        this.poolers = poolers;
        this.reader = reader;
        this.live = live;
        this.agent = agent;
        this.postgres = postgres;
        this.peers = peers;
        this.host = host;
        this.configs = configs;
        this.reloadHook = reloadHook;
        this.reloadAlarm = reloadAlarm;
        this.citus = citus;
        this.rehearsals = rehearsals;
    }

    HaAgent agent() {
        return agent;
    }

    CompletableFuture<Integer> ended() {
        return ended;
    }

    /// Starts the REST API.
    ///
    /// @throws IOException if the address cannot be bound
    RestServer serve(RestSettings settings) throws IOException {
        RestServer server = RestServer.start(settings, transition(live.local()), agent, this);
        rest = server;
        return server;
    }

    private static RestTransition transition(LocalConfiguration local) {
        return RestTransition.of(local.document().section("restapi"));
    }

    /// Starts the agent.
    ///
    /// @param duplicate completes when another agent has this member's name
    /// @param parts closed after the agent has terminated
    void start(CompletableFuture<Boolean> duplicate, List<AutoCloseable> parts) {
        var _ = duplicate.thenRun(this::refuseDuplicate);
        rehearsals.start();
        agent.start();
        Thread closer =
                PlatformThreads.factory("node")
                        .newThread(() -> end(agent.ended().toCompletableFuture().join(), parts));
        // A running node keeps the JVM alive.
        closer.setDaemon(false);
        closer.start();
        host.ready();
    }

    private void refuseDuplicate() {
        CRITICAL.log(
                System.Logger.Level.ERROR,
                "Can't start; there is already a node named '" + live.local().name() + "' running");
        LOG.log(
                System.Logger.Level.ERROR,
                "Change the name of this member, or stop the other node");
        agent.close();
    }

    /// Closes the components and sets the exit code. It is synchronized, so that a concurrent
    /// reload cannot reopen a component.
    private synchronized void end(int code, List<AutoCloseable> parts) {
        rehearsals.close();
        closeAll(parts);
        ended.complete(code == 0 && !archiveRemainingWal() ? EXIT_WAL_UNARCHIVED : code);
    }

    private boolean archiveRemainingWal() {
        try {
            PostgresManager manager = managerAtShutdown;
            String problem = manager == null ? null : manager.finishArchiving();
            if (problem != null) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "The WAL archive is incomplete until this member is started again: "
                                + problem);
            }
            return problem == null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "Could not archive the remaining WAL", e);
            return false;
        }
    }

    static void closeAll(List<AutoCloseable> parts) {
        for (AutoCloseable part : parts.reversed()) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.log(System.Logger.Level.WARNING, "Failed to close a component of the node", e);
            }
        }
    }

    /// Starts a graceful shutdown.
    void stop() {
        if (!ended.isDone() && stopping.compareAndSet(false, true)) {
            managerAtShutdown = configs.server().manager();
            host.stopping();
            agent.stop();
        }
    }

    /// Terminates the agent, after any shutdown in progress, and waits until all components are
    /// closed.
    void close() {
        if (!ended.isDone()) {
            agent.close();
            int _ = ended.join();
        }
    }

    /// Reloads in the background and waits briefly, so that the next status request shows the
    /// result.
    @Override
    public void reload() {
        var _ = reloadInBackground(RELOAD_WAIT.multipliedBy(2));
    }

    @Override
    public ReloadOutcome reload(Duration atMost) {
        Deadline by = Deadline.after(agent.time(), atMost);
        ReloadOutcome outcome = reloadInBackground(atMost);
        if (!(outcome instanceof ReloadOutcome.Applied)) {
            return outcome;
        }
        if (!configs.awaitReload(by)) {
            return new ReloadOutcome.Unknown();
        }
        String rejected =
                agent.status().alarms().stream()
                        .filter(alarm -> NOT_IN_EFFECT.stream().anyMatch(alarm::is))
                        .map(Alarm::text)
                        .collect(Collectors.joining("; "));
        return rejected.isEmpty() ? outcome : new ReloadOutcome.Incomplete(rejected);
    }

    /// Runs a reload on a separate thread and waits for its outcome. The reload may replace the
    /// REST listener that received the request, which interrupts the waiting thread.
    private ReloadOutcome reloadInBackground(Duration atMost) {
        CompletableFuture<ReloadOutcome> own = new CompletableFuture<>();
        CompletableFuture<ReloadOutcome> queued = nextReload.compareAndExchange(null, own);
        if (queued == null) {
            PlatformThreads.start("reload", () -> own.complete(reloadQueued()));
        }
        try {
            return Objects.requireNonNullElse(queued, own)
                    .get(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new ReloadOutcome.Unknown();
        } catch (TimeoutException | ExecutionException _) {
            return new ReloadOutcome.Unknown();
        }
    }

    private synchronized ReloadOutcome reloadQueued() {
        nextReload.set(null);
        try {
            return new ReloadOutcome.Applied(reloadNow());
        } catch (NodeException e) {
            return new ReloadOutcome.Refused(
                    new Redactor(live.local().secrets()).redacted(Errors.text(e)));
        }
    }

    /// Reads and applies the configuration on the calling thread.
    ///
    /// @return the changes that need a restart of the agent
    synchronized List<String> reloadNow() throws NodeException {
        if (ended.isDone()) {
            throw new NodeException("cannot reload: the node has terminated");
        }
        host.reloading();
        boolean refused = true;
        try {
            List<String> needRestart = apply(read());
            refused = false;
            return needRestart;
        } catch (IOException | RuntimeException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "The configuration was not reloaded: " + Errors.text(e),
                    e instanceof IOException ? null : e);
            throw new NodeException(Errors.text(e), e);
        } finally {
            reloadAlarm.set(refused);
            boolean _ = configs.awaitReload(Deadline.after(agent.time(), RELOAD_WAIT));
            host.ready();
        }
    }

    private LocalConfiguration read() throws NodeException {
        LocalConfiguration next = reader.read();
        for (Diagnostic finding : next.findings()) {
            LOG.log(
                    finding.severity() == Diagnostic.Severity.REFUSED
                            ? System.Logger.Level.ERROR
                            : System.Logger.Level.WARNING,
                    finding.toString());
        }
        if (next.isRefused()) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "The configuration was not reloaded; the previous configuration stays in effect");
            NodeChecks.refuseOn(next.findings());
        }
        Doctor.notices(next)
                .forEach(notice -> LOG.log(System.Logger.Level.WARNING, notice.toString()));
        return next;
    }

    /// Applies the whole configuration, or none of it if any part is rejected.
    ///
    /// @return the changes that need a restart of the agent
    private List<String> apply(LocalConfiguration read) throws IOException {
        LocalConfiguration before = live.given();
        List<String> needRestart = new ArrayList<>();
        LocalConfiguration next = read.reloadedOver(before, needRestart);
        if (!needRestart.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "These changes take effect only after a restart of the agent: {0}",
                    String.join(", ", needRestart));
        } else if (next.document().sameText(before.document())) {
            LOG.log(System.Logger.Level.INFO, "No local configuration items changed.");
        }
        RestSettings restSettings = RestSettings.of(next.document().section("restapi"));
        PostgresSettings postgresSettings = live.postgres(next, agent.status().settings());
        HttpPeerClient nextPeers = PeerClients.open(next);
        reloadHook.apply(next);
        try {
            RestServer serving = rest;
            if (serving != null) {
                serving.reload(restSettings, transition(next));
            }
        } catch (IOException | RuntimeException e) {
            reloadHook.apply(before);
            throw e;
        }
        TagConflicts.of(next.tags())
                .forEach(conflict -> LOG.log(System.Logger.Level.WARNING, conflict));
        live.use(next);
        peers.use(nextPeers);
        rehearsals.reloaded();
        agent.reload(live.member(postgresSettings, restSettings));

        return needRestart;
    }

    @Override
    public void groupEvent(Map<String, @Nullable Object> event) throws InterruptedException {
        if (citus != null) {
            citus.handleEvent(event);
        }
    }

    @Override
    public Optional<ClusterView> group(int number) throws InterruptedException {
        return citus == null ? Optional.empty() : citus.group(number);
    }

    @Override
    public boolean pausePoolers(String leader, Duration expected) throws InterruptedException {
        return poolers == null || poolers.pause(leader, expected);
    }

    @Override
    public boolean wantsPoolersPaused() {
        return poolers != null && poolers.wantsPause();
    }

    @Override
    public void resumePoolers() throws InterruptedException {
        if (poolers != null) {
            poolers.resume();
        }
    }

    @Override
    public Optional<ConfigService> configService() {
        return Optional.of(configs);
    }

    @Override
    public MemberObservations observations() {
        PostgresManager manager = configs.server().manager();
        MemberObservations server =
                manager == null ? MemberObservations.NONE : manager.observations();
        List<String> transitional = TransitionalSettings.of(live.local());
        MemberObservations.Builder all = server.toBuilder();
        rehearsals.addTo(all);
        all.transitionalSettings = transitional.isEmpty() ? null : String.join(", ", transitional);
        all.upgradeCheck = postgres.checking();
        all.dcsVoter = live.local().dcsListenSetting().isPresent();
        return all.build();
    }

    @Override
    public @Nullable MemberCheck checkUpgrade(String binDir) throws InterruptedException {
        return citus == null ? postgres.check(Path.of(binDir).normalize(), agent.status()) : null;
    }

    @Override
    public UpgradeFacts upgradeFacts() throws InterruptedException {
        String binDir = UpgradedPrograms.replacementBinDir(live.given());
        CloneSpace space = postgres.space();
        return UpgradeFacts.of(
                postgres.offer(agent.status()), binDir, space.cloneBytes(), space.freeBytes());
    }

    @Override
    public int logQueueSize() {
        return host.logQueueSize();
    }

    @Override
    public long logRecordsLost() {
        return host.logRecordsLost();
    }

    RestServer rest() {
        return Objects.requireNonNull(rest);
    }
}
