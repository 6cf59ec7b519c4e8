package io.tamada.rest;

import static io.tamada.rest.Statuses.PG0;
import static io.tamada.rest.Statuses.PG1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.Json;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.OperatorRequest.Outcome;
import io.tamada.ha.OperatorRequest.Reason;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.RestartFilter;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.RawHttp.Answer;
import io.tamada.rest.endpoint.ReadEndpoints;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.StoreNetwork;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestServerTest {

    private static final Duration TTL = Duration.ofSeconds(30);

    private static final String STANDBY =
            "{\"state\": \"running\", \"role\": \"replica\", \"xlog\": {\"received_location\": 7}, \"tags\": {%s}}";

    private final FakeNode node = new FakeNode();
    private final AtomicInteger reloads = new AtomicInteger();
    private final RestServer server;
    private final InetSocketAddress address;

    RestServerTest() throws IOException {
        server = RestServer.start(settings(Map.of()), node, reloads::incrementAndGet);
        address = server.address();
    }

    private static RestSettings settings(Map<String, Object> more) {
        Map<String, Object> section = new HashMap<>(more);
        section.put("listen", "127.0.0.1:0");
        return RestSettings.of(ConfigDocument.of(section));
    }

    @BeforeEach
    void fillStore() throws Exception {
        write(new DcsEntry.Config(ConfigDocument.of(Map.of("loop_wait", 10L))));
        lead(node.store, PG0);
        DistributedConfigStore other =
                node.keys.dcs(PG1, TTL, node.time.jumping(), StoreNetwork.PERFECT);
        write(node.store, member(PG0));
        write(other, member(PG1));
        node.documents.put("pg1/patroni", STANDBY.formatted(""));
        node.look();
    }

    @AfterEach
    void close() {
        server.close();
    }

    private static DcsEntry.Member member(MemberName name) {
        return new DcsEntry.Member(
                MemberStatus.builder(name)
                        .apiUrl("http://127.0.0.1:8008/patroni")
                        .connUrl("postgres://127.0.0.1:5432/postgres")
                        .build());
    }

    private void lead(DistributedConfigStore store, MemberName name) throws InterruptedException {
        LeaseResult result =
                store.acquireLeader(
                        new LeaseRequest(name, TTL, LeaseRequest.Mode.TAKE),
                        Deadline.after(node.time, TTL));
        assertThat(result).isInstanceOf(LeaseResult.Granted.class);
    }

    private void write(DcsEntry entry) throws InterruptedException {
        write(node.store, entry);
    }

    private void write(DistributedConfigStore store, DcsEntry entry) throws InterruptedException {
        assertThat(
                        store.write(entry, Precondition.whatever(), Deadline.after(node.time, TTL))
                                .isApplied())
                .isTrue();
    }

    private ClusterView view() throws InterruptedException {
        ReadResult result = node.store.read(Deadline.after(node.time, TTL));
        assertThat(result).isInstanceOf(ReadResult.Seen.class);
        return ((ReadResult.Seen) result).view();
    }

    private Answer post(String path, String body) throws IOException {
        return RawHttp.send(address, "POST", path, body);
    }

    // Health checks and reads.

    @Test
    void primaryAnswersWithTheStatusDocument() throws IOException {
        Answer answer = RawHttp.get(address, "/primary");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("Content-Type")).isEqualTo("application/json");
        assertThat(answer.header("Tamada-Lsn")).isEqualTo("0/3000060");
        assertThat(answer.body()).startsWith("{\"state\": \"running\", ");
        assertThat(RawHttp.get(address, "/replica").status()).isEqualTo(503);
        assertThat(RawHttp.get(address, "/replica").body()).isEqualTo(answer.body());
    }

    /// The engine's next turn may be seconds away.
    @ParameterizedTest
    @CsvSource({
        "/replica, 200, 0/64",
        "/replica?min_lsn=0/64, 200, 0/64",
        "/replica?min_lsn=0/C8, 200, 0/C8",
        "/replica?min_lsn=0/C9, 503, 0/C8",
        "/replica?fresh, 200, 0/C8",
        "/primary?fresh, 503, 0/C8",
        "/patroni, 200, 0/C8",
        "/patroni?cached=true, 200, 0/64",
    })
    void whoeverReadsHisOwnWritesIsToldOfNow(String path, int status, String position)
            throws IOException {
        node.status = standbyAt(100);
        node.unseen = standbyAt(200);
        Answer answer = RawHttp.get(address, path);
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.header("Tamada-Lsn")).isEqualTo(position);
    }

    @Test
    void aStandbyThatIsTooBusyToProbeReportsNoPosition() throws Exception {
        node.status = standbyAt(100);
        Semaphore waiting = new Semaphore(0);
        CompletableFuture<Void> probed = new CompletableFuture<>();
        node.whileProbing =
                () -> {
                    waiting.release();
                    probed.join();
                };
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < 200; i++) {
                    var _ = clients.submit(() -> RawHttp.get(address, "/patroni"));
                    waiting.acquire();
                }
                Answer busy = RawHttp.get(address, "/patroni");
                assertThat(busy.status()).isEqualTo(200);
                assertThat(busy.body()).contains("replica").doesNotContain("xlog");
            } finally {
                probed.complete(null);
            }
        }
        assertThat(RawHttp.get(address, "/patroni").body()).contains("xlog");
    }

    private HaStatus standbyAt(long position) {
        return Statuses.replica()
                .at(node.time)
                .postgres(Statuses.standby(position, position, null, null))
                .build();
    }

    @Test
    void documentFollowsTheSnapshot() throws IOException {
        assertThat(RawHttp.get(address, "/patroni").body()).contains("\"role\": \"primary\"");
        node.status = Statuses.replica().at(node.time).build();
        assertThat(RawHttp.get(address, "/patroni").body()).contains("\"role\": \"replica\"");
        node.time.advance(TTL);
        assertThat(RawHttp.get(address, "/patroni").body()).contains("\"cluster_unlocked\": true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HEAD", "OPTIONS"})
    void probesGetTheStatusAlone(String method) throws IOException {
        for (String version : List.of("1.0", "1.1")) {
            String answer =
                    RawHttp.talk(
                            address,
                            method
                                    + " / HTTP/"
                                    + version
                                    + "\r\nConnection: close\r\nHost: x\r\n\r\n");
            assertThat(answer).startsWith("HTTP/1.1 200 OK\r\n").endsWith("\r\n\r\n");
        }
        assertThat(RawHttp.send(address, method, "/replica", "").status()).isEqualTo(503);
        assertThat(RawHttp.send(address, method, "/liveness", "").status()).isEqualTo(200);
        assertThat(RawHttp.send(address, method, "/restart", "").status()).isEqualTo(405);
    }

    @Test
    void oldClientsAreAnsweredAndTheConnectionCloses() throws IOException {
        assertThat(RawHttp.talk(address, "OPTIONS / HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK\r\n");
        Answer get = RawHttp.parse(RawHttp.talk(address, "GET /patroni HTTP/1.0\r\n\r\n"));
        assertThat(get.status()).isEqualTo(200);
        assertThat(Json.parseObject(get.body())).containsKey("patroni");
    }

    @Test
    void pathsAreFoundByTheirFirstPart() throws IOException {
        assertThat(RawHttp.get(address, "/patroni/anything").status()).isEqualTo(200);
        assertThat(RawHttp.get(address, "/nothing").status()).isEqualTo(404);
        assertThat(RawHttp.get(address, "/xleaderx").status()).isEqualTo(404);
        Answer wrong = RawHttp.send(address, "PUT", "/cluster", "{}");
        assertThat(wrong.status()).isEqualTo(405);
        assertThat(wrong.header("Allow")).isEqualTo("GET, HEAD, OPTIONS");
    }

    @ParameterizedTest
    @CsvSource({"//primary/, 200", "//replica/, 503", "///replica, 503", "//any.host/restart, 404"})
    void moreSlashesInFrontMeanNothing(String path, int status) throws IOException {
        assertThat(RawHttp.get(address, path).status()).isEqualTo(status);
    }

    @Test
    void clusterHistoryConfigAndFailsafeComeFromTheSnapshotWithItsAge() throws Exception {
        node.time.advance(Duration.ofMillis(1500));
        Answer cluster = RawHttp.get(address, "/cluster");
        assertThat(cluster.status()).isEqualTo(200);
        assertThat(cluster.header(ReadEndpoints.AGE_HEADER)).isEqualTo("1.500");
        assertThat(cluster.body())
                .contains("\"scope\": \"batman\"")
                .contains("\"role\": \"leader\"");
        assertThat(RawHttp.get(address, "/history").body()).isEqualTo("[]");
        assertThat(RawHttp.get(address, "/config").body()).isEqualTo("{\"loop_wait\": 10}");
        assertThat(RawHttp.get(address, "/failsafe").status()).isEqualTo(502);
        node.faults.unreachable(true);
        assertThat(RawHttp.get(address, "/cluster").body()).isEqualTo(cluster.body());
    }

    @Test
    void nothingIsShownOfAStoreThatNeverAnswered() throws IOException {
        node.status = Statuses.primary().at(node.time).neverSeen().build();
        assertThat(RawHttp.get(address, "/cluster").status()).isEqualTo(503);
        assertThat(RawHttp.get(address, "/config").status()).isEqualTo(502);
        assertThat(RawHttp.get(address, "/patroni").status()).isEqualTo(200);
        assertThat(RawHttp.get(address, "/metrics").status()).isEqualTo(200);
    }

    @Test
    void journalIsCutOnRequest() throws IOException {
        for (int i = 1; i <= 3; i++) {
            node.journal.add(
                    new JournalEntry(
                            i,
                            Instant.parse("2026-01-01T00:00:00Z"),
                            "seen",
                            "RULE",
                            "hold",
                            List.of("why"),
                            "done",
                            i,
                            Map.of()));
        }
        assertThat(RawHttp.get(address, "/journal?since=2").body())
                .isEqualTo(
                        "[{\"sequence\": 3, \"at\": \"2026-01-01T00:00:00+00:00\", \"seen\": \"seen\", \"rule\": \"RULE\","
                                + " \"decision\": \"hold\", \"because\": [\"why\"], \"outcome\": \"done\", \"times\": 3}]");
        assertThat(RawHttp.get(address, "/journal?limit=2").body())
                .doesNotContain("\"sequence\": 1,");
        assertThat(RawHttp.get(address, "/journal?until=2&limit=1").body())
                .startsWith("[{\"sequence\": 2,")
                .doesNotContain("\"sequence\": 3,");
        assertThat(RawHttp.get(address, "/journal?since=2025-12-31T23:59:59Z").body())
                .contains("\"sequence\": 1,");
        assertThat(RawHttp.get(address, "/journal?since=2026-01-01T01:00:01%2B01:00").body())
                .isEqualTo("[]");
        assertThat(RawHttp.get(address, "/journal?observations=true").body()).isEqualTo("[]");
        for (String wrong : List.of("limit=-1", "limit=0", "limit=1001", "limit=x", "since=x")) {
            assertThat(RawHttp.get(address, "/journal?" + wrong).status()).isEqualTo(400);
        }
    }

    // Configuration.

    @Test
    void patchMergesAndIsSeenAtOnce() throws Exception {
        Answer answer =
                RawHttp.send(
                        address,
                        "PATCH",
                        "/config",
                        "{\"gone\": null, \"postgresql\": {\"x\": 1}}");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body()).isEqualTo("{\"loop_wait\": 10, \"postgresql\": {\"x\": 1}}");
        assertThat(RawHttp.get(address, "/config").body()).isEqualTo(answer.body());
        assertThat(node.wakes).isNotEmpty();
        assertThat(RawHttp.send(address, "PATCH", "/config", "{\"loop_wait\": \"10\"}").body())
                .isEqualTo(answer.body());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"ttl\": \"soon\"} | ttl: soon is not a number",
                "{\"maximum_lag_on_failover\": [1]} | maximum_lag_on_failover: [1] is not a size",
                "{\"slots\": {\"Not-A-Name\": {\"type\": \"physical\"}}} | slots"
            })
    void whatNobodyCouldUseIsRefused(String patch, String reason) throws Exception {
        ClusterView before = view();
        Answer answer = RawHttp.send(address, "PATCH", "/config", patch);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body())
                .startsWith("Invalid configuration; nothing was changed. " + reason);
        assertThat(RawHttp.send(address, "PUT", "/config", patch).status()).isEqualTo(400);
        assertThat(view()).isEqualTo(before);
    }

    @Test
    void anOldMistakeHindersNoOtherChange() throws Exception {
        write(new DcsEntry.Config(ConfigDocument.of(Map.of("ttl", "soon"))));
        assertThat(RawHttp.send(address, "PATCH", "/config", "{\"loop_wait\": 5}").status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dry_run=true", "dry_run", "dry_run="})
    void aDryRunTellsWhatWouldComeOfIt(String query) throws Exception {
        ClusterView before = view();
        Answer answer = RawHttp.send(address, "PATCH", "/config?" + query, "{\"loop_wait\": 20}");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body())
                .isEqualTo(
                        "{\"config\": {\"loop_wait\": 20}, \"notes\": [\"loop_wait=20 doesn't fit into ttl=30"
                                + " with retry_timeout=10: using 10\"]}");
        assertThat(view()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "null",
                "{\"ttl\": null}",
                "{\"postgresql\": {}}",
                "{\"pause\": true}"
            })
    void putRefusesAnEmptyConfiguration(String body) throws Exception {
        assertThat(RawHttp.send(address, "PUT", "/config", "{\"ttl\": 40}").status())
                .isEqualTo(200);
        assertThat(RawHttp.send(address, "PUT", "/config", body).status()).isEqualTo(400);
        assertThat(RawHttp.get(address, "/config").body()).isEqualTo("{\"ttl\": 40}");
    }

    @Test
    void putDoesNotTurnOffSynchronousModeByOmission() throws Exception {
        RawHttp.send(
                address,
                "PUT",
                "/config",
                "{\"synchronous_mode\": true, \"synchronous_mode_strict\": true}");
        assertThat(RawHttp.send(address, "PUT", "/config", "{\"ttl\": 40}").status())
                .isEqualTo(200);
        assertThat(RawHttp.get(address, "/config").body())
                .contains(
                        "\"ttl\": 40",
                        "\"synchronous_mode\": true",
                        "\"synchronous_mode_strict\": true");
    }

    @Test
    void putReplaces() throws Exception {
        Answer answer =
                RawHttp.send(address, "PUT", "/config", "{\"a\": [1, 2.5, null, \"\u00e9\"]}");
        assertThat(answer.body()).isEqualTo("{\"a\": [1, 2.5, null, \"\\u00e9\"]}");
        assertThat(view().config()).isNotNull();
        assertThat(RawHttp.get(address, "/config").body()).isEqualTo(answer.body());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[] | 400",
                "{} | 400",
                "5 | 400",
                "{\"a\" | 400",
                "null | 400",
                "\"x\" | 400",
                "'' | 411"
            })
    void badBodiesChangeNothing(String body, int status) throws Exception {
        ClusterView before = view();
        for (String path : List.of("/config", "/switchover", "/failover", "/failsafe")) {
            String method = path.equals("/config") ? "PATCH" : "POST";
            assertThat(RawHttp.send(address, method, path, body).status())
                    .as(path)
                    .isEqualTo(status);
        }
        assertThat(view()).isEqualTo(before);
    }

    @Test
    void longAndDeepBodiesAreRefused() throws Exception {
        assertThat(
                        RawHttp.send(address, "PATCH", "/config", "{\"a\": " + "[".repeat(5000))
                                .status())
                .isEqualTo(400);
        String head =
                "PATCH /config HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 2000000\r\n\r\n";
        try (Socket socket = RawHttp.connect(address)) {
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream()
                    .write(" ".repeat((1 << 20) + 1).getBytes(StandardCharsets.US_ASCII));
            byte[] start = socket.getInputStream().readNBytes(12);
            assertThat(new String(start, StandardCharsets.US_ASCII)).isEqualTo("HTTP/1.1 413");
        }
    }

    @Test
    void withoutAStoreCommandsSaySoAndReadsGoOn() throws Exception {
        node.faults.unreachable(true);
        assertThat(RawHttp.send(address, "PATCH", "/config", "{\"a\": 1}").status()).isEqualTo(503);
        assertThat(RawHttp.send(address, "PUT", "/config", "{\"a\": 1}").status()).isEqualTo(503);
        assertThat(post("/switchover", "{\"leader\": \"pg0\"}").status()).isEqualTo(503);
        assertThat(RawHttp.send(address, "DELETE", "/switchover", "").status()).isEqualTo(503);
        assertThat(RawHttp.get(address, "/config").status()).isEqualTo(200);
    }

    // Switchover.

    @Test
    void switchoverEndsWhenAnotherLeads() throws Exception {
        node.onWake = () -> handOver(PG1);
        Answer answer = post("/switchover", "{\"leader\": \"pg0\", \"candidate\": \"pg1\"}");
        assertThat(answer.body()).isEqualTo("Successfully switched over to \"pg1\"");
        assertThat(answer.status()).isEqualTo(200);
    }

    @Test
    void failoverTellsWhoWonInstead() throws Exception {
        node.onWake = () -> handOver(MemberName.of("pg2"));
        Answer answer = post("/failover", "{\"candidate\": \"pg1\"}");
        assertThat(answer.body()).isEqualTo("Failed over to \"pg2\" instead of \"pg1\"");
        assertThat(answer.status()).isEqualTo(200);
    }

    @Test
    void switchoverFailsWhenTheWishIsDropped() throws Exception {
        node.onWake =
                () -> {
                    try {
                        write(new DcsEntry.Failover(null));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                };
        Answer answer = post("/switchover", "{\"leader\": \"pg0\"}");
        assertThat(answer.body()).isEqualTo("Switchover failed");
        assertThat(answer.status()).isEqualTo(503);
    }

    @Test
    void anAbandonedSwitchoverSaysWhyAndIsInTheHistory() throws Exception {
        String why = "pg1 did not become a synchronous standby within 20 s";
        MemberExtras tamada = MemberExtras.builder().software("tamada").build();
        write(new DcsEntry.Member(MemberStatus.builder(PG0).extra(tamada).build()));
        node.look();
        node.onWake =
                () -> {
                    try {
                        node.journal.add(
                                new JournalEntry(
                                        1,
                                        node.time.wall(),
                                        "",
                                        "clear_request",
                                        "clearing the request: " + why,
                                        List.of(),
                                        "applied",
                                        1,
                                        Map.of()));
                        write(new DcsEntry.Failover(null));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                };
        String path = post("/switchover?async=true", "{\"leader\": \"pg0\"}").header("Location");

        Eventually.await(
                "the outcome", TTL, () -> !RawHttp.get(address, path).body().contains("null"));
        assertThat(RawHttp.get(address, path).body())
                .contains("\"Switchover failed: " + why + "\"");
        assertThat(RawHttp.get(address, "/leader-changes").body())
                .contains("\"kind\": \"abandoned\", \"reason\": \"" + why + "\"");
    }

    @Test
    void aCommandRunsOnlyWhileItsConfirmedPlanHolds() throws Exception {
        String query = "?action=switchover&candidate=pg1&scheduled=true";
        String confirmed =
                query
                        + "&basis="
                        + Json.parseObject(RawHttp.get(address, "/plan" + query).body())
                                .get("basis");
        String body =
                "{\"leader\": \"pg0\", \"candidate\": \"pg1\", \"scheduled_at\": \"%s-01-01T12:00Z\"}";
        assertThat(post("/switchover" + confirmed, body.formatted(2050)).status()).isEqualTo(202);
        node.look();

        Answer second = post("/switchover" + confirmed + "&async=true", body.formatted(2060));
        assertThat(second.status()).isEqualTo(409);
        assertThat(second.header("Tamada-Error")).isEqualTo("conflict");
        assertThat(RawHttp.get(address, "/cluster").body()).contains("2050-01-01");
    }

    @Test
    void aSwitchoverToTheLeaderIsInvalid() throws Exception {
        Answer answer = post("/switchover", "{\"leader\": \"pg0\", \"member\": \"pg0\"}");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).isEqualTo("Switchover target and source are the same");
    }

    @Test
    void aWishThatWasNotAnsweredIsNotCalledRefused() throws Exception {
        StoreNetwork forgetful =
                call ->
                        call == StoreNetwork.Call.PUT
                                ? new StoreNetwork.Fate.ReplyLost(Duration.ZERO)
                                : StoreNetwork.AT_ONCE;
        node.store = node.keys.dcs(PG0, TTL, node.time.jumping(), forgetful);
        Answer answer = post("/switchover", "{\"leader\": \"pg0\"}");
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.body())
                .startsWith("The DCS did not respond; the change may or may not have been applied");
        assertThat(view().failover()).isNotNull();
    }

    @Test
    @Tag("slow")
    void switchoverIsGivenUpInTheEnd() throws Exception {
        node.onWake = () -> node.faults.latency(Duration.ofSeconds(2));
        Answer answer = post("/switchover", "{\"leader\": \"pg0\"}");
        assertThat(answer.body())
                .isEqualTo(
                        "Switchover status unknown after 20 seconds; operation may still be in progress");
        assertThat(answer.status()).isEqualTo(503);
    }

    private void handOver(MemberName next) {
        try {
            lead(node.keys.dcs(next, TTL, node.time.jumping(), StoreNetwork.PERFECT), next);
            var _ =
                    node.keys
                            .dcs(next, TTL, node.time.jumping(), StoreNetwork.PERFECT)
                            .write(
                                    new DcsEntry.Member(
                                            MemberStatus.builder(next)
                                                    .state(PostgresState.RUNNING)
                                                    .role(MemberRole.PRIMARY)
                                                    .build()),
                                    Precondition.whatever(),
                                    Deadline.after(node.time, TTL));
            write(new DcsEntry.Failover(null));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"leader\": \"pg1\"} | leader name does not match",
                "{\"leader\": \"pg0\", \"candidate\": \"pg7\"} | candidate does not exists",
            })
    void impossibleSwitchoversAreNotWritten(String body, String text) throws Exception {
        Answer answer = post("/switchover", body);
        assertThat(answer.status()).isEqualTo(412);
        assertThat(answer.body()).isEqualTo(text);
        assertThat(view().failover()).isNull();
    }

    @Test
    void peersMustBeFit() throws Exception {
        node.documents.put("pg1/patroni", STANDBY.formatted("\"nofailover\": true"));
        assertThat(post("/switchover", "{\"leader\": \"pg0\"}").body())
                .isEqualTo("switchover is not possible: no good candidates have been found");
        node.documents.clear();
        assertThat(post("/failover", "{\"candidate\": \"pg1\"}").body())
                .isEqualTo("failover is not possible: no good candidates have been found");
    }

    @Test
    void aPauseIsReportedBeforeAnInvalidTime() throws Exception {
        node.status = Statuses.of(node.status).config(Map.of("pause", true)).build();

        Answer switchover = post("/switchover", "{\"leader\": \"pg0\", \"scheduled_at\": \"x\"}");
        assertThat(switchover.status()).isEqualTo(400);
        assertThat(switchover.body()).isEqualTo("Can't schedule switchover in the paused state");
        Answer restart = post("/restart", "{\"schedule\": \"x\"}");
        assertThat(restart.status()).isEqualTo(500);
        assertThat(restart.body()).isEqualTo("Can't schedule restart in the paused state");
    }

    @Test
    void synchronousModeNarrowsTheChoice() throws Exception {
        write(new DcsEntry.Config(ConfigDocument.of(Map.of("synchronous_mode", true))));
        assertThat(post("/switchover", "{\"leader\": \"pg0\"}").body())
                .isEqualTo("switchover is not possible: can not find sync_standby");
        node.documents.put("pg1/patroni", STANDBY.formatted("\"nosync\": true"));
        assertThat(post("/switchover", "{\"leader\": \"pg0\", \"candidate\": \"pg1\"}").body())
                .isEqualTo("candidate name does not match with sync_standby");
    }

    @Test
    void switchoversAreScheduledAndTakenBack() throws Exception {
        Answer answer =
                post(
                        "/switchover",
                        "{\"leader\": \"pg0\", \"scheduled_at\": \"2050-01-01T12:00+02\"}");
        assertThat(answer.status()).isEqualTo(202);
        assertThat(answer.body()).isEqualTo("Switchover scheduled");
        node.look();
        assertThat(RawHttp.get(address, "/cluster").body())
                .contains(
                        "\"scheduled_switchover\": {\"at\": \"2050-01-01T12:00:00+02:00\", \"from\": \"pg0\"}");
        assertThat(RawHttp.send(address, "DELETE", "/switchover", "").body())
                .isEqualTo("scheduled switchover deleted");
        assertThat(view().failover()).isNull();
        Answer again = RawHttp.send(address, "DELETE", "/switchover", "");
        assertThat(again.status()).isEqualTo(404);
        assertThat(again.body()).isEqualTo("no switchover is scheduled");
    }

    @Test
    void runningSwitchoverIsNotTakenBack() throws Exception {
        write(new DcsEntry.Failover(new FailoverRequest.Failover(PG1)));
        assertThat(RawHttp.send(address, "DELETE", "/switchover", "").status()).isEqualTo(404);
        assertThat(view().failover()).isNotNull();
    }

    // Requests to the engine.

    @ParameterizedTest
    @CsvSource({"true, 409, changed concurrently", "false, 502, quota exceeded"})
    void aRefusedPatchIsAConflictOnlyIfTheKeyHasChanged(boolean changes, int status, String text)
            throws Exception {
        RawHttp.send(address, "PUT", "/config", "{\"ttl\": 40}");
        DistributedConfigStore real = node.store;
        InvocationHandler refusing =
                (_, method, arguments) -> {
                    if (!method.getName().equals("write")) {
                        return method.invoke(real, arguments);
                    }
                    if (changes) {
                        var _ =
                                real.write(
                                        new DcsEntry.Config(ConfigDocument.of(Map.of("ttl", 60))),
                                        Precondition.whatever(),
                                        Deadline.after(node.time, TTL));
                    }
                    return new WriteResult.Refused("quota exceeded");
                };
        node.store =
                (DistributedConfigStore)
                        Proxy.newProxyInstance(
                                real.getClass().getClassLoader(),
                                new Class<?>[] {DistributedConfigStore.class},
                                refusing);

        Answer answer = RawHttp.send(address, "PATCH", "/config", "{\"ttl\": 50}");

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body()).contains(text);
        assertThat(answer.header("Tamada-Error")).isEqualTo(changes ? "conflict" : "dcs_rejected");
    }

    @Test
    void concurrentPatchesOfDifferentKeysAreAllKept() throws Exception {
        RawHttp.send(address, "PUT", "/config", "{\"ttl\": 40}");
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        List<Callable<Answer>> patches =
                keys.stream()
                        .<Callable<Answer>>map(key ->
                                () ->
                                        RawHttp.send(
                                                address,
                                                "PATCH",
                                                "/config",
                                                "{\"" + key + "\": 1}"))
                        .toList();

        try (ExecutorService clients = Executors.newFixedThreadPool(keys.size())) {
            for (Future<Answer> answer : clients.invokeAll(patches)) {
                assertThat(answer.get().status()).isEqualTo(200);
            }
        }
        assertThat(Objects.requireNonNull(view().config()).value().root().keySet())
                .containsAll(keys);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PATCH | /config | {\"ttl\": \"soon\"} | invalid_config",
                "PATCH | /config | [ | invalid_request",
                "POST | /switchover | {\"leader\": \"nobody\"} | conflict",
                "POST | /failover | {\"candidate\": \"nobody\"} | no_such_member",
                "DELETE | /switchover | {} | nothing_to_do"
            })
    void aRefusalHasACode(String method, String path, String body, String code) throws Exception {
        RawHttp.send(address, "PUT", "/config", "{\"ttl\": 40}");

        assertThat(RawHttp.send(address, method, path, body).header("Tamada-Error"))
                .isEqualTo(code);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "synchronous_node_count\": 0",
                "primary_stop_timeout\": -1",
                "master_stop_timeout\": -1",
                "maximum_lag_on_failover\": -1"
            })
    void aNumberThatStandsForTheDefaultIsAcceptedWithANote(String setting) throws Exception {
        String patch = "{\"synchronous_mode\": true, \"" + setting + "}";

        assertThat(RawHttp.send(address, "PATCH", "/config?dry_run=true", patch).body())
                .contains("using ");
        assertThat(RawHttp.send(address, "PATCH", "/config", patch).status()).isEqualTo(200);
        assertThat(RawHttp.get(address, "/config").body()).contains(setting);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"synchronous_mode\": true}",
                "{\"standby_cluster\": null}",
                "{\"profile\": \"fast\"}"
            })
    void aStoredMistakeDoesNotStopTheChangeThatMakesItCount(String patch) throws Exception {
        Map<String, Object> stored =
                new HashMap<>(Map.of("synchronous_node_count", "two", "ttl", "soon"));
        if (patch.contains("standby_cluster")) {
            stored.putAll(Map.of("synchronous_mode", true, "standby_cluster", Map.of("port", 1)));
        }
        write(new DcsEntry.Config(ConfigDocument.of(stored)));

        assertThat(RawHttp.send(address, "PATCH", "/config", patch).status()).isEqualTo(200);
    }

    @Test
    void aRestartIsAnsweredAfterTheCycleThatPublishesIt() throws Exception {
        AtomicInteger requestsBeforeCycle = new AtomicInteger();
        node.whileProbing = () -> requestsBeforeCycle.set(node.requests.size());

        assertThat(post("/restart", "").status()).isEqualTo(200);
        assertThat(requestsBeforeCycle).hasValue(1);
    }

    @Test
    void aRefusedConfigurationNamesNoFallback() throws Exception {
        assertThat(RawHttp.send(address, "PUT", "/config", "{\"ttl\": \"soon\"}").body())
                .contains("ttl: soon is not")
                .doesNotContain("using");
    }

    @Test
    void restartIsHandedOver() throws Exception {
        Answer answer = post("/restart", "");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body()).isEqualTo("restarted successfully");
        assertThat(node.requests).containsExactly(new OperatorRequest.Restart(RestartFilter.NONE));
        assertThat(post("/restart", "{\"schedule\": \"2050-01-01T12:00Z\"}").body())
                .isEqualTo("Restart scheduled");
        assertThat(RawHttp.send(address, "DELETE", "/restart", "").body())
                .isEqualTo("scheduled restart deleted");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CONDITIONS_NOT_MET | 503 | nothing_to_do | restart conditions are not satisfied",
                "BUSY | 503 | busy | reinitialize already in progress",
                "STILL_STARTING | 503 | not_ready | postgres is still starting",
                "FAILED | 503 | failed | restart failed",
                "PAUSED | 500 | paused | Can't schedule restart in the paused state",
                "ALREADY_SCHEDULED | 409 | already_scheduled | Another restart is already scheduled",
                "NOTHING_SCHEDULED | 404 | nothing_to_do | no restarts are scheduled",
                "NO_LEADER | 503 | no_leader | Cluster has no leader, can not reinitialize",
                "IS_LEADER | 503 | is_leader | I am the leader, can not reinitialize",
                "STOPPING | 503 | failed | this member is shutting down",
            })
    void refusalsHaveTheirCodesAndTexts(Reason reason, int status, String code, String text)
            throws Exception {
        node.engine = _ -> CompletableFuture.completedFuture(new Outcome.Refused(reason, ""));
        node.status = Statuses.of(node.status).at(node.time).task("reinitialize").build();
        Answer answer = post("/restart", "{}");
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.header("Tamada-Error")).isEqualTo(code);
        assertThat(answer.body()).isEqualTo(text);
    }

    @Test
    void aRestartThatFailedTellsWhy() throws Exception {
        String text = "restart failed: there is no program postgres in /nowhere";
        node.engine =
                _ -> CompletableFuture.completedFuture(new Outcome.Refused(Reason.FAILED, text));
        Answer answer = post("/restart", "{}");
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.body()).isEqualTo(text);
    }

    @Test
    void reinitializeReadsItsOptions() throws Exception {
        assertThat(post("/reinitialize", "").body()).isEqualTo("reinitialize started");
        assertThat(post("/reinitialize", "{\"force\": \"on\", \"from-leader\": true}").status())
                .isEqualTo(200);
        assertThat(post("/reinitialize", "{\"force\": 7}").status()).isEqualTo(400);
        assertThat(node.requests)
                .containsExactly(
                        new OperatorRequest.Reinitialize(false, false),
                        new OperatorRequest.Reinitialize(true, true));
    }

    @Test
    void reloadIsSetOff() throws Exception {
        Answer answer = post("/reload", "");
        assertThat(answer.status()).isEqualTo(202);
        assertThat(answer.body()).isEqualTo("reload scheduled");
        assertThat(reloads).hasValue(1);
        assertThat(post("/sigterm", "").status()).isEqualTo(202);
        assertThat(post("/mpp", "{\"type\": \"x\"}").body()).isEqualTo("OK");
    }

    @Test
    void failsafeIsAnsweredToTheLetter() throws Exception {
        String ping =
                "{\"name\": \"pg0\", \"conn_url\": \"x\", \"api_url\": \"y\", \"slots\": {\"pg1\": 7}}";
        assertThat(post("/failsafe", ping).status()).isEqualTo(502);
        node.failsafeReply = new HaNode.FailsafeReply.Leading();
        assertThat(post("/failsafe", ping).body()).isEqualTo("Running as a leader");
        assertThat(post("/failsafe", ping).status()).isEqualTo(500);
        node.failsafeReply = new HaNode.FailsafeReply.Accepted(Lsn.of(42));
        Answer accepted = post("/failsafe", ping);
        assertThat(accepted.status()).isEqualTo(200);
        assertThat(accepted.body()).isEqualTo("Accepted");
        assertThat(accepted.header("lsn")).isEqualTo("42");
        assertThat(post("/failsafe", "{\"name\": \"pg0\"}").status()).isEqualTo(400);
        assertThat(post("/failsafe", ping.replace("7", "\"x\"")).status()).isEqualTo(400);
    }

    @Test
    void aVoteNeedsANameAndATime() throws Exception {
        node.failsafeReply = new HaNode.FailsafeReply.Accepted(null);
        String candidacy = "{\"name\": \"pg0\", \"ttl\": 30}";
        assertThat(RawHttp.send(address, "PUT", "/failsafe", candidacy).body())
                .isEqualTo("Accepted");
        for (String bad : List.of("{\"name\": \"pg0\"}", "{\"ttl\": 30}", "{\"name\": 1}")) {
            assertThat(RawHttp.send(address, "PUT", "/failsafe", bad).status()).isEqualTo(400);
        }
        assertThat(RawHttp.send(address, "PUT", "/failsafe", candidacy.replace("30", "0")).status())
                .isEqualTo(400);
    }

    // Bad clients.

    private static String request(String method, String path, String headers) {
        return method + " " + path + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws IOException {
        String answers =
                RawHttp.talk(
                        address,
                        request("GET", "/replica", "")
                                + request("GET", "/nothing", "")
                                + request("HEAD", "/", "Connection: close\r\n"));
        assertThat(answers.indexOf("HTTP/1.1 503"))
                .isNotNegative()
                .isLessThan(answers.indexOf("HTTP/1.1 404"));
        assertThat(answers.indexOf("HTTP/1.1 404")).isLessThan(answers.indexOf("HTTP/1.1 200"));
    }

    @Test
    void oversizedHeadersEndTheConnection() throws IOException {
        try (Socket socket = RawHttp.connect(address)) {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\nX: ".getBytes(StandardCharsets.US_ASCII));
            byte[] chunk = "x".repeat(8192).getBytes(StandardCharsets.US_ASCII);
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 10_000; i++) {
                                    socket.getOutputStream().write(chunk);
                                }
                            })
                    .isInstanceOf(IOException.class);
        }
        assertThat(RawHttp.get(address, "/primary").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GARBAGE\r\n\r\n",
                "GET\r\n\r\n",
                "GET /%zz HTTP/1.1\r\n\r\n",
                "GET / HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
                "POST /config HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n",
                "POST /config HTTP/1.1\r\nContent-Length: many\r\n\r\n"
            })
    void malformedRequestsAreRefused(String request) throws IOException {
        assertThat(RawHttp.talk(address, request)).startsWith("HTTP/1.1 400");
    }

    @Test
    @Tag("slow")
    void halfARequestIsGivenUpAndHindersNobody() throws IOException {
        RestSettings impatient = settings(Map.of("request_timeout", 1));
        try (RestServer other = RestServer.start(impatient, node, () -> {});
                Socket head = RawHttp.connect(other.address());
                Socket body = RawHttp.connect(other.address())) {
            head.getOutputStream().write("GET / HT".getBytes(StandardCharsets.US_ASCII));
            body.getOutputStream()
                    .write(
                            "PATCH /config HTTP/1.1\r\nContent-Length: 9\r\n\r\n{"
                                    .getBytes(StandardCharsets.US_ASCII));
            assertThat(RawHttp.get(other.address(), "/primary").status()).isEqualTo(200);
            assertThat(head.getInputStream().read()).isEqualTo(-1);
            assertThat(body.getInputStream().readAllBytes()).isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void aClientThatSendsNothingIsDisconnectedAfterTheRequestTimeout() throws IOException {
        server.reload(settings(Map.of("request_timeout", 1)));
        // The socket gives up before the timeout of an idle connection.
        try (Socket silent = RawHttp.connect(server.address())) {
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aReloadChangesTheMaximumSizeOfABodyExceptForFailsafeRequests() throws IOException {
        String body = "{\"name\": \"pg1\"}" + " ".repeat(1024);
        assertThat(RawHttp.send(address, "POST", "/wakeup", body).status()).isEqualTo(200);

        server.reload(settings(Map.of("max_request_body_size", 1024)));

        assertThat(RawHttp.send(address, "POST", "/wakeup", body))
                .returns(413, Answer::status)
                .returns("The request body exceeds 1024 bytes", answer -> answer.body().strip());
        assertThat(RawHttp.send(address, "POST", "/failsafe", body).status()).isNotEqualTo(413);
    }

    @Test
    void wakeupStartsACycle() throws IOException {
        assertThat(RawHttp.send(address, "POST", "/wakeup", ""))
                .returns(200, Answer::status)
                .returns("OK", answer -> answer.body().strip());
        assertThat(node.wakes).hasSize(1);
    }

    @Test
    void portInUseIsTold() {
        RestSettings same = RestSettings.on(new HostPort("127.0.0.1", address.getPort()));
        assertThatThrownBy(() -> RestServer.start(same, node, () -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(
                        "restapi.listen: cannot listen on 127.0.0.1:" + address.getPort() + ": ");
    }

    @Test
    void headersFollowTheSettings() throws IOException {
        Map<String, Object> section =
                Map.of(
                        "server_tokens",
                        "ProductOnly",
                        "http_extra_headers",
                        Map.of("X-Frame-Options", "DENY"),
                        "https_extra_headers",
                        Map.of("Strict-Transport-Security", "max-age=1"));
        try (RestServer other = RestServer.start(settings(section), node, () -> {})) {
            Answer answer = RawHttp.get(other.address(), "/primary");
            assertThat(answer.header("Server")).isEqualTo("Tamada");
            assertThat(answer.header("X-Frame-Options")).isEqualTo("DENY");
            assertThat(answer.header("Strict-Transport-Security")).isEmpty();
        }
    }
}
