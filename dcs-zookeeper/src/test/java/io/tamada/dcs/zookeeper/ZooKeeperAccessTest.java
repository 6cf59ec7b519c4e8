package io.tamada.dcs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Connections;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.ZooKeeperServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ACLs, authentication and TLS, on real servers.
@Tag("integration")
class ZooKeeperAccessTest {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "access", null);
    private static final String JAAS = "java.security.auth.login.config";
    private static final String CLIENT = "zookeeper.sasl.clientconfig";
    private static final String DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule";

    @TempDir @Nullable Path folder;

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.add(resource);
        return resource;
    }

    private Path folder(String name) {
        return Objects.requireNonNull(folder).resolve(name);
    }

    private ZooKeeperStore store(Map<String, @Nullable Object> section) {
        return closing(Stores.open(ConfigDocument.of(section), PATHS));
    }

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(20)));
    }

    private static Deadline shortly() {
        return Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(2)));
    }

    private static void works(ZooKeeperStore store) throws Exception {
        assertThat(store.put("config", "{}", Precondition.whatever(), null, soon()))
                .isInstanceOf(WriteResult.Applied.class);
        assertThat(store.openSession(Duration.ofSeconds(20), soon()))
                .asString()
                .startsWith("Granted");
        assertThat(store.range(soon())).isInstanceOf(Range.Seen.class);
    }

    /// On a busy machine the first answer may take longer than the time of one call.
    private static void awaitNotAuthorised(ZooKeeperStore store) {
        Eventually.await(
                "it is said what is wrong",
                () -> {
                    assertThat(problem(store))
                            .contains("permission denied")
                            .doesNotContain("wrong");
                    return true;
                });
    }

    private static String problem(ZooKeeperStore store) throws Exception {
        Range range = store.range(shortly());
        assertThat(range).isInstanceOf(Range.Unknown.class);
        return ((Range.Unknown) range).problem();
    }

    @Test
    void acls_reject_a_wrong_or_missing_password() throws Exception {
        ZooKeeperServer server =
                closing(ZooKeeperServer.single(folder("server"))).start().serving();
        Map<String, @Nullable Object> section = Stores.section(server.port()).root();
        works(store(withPassword(section, "right")));
        for (Map<String, @Nullable Object> other :
                List.of(section, withPassword(section, "wrong"))) {
            assertThat(Connections.list(new ZooKeeperProvider(), other))
                    .isInstanceOf(DcsConnection.Listing.Denied.class);
            ZooKeeperStore stranger = store(other);
            awaitNotAuthorised(stranger);
            assertThat(stranger.problems())
                    .extracting(Finding::code)
                    .containsExactly(AccessDenial.CODE);
            assertThat(stranger.put("config", "{}", Precondition.absent(), null, soon()))
                    .isInstanceOf(WriteResult.Refused.class);
        }
    }

    @Test
    void a_rejected_login_is_not_an_outage() throws Exception {
        ZooKeeperServer server =
                closing(ZooKeeperServer.single(folder("server"))).start().serving();
        ZooKeeperStore store =
                store(
                        Map.of(
                                "hosts",
                                "127.0.0.1:" + server.port(),
                                "auth_data",
                                Map.of("nonsense", "x")));
        Eventually.await(
                "the login is named", () -> problem(store).contains("rejected the credentials"));
        assertThat(problem(store)).contains("rejected the credentials");
        assertThat(store.problems()).extracting(Finding::code).containsExactly(AccessDenial.CODE);
    }

    @Test
    void a_missing_permission_to_create_parent_nodes_is_reported() throws Exception {
        ZooKeeperServer server =
                closing(ZooKeeperServer.single(folder("server"))).start().serving();
        ZooKeeper administrator =
                closing(new ZooKeeper("127.0.0.1:" + server.port(), 20_000, _ -> {}));
        List<ACL> reading = ZooDefs.Ids.READ_ACL_UNSAFE;
        Eventually.await(
                "the root is closed", () -> administrator.setACL("/", reading, -1) != null);
        ZooKeeperStore store = store(Stores.section(server.port()).root());
        Session session =
                ((SessionResult.Granted) store.openSession(Duration.ofSeconds(20), soon()))
                        .session();
        for (WriteResult result :
                List.of(
                        store.put("config", "{}", Precondition.absent(), null, soon()),
                        store.put("leader", "a", Precondition.absent(), session, soon()))) {
            assertThat(result).isInstanceOf(WriteResult.Refused.class);
            assertThat(result.toString()).contains("permission denied");
        }
    }

    @Test
    void a_leader_key_that_may_not_be_read_is_not_reported_as_lost() throws Exception {
        ZooKeeperServer server =
                closing(ZooKeeperServer.single(folder("server"))).start().serving();
        ZooKeeperStore store = store(Stores.section(server.port()).root());
        Session session =
                ((SessionResult.Granted) store.openSession(Duration.ofSeconds(20), soon()))
                        .session();
        assertThat(store.put("leader", "a", Precondition.absent(), session, soon()))
                .isInstanceOf(WriteResult.Applied.class);
        ZooKeeper administrator =
                closing(new ZooKeeper("127.0.0.1:" + server.port(), 20_000, _ -> {}));
        String key = "/service/access/leader";
        // The library asks whether the list contains null, which List.of does not allow.
        List<ACL> unreadable = new ArrayList<>();
        unreadable.add(new ACL(ZooDefs.Perms.ADMIN, ZooDefs.Ids.ANYONE_ID_UNSAFE));
        Eventually.await(
                "the key is closed", () -> administrator.setACL(key, unreadable, -1) != null);

        assertThat(store.renewSession(session, "leader", soon()))
                .isInstanceOfSatisfying(
                        SessionResult.Unknown.class,
                        unknown -> assertThat(unknown.problem()).contains("permission denied"));

        administrator.setACL(key, ZooDefs.Ids.OPEN_ACL_UNSAFE, -1);
        assertThat(store.renewSession(session, "leader", soon()))
                .isInstanceOf(SessionResult.Granted.class);
    }

    @Test
    @Tag("full")
    void keys_lie_below_the_chroot_where_the_client_library_finds_them() throws Exception {
        ZooKeeperServer server =
                closing(ZooKeeperServer.single(folder("server"))).start().serving();
        String hosts = "127.0.0.1:" + server.port() + "/tenants/one";
        ZooKeeperStore store = store(Map.of("hosts", hosts));
        Set<Hint> heard = ConcurrentHashMap.newKeySet();
        store.watch(heard::add);
        works(store);

        ZooKeeper other = closing(new ZooKeeper(hosts, 20_000, _ -> {}));
        Eventually.await(
                "the change of another client is heard",
                () -> {
                    heard.clear();
                    other.setData("/service/access/config", NodeLayout.bytes("theirs"), -1);
                    return store.range(soon()).toString().contains("theirs")
                            && heard.contains(Hint.CONFIG);
                });
    }

    private static Map<String, @Nullable Object> withPassword(
            Map<String, @Nullable Object> section, String password) throws Exception {
        Map<String, @Nullable Object> changed = new HashMap<>(section);
        changed.put("auth_data", Map.of("digest", "tamada:" + password));
        String hash = DigestAuthenticationProvider.generateDigest("tamada:" + password);
        changed.put("set_acls", Map.of("digest:" + hash, List.of("ALL")));
        return changed;
    }

    @Test
    void sasl_is_used_when_the_jvm_has_a_login_configuration() throws Exception {
        Path logins = folder("jaas.conf");
        Files.writeString(
                logins,
                """
                Server { %1$s required user_tamada="right"; };
                Client { %1$s required username="tamada" password="right"; };
                Wrong { %1$s required username="tamada" password="wrong"; };
                """
                        .formatted(DIGEST));
        ZooKeeperServer server =
                closing(
                                ZooKeeperServer.single(
                                        folder("server"),
                                        // The server's default forbids login by name and password.
                                        List.of(
                                                "-D" + JAAS + "=" + logins,
                                                "-Dzookeeper.fips-mode=false"),
                                        "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\n"))
                        .start()
                        .serving();
        Map<String, @Nullable Object> section = new HashMap<>(Stores.section(server.port()).root());
        section.put("set_acls", Map.of("sasl:tamada", List.of("ALL")));
        System.setProperty(JAAS, logins.toString());
        Configuration.setConfiguration(null);
        try {
            ZooKeeperStore store = store(section);
            works(store);
            Set<Hint> heard = ConcurrentHashMap.newKeySet();
            store.watch(heard::add);
            works(store);
            Eventually.await("a change is heard", () -> heard.contains(Hint.CONFIG));
            System.setProperty(CLIENT, "Wrong");
            assertThat(problem(store(section))).doesNotContain("wrong");
            assertThat(store(section).put("config", "2", Precondition.whatever(), null, shortly()))
                    .isNotInstanceOf(WriteResult.Applied.class);
        } finally {
            System.clearProperty(CLIENT);
            System.clearProperty(JAAS);
            Configuration.setConfiguration(null);
        }
        awaitNotAuthorised(store(Stores.section(server.port()).root()));
    }

    @Test
    void tls_verifies_both_server_and_client_certificates() throws Exception {
        Certificates authority = Certificates.authority(folder("ca"));
        Certificates.Signed client = authority.sign("client", "127.0.0.2");
        int port = FreePorts.next();
        ZooKeeperServer server = secure(authority, authority.sign("server", "127.0.0.1"), port);
        Map<String, @Nullable Object> section = new HashMap<>();
        section.put("hosts", "127.0.0.1:" + port);
        section.put("use_ssl", true);
        section.put("cacert", authority.ca().toString());
        section.put("cert", client.certificate().toString());
        section.put("key", client.key().toString());
        section.put("set_acls", Map.of("CN=client", List.of("ALL")));
        works(store(section));

        Map<String, @Nullable Object> encrypted = new HashMap<>(section);
        encrypted.put("key", authority.encryptedKey("client", "geheim").toString());
        encrypted.put("key_password", "geheim");
        works(store(encrypted));

        encrypted.put("key_password", "incorrect");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> store(encrypted))
                .withMessageContaining("client.encrypted.key: cannot read the private key");

        Map<String, @Nullable Object> nameless = new HashMap<>(section);
        nameless.remove("cert");
        nameless.remove("key");
        assertThat(problem(store(nameless))).isNotEmpty();

        Map<String, @Nullable Object> distrustful = new HashMap<>(section);
        distrustful.put("cacert", Certificates.authority(folder("other")).ca().toString());
        assertThat(problem(store(distrustful))).isNotEmpty();

        awaitNotAuthorised(store(Stores.section(server.port()).root()));
    }

    @Test
    void a_server_by_another_name_is_refused_unless_names_are_not_verified() throws Exception {
        Certificates authority = Certificates.authority(folder("ca"));
        Certificates.Signed client = authority.sign("client", "127.0.0.2");
        int port = FreePorts.next();
        secure(authority, authority.sign("server", "127.0.0.3"), port);
        Map<String, @Nullable Object> section = new HashMap<>();
        section.put("hosts", "127.0.0.1:" + port);
        section.put("use_ssl", true);
        section.put("cacert", authority.ca().toString());
        section.put("cert", client.both().toString());
        awaitProblem(store(section), "No subject alternative names matching");
        section.put("verify", false);
        works(store(section));
        section.put("cacert", Certificates.authority(folder("other")).ca().toString());
        awaitProblem(store(section), "not trusted");
    }

    private static void awaitProblem(ZooKeeperStore store, String text) {
        Eventually.await("the problem is named: " + text, () -> problem(store).contains(text));
    }

    /// A server with a plain port and one for TLS that asks for certificates.
    private ZooKeeperServer secure(Certificates authority, Certificates.Signed own, int port)
            throws Exception {
        return closing(tlsServer(folder("server"), authority.ca(), own, port)).start().serving();
    }

    static ZooKeeperServer tlsServer(Path folder, Path ca, Certificates.Signed own, int port)
            throws IOException {
        return ZooKeeperServer.single(
                folder,
                List.of(),
                """
                secureClientPort=%d
                secureClientPortAddress=127.0.0.1
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider
                ssl.keyStore.location=%s
                ssl.keyStore.type=PEM
                ssl.trustStore.location=%s
                ssl.trustStore.type=PEM
                """
                        .formatted(port, own.both(), ca));
    }
}
