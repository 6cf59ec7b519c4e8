package io.tamada.node;

import io.tamada.citus.Citus;
import io.tamada.citus.CitusSettings;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.launch.DnsCache;
import io.tamada.dcs.Json;
import io.tamada.ha.HaAgent;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.NotifyingPostgresControl;
import io.tamada.ha.port.internal.ServerListener;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.node.doctor.PeriodicChecks;
import io.tamada.node.internal.LiveSettings;
import io.tamada.node.internal.NodeHost;
import io.tamada.node.internal.PeerClients;
import io.tamada.node.log.JournalFile;
import io.tamada.node.log.JournalSettings;
import io.tamada.node.log.Redactor;
import io.tamada.node.pooler.PoolerSettings;
import io.tamada.node.pooler.Poolers;
import io.tamada.node.rehearsal.Rehearsals;
import io.tamada.node.upgrade.LocalServer;
import io.tamada.node.upgrade.UpgradablePostgres;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.DynamicCopy;
import io.tamada.pg.upgrade.LocalUpgrade;
import io.tamada.rest.MemberRelay;
import io.tamada.rest.RestSettings;
import io.tamada.rest.internal.ProductVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Assembles a member from its configuration: PostgreSQL, the peer client, the DCS, the HA engine
/// and the REST API. Steps that can reject the configuration run before steps with side effects.
final class NodeWiring {

    private static final System.Logger LOG = System.getLogger(NodeWiring.class.getName());
    private static final Duration FIRST_PROBE_TIMEOUT = Duration.ofSeconds(3);

    /// Citus copies tables to a new node before it responds.
    private static final Duration CITUS_TIMEOUT = Duration.ofMinutes(10);

    private final ConfigurationReader reader;
    private final DcsProviders providers;
    private final LocalConfiguration local;
    private final NodeHost host;
    private final TimeSource time = new SystemTime();
    private final ReloadAlarm reloadAlarm = new ReloadAlarm();
    private final PeriodicChecks checks = new PeriodicChecks(time);

    /// Null until the agent exists.
    private volatile @Nullable Rehearsals rehearsals;

    /// The components to close when the node terminates, in order of creation.
    private final List<AutoCloseable> components = new ArrayList<>();

    NodeWiring(
            ConfigurationReader reader,
            DcsProviders providers,
            LocalConfiguration local,
            NodeHost host) {
        this.reader = reader;
        this.providers = providers;
        this.local = local;
        this.host = host;
    }

    /// Starts the member. If that fails, nothing is left running.
    RunningNode start(ListenerDispatcher listeners)
            throws NodeException, IOException, InterruptedException {
        List<AutoCloseable> closedByAgent = new ArrayList<>();
        try {
            components.add(listeners);
            return startComponents(listeners, closedByAgent);
        } catch (NodeException | IOException | InterruptedException | RuntimeException e) {
            RunningNode.closeAll(components);
            RunningNode.closeAll(closedByAgent);
            throw e;
        }
    }

    private ConfigDocument initialDynamic(PostgresSettings first) throws InterruptedException {
        ConfigDocument forNewCluster = local.initialDynamicConfig();
        if (first.hasUnfinishedBootstrap()) {
            return forNewCluster;
        }
        ConfigDocument cached = DynamicCopy.read(first.dataDir()).orElse(null);
        if (cached != null) {
            return cached;
        }
        ConfigDocument written = local.document().section("bootstrap", "dcs");
        if (local.citusGroup() != null
                || written.equals(forNewCluster)
                || !first.namesSynchronousStandbys()) {
            return forNewCluster;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "synchronous_mode is not turned on, because it would replace the server's synchronous_standby_names. Turn it on before one of those standbys becomes a member");
        return written;
    }

