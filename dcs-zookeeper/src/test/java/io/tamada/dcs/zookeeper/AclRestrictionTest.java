package io.tamada.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// `auth_data` keeps other clients from writing, and never locks out a member.
@Tag("integration")
class AclRestrictionTest {
    private static final List<String> NODES =
            List.of("", "/config", "/leader", "/members", "/members/a");

    private static ZooKeeperServer server;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private KeyPaths paths;
    private ZooKeeper stranger;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        server = ZooKeeperServer.single(folder).start().serving();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @BeforeEach
    void connect(TestInfo test) throws Exception {
        paths = KeyPaths.of("/service", test.getTestMethod().orElseThrow().getName(), null);
        stranger = client();
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    @Test
    void a_new_cluster_is_restricted_but_not_its_namespace() throws Exception {
        ZooKeeperStore first = lead(store("right", false));
        assertClosed();
        assertThat(stranger.getData(paths.absolute("config"), false, null)).isNotEmpty();
        assertThat(write(store("right", true), "config").isApplied()).isTrue();
        assertThat(first.range(soon())).isInstanceOf(Range.Seen.class);
        assertThat(first.problems()).isEmpty();

        paths = KeyPaths.of("/service", "neighbour", null);
        lead(store("other", false));
        assertClosed();
    }

    @Test
    void a_wrong_login_is_reported_before_any_write() throws Exception {
        lead(store("right", false));
        ZooKeeperStore wrong = store("wrong", true);
        assertThat(wrong.range(soon())).isInstanceOf(Range.Seen.class);
        assertThat(wrong.problems()).extracting(Finding::code).containsExactly(AccessDenial.CODE);
        assertThat(write(wrong, "config")).isInstanceOf(WriteResult.Refused.class);
    }

    @Test
    void an_existing_cluster_is_restricted_when_all_members_have_the_same_login() throws Exception {
        ZooKeeperStore first = lead(store("right", true));
        String second = paths.absolute("members/b");
        stranger.create(second, new byte[0], Acls.OPEN, CreateMode.EPHEMERAL);
        assertThat(write(first, "sync").isApplied()).isTrue();
        assertStaysOpen(first);

        stranger.delete(second, -1);
        String status = paths.absolute("status");
        stranger.create(
                status,
                NodeLayout.bytes("{\"retain_slots\": [\"a\", \"b\"]}"),
                Acls.OPEN,
                CreateMode.PERSISTENT);
        assertStaysOpen(first);

        ZooKeeperStore different = store("other", true);
        own(different, "members/b");
        assertStaysOpen(first);
        assertStaysOpen(different);

        ZooKeeperStore same = store("right", true);
        own(same, "members/b");
        assertThat(closes(first)).isTrue();
        assertClosed();
        assertThatThrownBy(() -> stranger.setData(status, new byte[0], -1))
                .isInstanceOf(NoAuthException.class);
        assertThat(write(same, "sync").isApplied()).isTrue();
        own(same, "leader");
    }

    @Test
    void the_node_of_a_patroni_member_is_restricted_and_stays_writable_for_it() throws Exception {
        ZooKeeperStore first = lead(store("right", false));
        ZooKeeper patroni = client();
        patroni.addAuthInfo("digest", NodeLayout.bytes("tamada:right"));
        String sync =
                patroni.create(
                        paths.absolute("sync"), new byte[0], Acls.OPEN, CreateMode.PERSISTENT);

        assertThat(first.protection.check(soon())).isTrue();
        assertThatThrownBy(() -> stranger.setData(sync, new byte[0], -1))
                .isInstanceOf(NoAuthException.class);
        assertThat(patroni.setData(sync, new byte[0], -1).getVersion()).isEqualTo(1);
    }

    @Test
    void configured_acls_reach_existing_nodes() throws Exception {
        assertThat(write(store(Map.of(), true), "config").isApplied()).isTrue();
        String id = "digest:" + DigestAuthenticationProvider.generateDigest("tamada:right");
        ZooKeeperStore first =
                lead(
                        store(
                                Map.of(
                                        "auth_data",
                                        Map.of("digest", "tamada:right"),
                                        "set_acls",
                                        Map.of(id, List.of("ALL"))),
                                true));
        assertThat(closes(first)).isTrue();
        assertClosed();
    }

    private void assertClosed() {
        for (String node : NODES) {
            assertThatThrownBy(() -> stranger.setData(paths.base() + node, new byte[0], -1), node)
                    .isInstanceOf(NoAuthException.class);
        }
    }

    private void assertStaysOpen(ZooKeeperStore member) throws Exception {
        assertThat(closes(member)).isFalse();
        for (String node : List.of("", "/config", "/sync", "/members")) {
            assertThat(stranger.setData(paths.base() + node, new byte[0], -1)).isNotNull();
        }
    }

    private static boolean closes(ZooKeeperStore member) throws Exception {
        for (int i = 1; i < AclRestriction.AGREEMENTS; i++) {
            assertThat(member.protection.check(soon())).isFalse();
        }
        return member.protection.check(soon());
    }

    private static ZooKeeperStore lead(ZooKeeperStore store) throws Exception {
        own(store, "members/a");
        own(store, "leader");
        assertThat(write(store, "config").isApplied()).isTrue();
        return store;
    }

    private static void own(ZooKeeperStore store, String key) throws Exception {
        Session session =
                ((SessionResult.Granted) store.openSession(Duration.ofSeconds(40), soon()))
                        .session();
        assertThat(store.put(key, "a", Precondition.whatever(), session, soon()))
                .isInstanceOf(WriteResult.Applied.class);
    }

    private static WriteResult write(ZooKeeperStore store, String key) throws Exception {
        return store.put(key, "{}", Precondition.whatever(), null, soon());
    }

    private ZooKeeperStore store(String password, boolean mayBeInUse) {
        return store(Map.of("auth_data", Map.of("digest", "tamada:" + password)), mayBeInUse);
    }

    private ZooKeeperStore store(Map<String, Object> more, boolean mayBeInUse) {
        ConfigDocument section = Stores.section(server.port()).patched(ConfigDocument.of(more));
        ZooKeeperStore store =
                ZooKeeperProvider.store(
                        "zookeeper",
                        section,
                        paths,
                        mayBeInUse,
                        Duration.ofSeconds(20),
                        Stores.TIME);
        opened.add(store);
        return store;
    }

    private ZooKeeper client() throws IOException {
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + server.port(), 40_000, _ -> {});
        opened.add(client);
        Eventually.await("the connection", () -> client.getState().isConnected());
        return client;
    }

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(20)));
    }
}
