package io.tamada.tools.chaos;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Workload;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.EtcdStore;
import io.tamada.tools.chaos.cluster.Clients;
import io.tamada.tools.chaos.cluster.Hooks;
import io.tamada.tools.chaos.cluster.Lab;
import io.tamada.tools.chaos.cluster.Logs;
import io.tamada.tools.chaos.cluster.Machine;
import io.tamada.tools.chaos.cluster.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One cluster as in production, with its clients and its backups.
@NullMarked
public final class Arena {

    /// The access rules before any user is revoked.
    public static final List<String> ACCESS =
            List.of(
                    "local all all scram-sha-256",
                    "host all postgres all reject",
                    "hostssl all all all scram-sha-256",
                    "hostssl replication replicator all scram-sha-256");

    private final Lab lab;
    private final Setup setup;
    private final Path folder;
    private final Cluster cluster;
    private final EtcdStore etcd;
    private final Repository repository;
    private final Clients clients;
    private final Optional<Workload> workload;
    private final List<Machine> machines = new ArrayList<>();
    private final Logs logs = new Logs(machines);
    private final List<String> revoked = new CopyOnWriteArrayList<>();
    private final ExecutorService watchers = Executors.newCachedThreadPool();
    private volatile @Nullable Sighting sighting;

    private record Sighting(Machine primary, long nanos) {}

    /// Work that may fail in any way.
    public interface Work {
        void run() throws Exception;
    }

    Arena(Lab lab, Setup setup, Path folder) throws IOException, InterruptedException {
        this.lab = lab;
        this.setup = setup;
        this.folder = folder;
        etcd =
                new EtcdStore(
                        Files.createDirectories(folder.resolve("store")),
                        lab.path("etcd").toString(),
                        lab.host(Lab.SIZE));
        repository = new Repository(lab, folder);
        clients = new Clients(lab.ca());
        // Segments are small and short-lived, so that every round crosses several.
        ClusterBuilder builder =
                lab.builder(folder)
                        .hosts(IntStream.range(0, Lab.SIZE).mapToObj(lab::host).toList())
                        .volume(Machine.VOLUME)
                        .dynamic(setup.yaml())
                        .dynamic("postgresql: {pg_hba: %s}".formatted(ACCESS))
                        .parameters(
                                "archive_mode: 'on'",
                                "archive_command: 'true'",
                                "archive_timeout: 5",
                                "max_wal_size: 64MB",
                                "min_wal_size: 8MB",
                                "wal_keep_size: 16MB")
                        .settings(
                                "bootstrap: {initdb: [data-checksums, {encoding: UTF8}, {locale: C}, {wal-segsize: '1'}]}")
                        .settings(
                                "{postgresql: {pg_hba: null}, lease_guard: %s}"
                                        .formatted(setup.guarded() ? "required" : "off"));
        workload = lab.workload();
        workload.ifPresent(load ->
                builder.parameters(load.parameters())
                        .parameters("archive_timeout: 60", "min_wal_size: 80MB")
                        .settings(
                                "bootstrap: {initdb: [data-checksums, {encoding: UTF8}, {locale: C}]}")
                        // As in the sample.
                        .dynamic("primary_start_timeout: " + (setup.strict() ? 0 : 300)));
        cluster = (setup.etcd() ? builder.dcs(etcd) : builder).build();
        for (Member member : cluster.members()) {
            Machine machine = new Machine(lab, machines.size(), member);
            machines.add(machine);
            machine.format();
            Hooks.configure(member);
            repository.configure(member);
        }
        lab.handOver(folder);
    }