    /// Creates and starts the components.
    ///
    /// @param closedByAgent collects the components that a started agent closes itself
    private RunningNode startComponents(
            ListenerDispatcher listeners, List<AutoCloseable> closedByAgent)
            throws NodeException, IOException, InterruptedException {
        TagConflicts.of(local.tags())
                .forEach(conflict -> LOG.log(System.Logger.Level.WARNING, conflict));
        LiveSettings live = new LiveSettings(local);
        PostgresSettings first = live.postgres(ClusterSettings.of(local.initialDynamicConfig()));
        ConfigHistoryFile history = register(components, new ConfigHistoryFile(first.dataDir()));
        ConfigDocument dynamic = initialDynamic(first);
        ClusterSettings settings = ClusterSettings.of(dynamic);
        settings.problems().forEach(problem -> LOG.log(System.Logger.Level.WARNING, problem));
        PostgresSettings postgresSettings = live.postgres(settings);
        RestSettings restSettings = RestSettings.of(local.document().section("restapi"));
        // The journal reads its earlier entries while the other components start.
        JournalFile journal = register(components, startJournal(first.dataDir()));

        SwappablePeers peers = register(closedByAgent, new SwappablePeers(PeerClients.open(local)));
        LocalServer server = new LocalServer(() -> newManager(live, live.cluster(settings)));
        closedByAgent.add(server::detach);
        PostgresManager postgres = server.attach();
        LocalUpgrade localUpgrade =
                new LocalUpgrade(
                        local.scope(),
                        local.name(),
                        first.dataDir(),
                        () -> live.section(live.cluster(settings)));
        if (localUpgrade.stage().isSettled()) {
            refuseUnusable(postgres);
        } else if (!localUpgrade.stage().isConsistent()) {
            server.detach();
        }
        CompletableFuture<Boolean> duplicate = new CompletableFuture<>();
        DistributedConfigStore store =
                register(
                        closedByAgent,
                        new DuplicateNameGuard(
                                openDcs(settings, postgresSettings),
                                peers,
                                peers,
                                local.scope(),
                                local.name(),
                                restSettings,
                                postgres.location(),
                                () -> duplicate.complete(true)));
        Citus citus = citus(live, settings, postgres, postgresSettings, peers);
        Fencing fencing = Fencing.start(local, postgresSettings, time);
        Watchdog watchdog = register(closedByAgent, fencing.asWatchdog());
        PoolerSettings pooling = PoolerSettings.of(local.document().section("pgbouncer"));
        Poolers poolers =
                pooling == null
                        ? null
                        : register(
                                components,
                                new Poolers(pooling, () -> psql(live.local()), peers, time));
        if (citus != null) {
            components.add(citus);
        }

        List<ServerListener> serverListeners =
                new ArrayList<>(List.of(server.listener(localUpgrade), live.listener()));
        if (poolers != null) {
            serverListeners.add(poolers.listener());
        }
        if (citus != null) {
            serverListeners.add(citus.listener());
        }
        UpgradablePostgres upgradable =
                new UpgradablePostgres(
                        new NotifyingPostgresControl(server.control(), serverListeners),
                        server,
                        localUpgrade);
        HaAgent agent =
                HaAgent.builder()
                        .scope(local.scope())
                        .member(live.member(postgresSettings, restSettings))
                        .store(store)
                        .postgres(upgradable)
                        .peers(peers)
                        .watchdog(watchdog)
                        .problems(() -> problems(live.local(), poolers))
                        .time(time)
                        .journal(journal)
                        .config(dynamic)
                        .records(postgres.newRecordStorage())
                        .software("tamada " + ProductVersion.OWN)
                        .build();
        ReloadHook reloadHook =
                next -> {
                    fencing.checkReload(next, agent.status());
                    // An embedded DCS needs no check, because it rejects the addresses of another
                    // Raft group itself.
                    if (store.servers().isEmpty()
                            && DcsAddresses.differ(
                                    providers.forSection(next.dcsSection()), live.given(), next)) {
                        DcsAddresses.check(
                                next.dcsSection(),
                                openObserver(next, agent.status().settings(), next.citusGroup()),
                                agent::status,
                                time);
                    }
                    store.reload(next.document().section(next.dcsSection()));
                    host.configure(next);
                    journal.redact(new Redactor(next.secrets()));
                    fencing.reload(next);
                    server.readFilesAgain();
                };
        Rehearsals rehearsed = new Rehearsals(agent, peers, live::section);
        rehearsals = rehearsed;
        RunningNode running =
                new RunningNode(
                        reader,
                        live,
                        agent,
                        upgradable,
                        peers,
                        host,
                        new ConfigRequests(agent, live, server, history, fencing),
                        reloadHook,
                        reloadAlarm,
                        rehearsed,
                        citus,
                        poolers);
        components.add(running.serve(restSettings));
        components.add(agent.listen(listeners));
        DnsCacheWarning names =
                new DnsCacheWarning(
                        DnsCache.duration(), text -> LOG.log(System.Logger.Level.WARNING, text));
        components.add(agent.listen(_ -> names.check(agent.status().settings().timings().ttl())));
        live.follow(agent);
        if (citus != null) {
            citus.join(agent);
        }
        if (poolers != null) {
            poolers.join(agent);
        }
        history.startWriting(agent);

        running.start(duplicate, components);
        PlatformThreads.start("tamada-tidy", upgradable::removeCheckLeftovers);
        return running;
    }

    private PostgresManager newManager(LiveSettings live, ClusterSettings cluster) {
        live.choosePrograms();
        PostgresManager manager =
                new PostgresManager(live.postgres(cluster), time, live::effective);

        manager.expect(cluster);
        manager.useLastArchivedWal(
                () -> Optional.ofNullable(rehearsals).flatMap(Rehearsals::lastArchivedWal));
        live.useAddressOf(manager);
        return manager;
    }

