package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real servers that respond, but not as a healthy voter does.
@Tag("integration")
@Tag("full")
class Etcd3ServersTest {

    private static final String KEY = "leader";

    @TempDir private Path folder;
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    private static Deadline within(int seconds) {
        return Deadline.after(Stores.TIME, Duration.ofSeconds(seconds));
    }

    private Etcd3Store store(Integer... ports) {
        Etcd3Store store =
                Stores.keys(KeyPaths.of("/service", "demo", null), Stores.section(List.of(ports)));
        opened.add(store);
        return store;
    }

    private EtcdServer single(Path program) throws IOException {
        EtcdServer server = EtcdServer.single(folder).using(program);
        opened.add(server);
        return server.start().serving();
    }

    /// Starts three servers, and returns the leader first.
    private List<EtcdServer> three() throws IOException {
        List<EtcdServer> servers = EtcdServer.three(folder);
        opened.addAll(servers);
        servers.forEach(EtcdServer::start);
        for (EtcdServer server : servers) {
            Eventually.await("the server is healthy", () -> server.get("/health").contains("true"));
        }
        return servers.stream().sorted(Comparator.comparing(server -> !server.leads())).toList();
    }

    private Process run(String... command) throws IOException {
        Process process =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("tool.log").toFile())
                        .start();
        opened.add(() -> process.destroyForcibly().waitFor());
        return process;
    }

    private static Session lead(Etcd3Store store, int ttl) throws InterruptedException {
        Session session =
                ((SessionResult.Granted) store.openSession(Duration.ofSeconds(ttl), within(60)))
                        .session();
        assertThat(store.put(KEY, "a", Precondition.absent(), session, within(60)).isApplied())
                .isTrue();
        return session;
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "etcd-3.5"})
    void the_grpc_proxy_renews_a_lease_only_on_request(String release) throws Exception {
        Path etcd = InstalledServers.etcd(release);
        int port = FreePorts.next();
        run(
                etcd.toString(),
                "grpc-proxy",
                "start",
                "--endpoints=127.0.0.1:" + single(etcd).port(),
                "--listen-addr=127.0.0.1:" + port);
        Etcd3Store store = store(port);
        Session session = lead(store, 8);
        for (int i = 0; i < 5; i++) {
            assertThat(store.renewSession(session, KEY, within(600)))
                    .isInstanceOf(SessionResult.Granted.class);
        }
        Eventually.await(
                "the lease expires",
                () -> store.range(within(10)) instanceof Range.Seen(var keys) && keys.isEmpty());
        assertThat(store.renewSession(session, KEY, within(60)))
                .isInstanceOf(SessionResult.Lost.class);
    }

    /// With a short `retry_timeout`, no attempt lasts long enough to close the connection.
    @Test
    void the_watch_moves_to_the_server_that_responds() throws Exception {
        List<EtcdServer> servers = three();
        EtcdServer first = servers.getLast();
        Etcd3Store store = store(first.port(), servers.getFirst().port());
        assertThat(store.range(within(60))).isInstanceOf(Range.Seen.class);
        store.watch(_ -> {});
        awaitWatch(first);

        first.freeze(true);
        Eventually.await(
                "another server responds", () -> store.range(within(1)) instanceof Range.Seen);
        first.freeze(false);

        awaitWatch(servers.getFirst());
    }

    private static void awaitWatch(EtcdServer server) {
        Eventually.await(
                "the server has the watch",
                () -> server.get("/metrics").contains("\netcd_debugging_mvcc_watcher_total 1\n"));
    }

    @Test
    void a_write_passes_over_a_server_without_a_leader() throws Exception {
        List<EtcdServer> servers = three();
        EtcdServer alone = servers.getLast();
        servers.subList(0, 2).forEach(EtcdServer::kill);
        Eventually.await(
                "it has no leader",
                () -> alone.get("/metrics").contains("\netcd_server_has_leader 0\n"));
        Etcd3Store store = store(alone.port(), single(InstalledServers.etcd("etcd")).port());
        assertThat(store.put(KEY, "a", Precondition.absent(), null, within(60)).isApplied())
                .isTrue();
    }

    @Test
    void a_renewal_by_a_stalled_former_leader_is_not_accepted() throws Exception {
        List<EtcdServer> servers = three();
        EtcdServer former = servers.getFirst();
        List<EtcdServer> others = servers.subList(1, 3);
        Etcd3Store store = store(former.port());
        Session session = lead(store, 600);
        stallDisk(former);
        Eventually.await(
                "another server leads",
                () -> {
                    var _ = store.put("config", "{}", Precondition.whatever(), null, within(1));
                    return others.stream().anyMatch(EtcdServer::leads);
                });
        assumeTrue(
                store.keepSession(session, within(10)) instanceof SessionResult.Granted,
                "this release of etcd notices the stall");

        assertThat(store.renewSession(session, null, within(2)))
                .isInstanceOf(SessionResult.Unknown.class);

        // A healthy server confirms the key, which does not prove that it has seen the renewal.
        Etcd3Store both = store(former.port(), others.getFirst().port());
        assertThat(both.renewSession(session, KEY, within(16)))
                .isInstanceOf(SessionResult.Granted.class);
        assertThat(others)
                .anySatisfy(server ->
                        assertThat(server.get("/metrics"))
                                .containsPattern("\netcd_debugging_lease_renewed_total [1-9]"));
    }

    /// Blocks the server's next write to its WAL until the test ends.
    private void stallDisk(EtcdServer server) throws IOException {
        String option = "--listen-client-urls=http://127.0.0.1:" + server.port() + " ";
        long pid =
                ProcessHandle.current()
                        .children()
                        .filter(child -> child.info().commandLine().orElse("").contains(option))
                        .findFirst()
                        .orElseThrow()
                        .pid();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                InstalledServers.program("strace", "bin/strace").toString(),
                                "-f",
                                "--attach=" + pid,
                                "--trace=write",
                                "--inject=write:delay_enter=600s"));
        try (Stream<Path> files = Files.walk(folder)) {
            files.filter(file -> file.toString().endsWith(".wal"))
                    .forEach(file -> command.add("--trace-path=" + file));
        }
        Process strace = run(command.toArray(String[]::new));
        Eventually.await(
                "strace has started",
                () ->
                        !strace.isAlive()
                                || Files.readString(folder.resolve("tool.log"))
                                        .contains("attached"));
        assumeTrue(strace.isAlive(), "this host does not allow strace to attach");
    }

    /// Debian has no etcd 3.6, so a script adds its version and its refusal to an earlier one.
    @Test
    void the_test_kit_starts_a_release_without_the_v2_api() throws Exception {
        Path script =
                Files.writeString(
                        folder.resolve("etcd-3.6"),
                        """
                        #!/bin/sh
                        case "$*" in
                            --version) echo 'etcd Version: 3.6.0' ;;
                            *--enable-v2*) exit 2 ;;
                            *) exec '%s' "$@" ;;
                        esac
                        """
                                .formatted(InstalledServers.etcd("etcd")));
        assertThat(script.toFile().setExecutable(true)).isTrue();
        assertThat(store(single(script).port()).range(within(60))).isInstanceOf(Range.Seen.class);
    }
}