    /// Starts the cluster, turns archiving on, and starts the clients.
    void start() throws IOException, InterruptedException {
        watch(Duration.ofMillis(10), logs::read);
        if (setup.etcd()) {
            etcd.start();
        }
        for (Machine machine : machines) {
            machine.start();
        }
        cluster.awaitHealthy();
        persist(
                "the schema exists",
                () ->
                        primary()
                                .member()
                                .query(Clients.SCHEMA + "CREATE EXTENSION IF NOT EXISTS amcheck"));
        if (workload.isPresent()) {
            persist("the large table exists", () -> workload.get().fill(primary().member()));
        }
        persist("the stanza exists", () -> repository.run(primary().member(), "stanza-create"));
        persist(
                "archiving is configured",
                () ->
                        cluster.configure(
                                Map.of(
                                        "postgresql",
                                        Map.of(
                                                "parameters",
                                                Map.of(
                                                        "archive_command",
                                                        repository.archiveCommand())))));
        for (Member member : cluster.members()) {
            Eventually.await(
                    member + " archives",
                    () -> member.query("SHOW archive_command").equals(repository.archiveCommand()));
        }
        // This also records the class cache of the command.
        cluster.control("", "list");
        clients.start(machines);
        workload.ifPresent(load -> load.start(() -> clients.connectToPrimary(machines)));
    }

    /// Repeats work until it succeeds, because a busy host can cause a failover at any time.
    public static void persist(String goal, Work work) {
        Eventually.await(
                goal,
                () -> {
                    work.run();
                    return true;
                });
    }

    /// Repeats an observation until the cluster is closed.
    public void watch(Duration interval, Work observation) {
        var _ =
                watchers.submit(() -> {
                    while (!watchers.isShutdown()) {
                        try {
                            observation.run();
                        } catch (IOException | SQLException e) {
                            // What is down cannot be observed.
                        }
                        Thread.sleep(interval);
                    }
                    return true;
                });
    }

    public Lab lab() {
        return lab;
    }

    public Setup setup() {
        return setup;
    }

    Path folder() {
        return folder;
    }

    public Cluster cluster() {
        return cluster;
    }

    /// It runs only if the [Setup] says so.
    public EtcdStore etcd() {
        return etcd;
    }

    public Repository repository() {
        return repository;
    }

    public Clients clients() {
        return clients;
    }

    public Logs logs() {
        return logs;
    }

    /// The users whose revocation has been reported as done. Operations add to it.
    public List<String> revoked() {
        return revoked;
    }

    public List<Machine> machines() {
        return List.copyOf(machines);
    }

    public Machine machine(String name) {
        return machines.get(cluster.members().indexOf(cluster.member(name)));
    }

    /// Waits for a primary.
    public Machine primary() {
        Machine found = machine(cluster.awaitPrimary().name());
        sighting = new Sighting(found, System.nanoTime());
        return found;
    }

    /// The server that has become writable since [#primary] last returned, or else that one. Unlike
    /// a request, this never waits for a frozen member.
    public Machine lastPrimary() {
        Sighting last = Objects.requireNonNull(sighting);
        List<Logs.Line> later = logs.since(last.nanos(), Logs.WRITABLE);
        return later.isEmpty() ? last.primary() : later.getLast().machine();
    }

    /// The IDs of the primary's rows.
    public Set<Long> rows() {
        return Eventually.value(
                "the primary returns its rows",
                Cluster.TIMEOUT,
                () -> {
                    try (Connection connection = primary().member().connect("postgres")) {
                        return ChaosWriter.stored(connection);
                    }
                });
    }

    /// Whether the primary runs the version that upgrades lead to.
    public boolean isUpgraded() throws IOException {
        return Files.readString(primary().member().data().resolve("PG_VERSION"))
                .strip()
                .equals(lab.newVersion());
    }

    synchronized void close() throws IOException, InterruptedException {
        if (watchers.isShutdown()) {
            return;
        }
        watchers.shutdownNow();
        for (Machine machine : machines) {
            Machine.Hold _ = machine.kill();
        }
        etcd.stop();
        clients.close();
        workload.ifPresent(Workload::close);
        repository.setReachable(true);
        for (Machine machine : machines) {
            machine.discardDisk();
        }
    }
}