    private static <T extends AutoCloseable> T register(List<AutoCloseable> list, T part) {
        list.add(part);
        return part;
    }

    private static String psql(LocalConfiguration local) {
        Object directory = local.document().at("postgresql", "bin_dir");
        Path own = Path.of(Objects.toString(directory, ""), "psql");
        return directory != null && Files.isExecutable(own)
                ? own.toAbsolutePath().toString()
                : "psql";
    }

    private JournalFile startJournal(Path dataDir) {
        return JournalFile.start(
                JournalSettings.of(local.document(), local.name().value(), dataDir),
                new Redactor(local.secrets()));
    }

    /// Opens the DCS for this member.
    private DistributedConfigStore openDcs(ClusterSettings settings, PostgresSettings postgres) {
        DcsProvider provider = providers.forSection(local.dcsSection());
        DcsProvider.Context context = context(local, settings, local.name(), local.citusGroup());
        if (Files.exists(SideFile.DYNAMIC_COPY.of(postgres.dataDir()))) {
            return provider.reopen(context);
        }
        return postgres.restores() ? provider.openForRestore(context) : provider.open(context);
    }

    private DistributedConfigStore openObserver(
            LocalConfiguration from, ClusterSettings settings, @Nullable Integer group) {
        return providers.forSection(from.dcsSection()).open(context(from, settings, null, group));
    }

    private DcsProvider.Context context(
            LocalConfiguration from,
            ClusterSettings settings,
            @Nullable MemberName member,
            @Nullable Integer group) {
        return new DcsProvider.Context(
                from.document().section(from.dcsSection()),
                from.namespace(),
                from.scope(),
                member,
                group,
                settings.timings(),
                time);
    }

    /// Returns the Citus integration, or null if this is not a Citus cluster.
    private @Nullable Citus citus(
            LiveSettings live,
            ClusterSettings settings,
            PostgresManager postgres,
            PostgresSettings postgresSettings,
            MemberRelay relay) {
        Integer group = local.citusGroup();
        return group == null
                ? null
                : new Citus(
                        new CitusSettings(group, local.citusDatabases()),
                        other -> openObserver(live.local(), settings, other),
                        database -> postgres.connect(database, CITUS_TIMEOUT),
                        postgresSettings.superuserLogin(),
                        (to, event, by) ->
                                problem(
                                        relay.toOtherGroup()
                                                .forward(
                                                        to,
                                                        "POST",
                                                        "/citus",
                                                        Json.compact(event),
                                                        by)),
                        time);
    }

    private static @Nullable String problem(MemberRelay.Reply reply) {
        return switch (reply) {
            case MemberRelay.Reply.Answered(int status, _, String text) ->
                    status == 200 ? null : status + " " + text;
            case MemberRelay.Reply.NoMemberResponse(String problem) -> problem;
        };
    }

    /// Fails if the data directory or the running server is unusable. Runs before any change.
    private void refuseUnusable(PostgresManager postgres)
            throws NodeException, InterruptedException {
        String obstacle = postgres.problem();
        if (obstacle != null) {
            throw new NodeException(obstacle);
        }
        LocalPostgres seen = postgres.look(Deadline.after(time, FIRST_PROBE_TIMEOUT));
        // Refuse only a server that no agent has managed yet. A managed server needs its agent, and
        // a reload can still supply the right password.
        if (postgres.wasNeverManaged()
                && seen instanceof LocalPostgres.Unresponsive unresponsive
                && postgres.wasPasswordRejected()) {
            throw new NodeException(
                    "postgresql.authentication.superuser: the running PostgreSQL rejected this user name and password ("
                            + unresponsive.problem()
                            + "); correct them in the configuration, or change the user's password in PostgreSQL");
        }
        // Stop the backends of a dead postmaster now, because opening the DCS can take a long time.
        boolean _ = postgres.fenceOrphans();
    }

    /// Receives a reloaded configuration before the other components do.
    interface ReloadHook {
        void apply(LocalConfiguration local) throws IOException;
    }

    private List<Finding> problems(LocalConfiguration local, @Nullable Poolers poolers) {
        List<Finding> all = new ArrayList<>(SamplePasswords.problems(local));
        all.addAll(reloadAlarm.problems());
        all.addAll(checks.findings(local));
        Rehearsals rehearsed = rehearsals;
        if (rehearsed != null) {
            all.addAll(rehearsed.findings());
        }
        if (poolers != null) {
            all.addAll(poolers.problems());
        }
        return all;
    }
}
