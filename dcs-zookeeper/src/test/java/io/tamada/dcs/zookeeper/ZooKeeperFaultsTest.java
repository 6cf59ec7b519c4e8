package io.tamada.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.DcsFaultsContract;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.TcpProxy;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.apache.zookeeper.Op;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Network and server failures with ZooKeeper.
@Tag("integration")
class ZooKeeperFaultsTest extends DcsFaultsContract {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "faults", null);

    @Override
    protected ZooKeeperServer single(Path own) throws Exception {
        return ZooKeeperServer.single(own);
    }

    @Override
    protected List<ZooKeeperServer> three(Path own) throws Exception {
        return ZooKeeperServer.ensemble(own, 3);
    }

    @Override
    protected DistributedConfigStore open(MemberName member, Duration ttl, List<Integer> ports) {
        return new KeyValueDcs(
                Stores.open(Stores.section(ports.toArray(Integer[]::new)), PATHS), member, ttl);
    }

    @Test
    void a_write_whose_connection_is_replaced_is_not_reported_as_refused() throws Exception {
        ZooKeeperServer server = closing(single(folder()));
        server.start().serving();
        TcpProxy proxy = closing(new TcpProxy(server.port()));
        ZooKeeperStore store = closing(Stores.open(Stores.section(proxy.port()), PATHS));
        assertThat(store.range(within(Duration.ofSeconds(10))))
                .isInstanceOf(KeyValueStore.Range.Seen.class);
        proxy.halfOpen();
        FutureTask<WriteResult> write =
                new FutureTask<>(() ->
                        store.put(
                                "config",
                                "{}",
                                Precondition.absent(),
                                null,
                                within(Duration.ofSeconds(30))));
        Thread writer = Thread.ofPlatform().start(write);
        Eventually.await(
                "it waits for an answer", () -> writer.getState() == Thread.State.TIMED_WAITING);
        store.connection.reconnect();
        assertThat(write.get()).isInstanceOf(WriteResult.Unknown.class);
    }

    @Test
    void a_session_outlives_a_connection_that_was_closed_here() throws Exception {
        ZooKeeperServer server = closing(single(folder()));
        server.start().serving();
        TcpProxy proxy = closing(new TcpProxy(server.port()));
        ZooKeeperSettings settings =
                ZooKeeperSettings.of("zookeeper", Stores.section(proxy.port()));
        ZooKeeperConnector dialer = new ZooKeeperConnector(settings::servers, settings);
        Deadline by = within(Duration.ofSeconds(30));
        SessionConnection line =
                ((ConnectResult.Connected) dialer.connect(0, new byte[0], 20_000, by)).connection();
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
        closing(timer::shutdownNow);
        LeaseSession session = new LeaseSession(dialer, TIME, timer, line, TIME.nanos());
        closing(session::end);
        proxy.halfOpen();
        FutureTask<LeaseSession.Outcome> read =
                new FutureTask<>(() -> session.read("/", List.of(Op.getData("/")), by));
        Thread reader = Thread.ofPlatform().start(read);
        Eventually.await(
                "it waits for an answer", () -> reader.getState() == Thread.State.TIMED_WAITING);
        line.drop();
        assertThat(read.get()).isInstanceOf(LeaseSession.Outcome.Done.class);
    }

    @Test
    void a_change_is_reported_once_after_any_number_of_reconnects() throws Exception {
        ZooKeeperServer server = closing(single(folder()));
        server.start().serving();
        TcpProxy proxy = closing(new TcpProxy(server.port()));
        ZooKeeperStore store = closing(Stores.open(Stores.section(proxy.port()), PATHS));
        configure(store, "config");
        Queue<Hint> heard = new ConcurrentLinkedQueue<>();
        store.watch(heard::add);
        Eventually.await("the watch is set", () -> heard.contains(Hint.CONNECTION));
        for (int round = 0; round < 3; round++) {
            heard.clear();
            proxy.cut();
            Eventually.await(
                    "the connection was lost and is back",
                    () -> Collections.frequency(heard, Hint.CONNECTION) >= 2);
        }
        heard.clear();
        configure(store, "config");
        configure(store, "sync");
        Eventually.await("the later change is heard", () -> heard.contains(Hint.SYNC));
        assertThat(heard).containsOnlyOnce(Hint.CONFIG);
    }

    @Test
    @Tag("full")
    void the_watch_is_set_again_in_a_new_session() throws Exception {
        ZooKeeperServer server = closing(single(folder()));
        server.start().serving();
        ZooKeeperStore store = closing(Stores.open(Stores.section(server.port()), PATHS));
        Queue<Hint> heard = new ConcurrentLinkedQueue<>();
        store.watch(heard::add);
        Eventually.await("the watch is set", () -> heard.contains(Hint.CONNECTION));
        heard.clear();

        store.connection.reconnect();

        Eventually.await(
                "the connection was given up and the watch is back",
                () -> Collections.frequency(heard, Hint.CONNECTION) >= 2);
        configure(store, "config");
        Eventually.await("the change is heard", () -> heard.contains(Hint.CONFIG));
    }

    private static void configure(ZooKeeperStore store, String key) throws InterruptedException {
        assertThat(
                        store.put(
                                key,
                                "{}",
                                Precondition.whatever(),
                                null,
                                within(Duration.ofSeconds(10))))
                .isInstanceOf(WriteResult.Applied.class);
    }

    @Test
    void a_shorter_ttl_granted_by_another_server_takes_effect() throws Exception {
        int port = FreePorts.next();
        ZooKeeperServer generous = closing(server(port, ""));
        generous.start().serving();
        ZooKeeperStore store = closing(Stores.open(Stores.section(port), PATHS));
        Duration wanted = Duration.ofSeconds(20);
        Session session = granted(store.openSession(wanted, within(wanted)));
        assertThat(session.ttl()).isEqualTo(wanted);
        generous.kill();
        ZooKeeperServer mean = closing(server(port, "maxSessionTimeout=8000\n"));
        mean.start().serving();
        assertThat(granted(store.renewSession(session, null, within(wanted))).ttl())
                .isEqualTo(Duration.ofSeconds(8));
    }

    private ZooKeeperServer server(int port, String more) throws Exception {
        return ZooKeeperServer.configured(
                folder(),
                port,
                List.of(),
                "clientPort=" + port + "\nclientPortAddress=127.0.0.1\n" + more);
    }

    private static Session granted(SessionResult result) {
        assertThat(result).isInstanceOf(SessionResult.Granted.class);
        return ((SessionResult.Granted) result).session();
    }

    /// One for reads, one of the session.
    @Override
    protected int connections() {
        return 2;
    }

    /// How long a session lives is counted from when the server takes the connection over.
    @Override
    protected boolean connectsToRenew() {
        return true;
    }
}
