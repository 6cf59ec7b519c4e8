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
    void primary_answers_with_the_status_document() throws IOException {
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
    void read_your_writes_uses_the_current_position(String path, int status, String position)
            throws IOException {
        node.status = standbyAt(100);
        node.unseen = standbyAt(200);
        Answer answer = RawHttp.get(address, path);
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.header("Tamada-Lsn")).isEqualTo(position);
    }

    @Test
    void a_standby_that_is_too_busy_to_probe_reports_no_position() throws Exception {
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
    void document_follows_the_snapshot() throws IOException {
        assertThat(RawHttp.get(address, "/patroni").body()).contains("\"role\": \"primary\"");
        node.status = Statuses.replica().at(node.time).build();
        assertThat(RawHttp.get(address, "/patroni").body()).contains("\"role\": \"replica\"");
        node.time.advance(TTL);
        assertThat(RawHttp.get(address, "/patroni").body()).contains("\"cluster_unlocked\": true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HEAD", "OPTIONS"})
    void head_and_options_get_only_the_status_code(String method) throws IOException {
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
    void old_clients_are_answered_and_the_connection_closes() throws IOException {
        assertThat(RawHttp.talk(address, "OPTIONS / HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK\r\n");
        Answer get = RawHttp.parse(RawHttp.talk(address, "GET /patroni HTTP/1.0\r\n\r\n"));
        assertThat(get.status()).isEqualTo(200);
        assertThat(Json.parseObject(get.body())).containsKey("patroni");
    }

    @Test
    void paths_are_found_by_their_first_part() throws IOException {
        assertThat(RawHttp.get(address, "/patroni/anything").status()).isEqualTo(200);
        assertThat(RawHttp.get(address, "/nothing").status()).isEqualTo(404);
        assertThat(RawHttp.get(address, "/xleaderx").status()).isEqualTo(404);
        Answer wrong = RawHttp.send(address, "PUT", "/cluster", "{}");
        assertThat(wrong.status()).isEqualTo(405);
        assertThat(wrong.header("Allow")).isEqualTo("GET, HEAD, OPTIONS");
    }

    @ParameterizedTest
    @CsvSource({"//primary/, 200", "//replica/, 503", "///replica, 503", "//any.host/restart, 404"})
    void extra_leading_slashes_are_ignored(String path, int status) throws IOException {
        assertThat(RawHttp.get(address, path).status()).isEqualTo(status);
    }

    @Test
    void cluster_history_config_and_failsafe_come_from_the_snapshot_with_its_age()
            throws Exception {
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
    void cluster_data_is_unavailable_before_the_first_dcs_read() throws IOException {
        node.status = Statuses.primary().at(node.time).neverSeen().build();
        assertThat(RawHttp.get(address, "/cluster").status()).isEqualTo(503);
        assertThat(RawHttp.get(address, "/config").status()).isEqualTo(502);
        assertThat(RawHttp.get(address, "/patroni").status()).isEqualTo(200);
        assertThat(RawHttp.get(address, "/metrics").status()).isEqualTo(200);
    }

    @Test
    void the_journal_is_filtered_by_query_parameters() throws IOException {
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
    void patch_merges_and_is_seen_at_once() throws Exception {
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
    void an_invalid_configuration_is_refused(String patch, String reason) throws Exception {
        ClusterView before = view();
        Answer answer = RawHttp.send(address, "PATCH", "/config", patch);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body())
                .startsWith("Invalid configuration; nothing was changed. " + reason);
        assertThat(RawHttp.send(address, "PUT", "/config", patch).status()).isEqualTo(400);
        assertThat(view()).isEqualTo(before);
    }

    @Test
    void a_stored_invalid_value_does_not_block_other_changes() throws Exception {
        write(new DcsEntry.Config(ConfigDocument.of(Map.of("ttl", "soon"))));
        assertThat(RawHttp.send(address, "PATCH", "/config", "{\"loop_wait\": 5}").status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dry_run=true", "dry_run", "dry_run="})
    void a_dry_run_returns_the_resulting_configuration(String query) throws Exception {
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
    void put_refuses_an_empty_configuration(String body) throws Exception {
        assertThat(RawHttp.send(address, "PUT", "/config", "{\"ttl\": 40}").status())
                .isEqualTo(200);
        assertThat(RawHttp.send(address, "PUT", "/config", body).status()).isEqualTo(400);
        assertThat(RawHttp.get(address, "/config").body()).isEqualTo("{\"ttl\": 40}");
    }

    @Test
    void put_does_not_turn_off_synchronous_mode_by_omission() throws Exception {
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
    void put_replaces() throws Exception {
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
    void bad_bodies_change_nothing(String body, int status) throws Exception {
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
    void long_and_deep_bodies_are_refused() throws Exception {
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
    void without_the_dcs_commands_fail_and_reads_work() throws Exception {
        node.faults.unreachable(true);
        assertThat(RawHttp.send(address, "PATCH", "/config", "{\"a\": 1}").status()).isEqualTo(503);
        assertThat(RawHttp.send(address, "PUT", "/config", "{\"a\": 1}").status()).isEqualTo(503);
        assertThat(post("/switchover", "{\"leader\": \"pg0\"}").status()).isEqualTo(503);
        assertThat(RawHttp.send(address, "DELETE", "/switchover", "").status()).isEqualTo(503);
        assertThat(RawHttp.get(address, "/config").status()).isEqualTo(200);
    }

    // Switchover.

    @Test
    void switchover_ends_when_another_leads() throws Exception {
        node.onWake = () -> handOver(PG1);
        Answer answer = post("/switchover", "{\"leader\": \"pg0\", \"candidate\": \"pg1\"}");
        assertThat(answer.body()).isEqualTo("Successfully switched over to \"pg1\"");
        assertThat(answer.status()).isEqualTo(200);
    }

    @Test
    void a_failover_reports_when_another_member_was_promoted() throws Exception {
        node.onWake = () -> handOver(MemberName.of("pg2"));
        Answer answer = post("/failover", "{\"candidate\": \"pg1\"}");
        assertThat(answer.body()).isEqualTo("Failed over to \"pg2\" instead of \"pg1\"");
        assertThat(answer.status()).isEqualTo(200);
    }

    @Test
    void a_switchover_fails_when_its_request_is_removed() throws Exception {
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
    void an_abandoned_switchover_says_why_and_is_in_the_history() throws Exception {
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
    void a_command_runs_only_while_its_confirmed_plan_holds() throws Exception {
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
    void a_switchover_to_the_leader_is_invalid() throws Exception {
        Answer answer = post("/switchover", "{\"leader\": \"pg0\", \"member\": \"pg0\"}");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).isEqualTo("Switchover target and source are the same");
    }

    @Test
    void a_request_whose_dcs_write_timed_out_is_not_reported_as_refused() throws Exception {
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
    void the_wait_for_a_switchover_times_out() throws Exception {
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
    void impossible_switchovers_are_not_written(String body, String text) throws Exception {
        Answer answer = post("/switchover", body);
        assertThat(answer.status()).isEqualTo(412);
        assertThat(answer.body()).isEqualTo(text);
        assertThat(view().failover()).isNull();
    }

    @Test
    void a_switchover_needs_an_eligible_candidate() throws Exception {
        node.documents.put("pg1/patroni", STANDBY.formatted("\"nofailover\": true"));
        assertThat(post("/switchover", "{\"leader\": \"pg0\"}").body())
                .isEqualTo("switchover is not possible: no good candidates have been found");
        node.documents.clear();
        assertThat(post("/failover", "{\"candidate\": \"pg1\"}").body())
                .isEqualTo("failover is not possible: no good candidates have been found");
    }

    @Test
    void a_pause_is_reported_before_an_invalid_time() throws Exception {
        node.status = Statuses.of(node.status).config(Map.of("pause", true)).build();

        Answer switchover = post("/switchover", "{\"leader\": \"pg0\", \"scheduled_at\": \"x\"}");
        assertThat(switchover.status()).isEqualTo(400);
        assertThat(switchover.body()).isEqualTo("Can't schedule switchover in the paused state");
        Answer restart = post("/restart", "{\"schedule\": \"x\"}");
        assertThat(restart.status()).isEqualTo(500);
        assertThat(restart.body()).isEqualTo("Can't schedule restart in the paused state");
    }

    @Test
    void synchronous_mode_restricts_the_candidates() throws Exception {
        write(new DcsEntry.Config(ConfigDocument.of(Map.of("synchronous_mode", true))));
        assertThat(post("/switchover", "{\"leader\": \"pg0\"}").body())
                .isEqualTo("switchover is not possible: can not find sync_standby");
        node.documents.put("pg1/patroni", STANDBY.formatted("\"nosync\": true"));
        assertThat(post("/switchover", "{\"leader\": \"pg0\", \"candidate\": \"pg1\"}").body())
                .isEqualTo("candidate name does not match with sync_standby");
    }

    @Test
    void a_switchover_can_be_scheduled_and_cancelled() throws Exception {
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
    void a_running_switchover_cannot_be_cancelled() throws Exception {
        write(new DcsEntry.Failover(new FailoverRequest.Failover(PG1)));
        assertThat(RawHttp.send(address, "DELETE", "/switchover", "").status()).isEqualTo(404);
        assertThat(view().failover()).isNotNull();
    }

    // Requests to the engine.

    @ParameterizedTest
    @CsvSource({"true, 409, changed concurrently", "false, 502, quota exceeded"})
    void a_refused_patch_is_a_conflict_only_if_the_key_has_changed(
            boolean changes, int status, String text) throws Exception {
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
    void concurrent_patches_of_different_keys_are_all_kept() throws Exception {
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
    void a_refusal_has_a_code(String method, String path, String body, String code)
            throws Exception {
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
    void a_number_that_stands_for_the_default_is_accepted_with_a_note(String setting)
            throws Exception {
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
    void a_stored_invalid_value_does_not_block_the_change_that_activates_it(String patch)
            throws Exception {
        Map<String, Object> stored =
                new HashMap<>(Map.of("synchronous_node_count", "two", "ttl", "soon"));
        if (patch.contains("standby_cluster")) {
            stored.putAll(Map.of("synchronous_mode", true, "standby_cluster", Map.of("port", 1)));
        }
        write(new DcsEntry.Config(ConfigDocument.of(stored)));

        assertThat(RawHttp.send(address, "PATCH", "/config", patch).status()).isEqualTo(200);
    }

    @Test
    void a_restart_is_answered_after_the_cycle_that_publishes_it() throws Exception {
        AtomicInteger requestsBeforeCycle = new AtomicInteger();
        node.whileProbing = () -> requestsBeforeCycle.set(node.requests.size());

        assertThat(post("/restart", "").status()).isEqualTo(200);
        assertThat(requestsBeforeCycle).hasValue(1);
    }

    @Test
    void a_refused_configuration_names_no_fallback() throws Exception {
        assertThat(RawHttp.send(address, "PUT", "/config", "{\"ttl\": \"soon\"}").body())
                .contains("ttl: soon is not")
                .doesNotContain("using");
    }

    @Test
    void a_restart_is_passed_to_the_engine() throws Exception {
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
    void refusals_have_their_codes_and_texts(Reason reason, int status, String code, String text)
            throws Exception {
        node.engine = _ -> CompletableFuture.completedFuture(new Outcome.Refused(reason, ""));
        node.status = Statuses.of(node.status).at(node.time).task("reinitialize").build();
        Answer answer = post("/restart", "{}");
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.header("Tamada-Error")).isEqualTo(code);
        assertThat(answer.body()).isEqualTo(text);
    }

    @Test
    void a_failed_restart_reports_its_cause() throws Exception {
        String text = "restart failed: there is no program postgres in /nowhere";
        node.engine =
                _ -> CompletableFuture.completedFuture(new Outcome.Refused(Reason.FAILED, text));
        Answer answer = post("/restart", "{}");
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.body()).isEqualTo(text);
    }

    @Test
    void reinitialize_reads_its_options() throws Exception {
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
    void a_reload_request_starts_a_reload() throws Exception {
        Answer answer = post("/reload", "");
        assertThat(answer.status()).isEqualTo(202);
        assertThat(answer.body()).isEqualTo("reload scheduled");
        assertThat(reloads).hasValue(1);
        assertThat(post("/sigterm", "").status()).isEqualTo(202);
        assertThat(post("/mpp", "{\"type\": \"x\"}").body()).isEqualTo("OK");
    }

    @Test
    void failsafe_responses_have_the_exact_status_and_text() throws Exception {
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
    void a_vote_request_needs_a_name_and_a_ttl() throws Exception {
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
    void pipelined_requests_are_answered_in_order() throws IOException {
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
    void oversized_headers_end_the_connection() throws IOException {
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
    void malformed_requests_are_refused(String request) throws IOException {
        assertThat(RawHttp.talk(address, request)).startsWith("HTTP/1.1 400");
    }

    @Test
    @Tag("slow")
    void an_incomplete_request_times_out_and_blocks_no_other() throws IOException {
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
    void a_client_that_sends_nothing_is_disconnected_after_the_request_timeout()
            throws IOException {
        server.reload(settings(Map.of("request_timeout", 1)));
        // The socket gives up before the timeout of an idle connection.
        try (Socket silent = RawHttp.connect(server.address())) {
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void a_reload_changes_the_maximum_size_of_a_body_except_for_failsafe_requests()
            throws IOException {
        String body = "{\"name\": \"pg1\"}" + " ".repeat(1024);
        assertThat(RawHttp.send(address, "POST", "/wakeup", body).status()).isEqualTo(200);

        server.reload(settings(Map.of("max_request_body_size", 1024)));

        assertThat(RawHttp.send(address, "POST", "/wakeup", body))
                .returns(413, Answer::status)
                .returns("The request body exceeds 1024 bytes", answer -> answer.body().strip());
        assertThat(RawHttp.send(address, "POST", "/failsafe", body).status()).isNotEqualTo(413);
    }

    @Test
    void wakeup_starts_a_cycle() throws IOException {
        assertThat(RawHttp.send(address, "POST", "/wakeup", ""))
                .returns(200, Answer::status)
                .returns("OK", answer -> answer.body().strip());
        assertThat(node.wakes).hasSize(1);
    }

    @Test
    void a_port_in_use_is_reported() {
        RestSettings same = RestSettings.on(new HostPort("127.0.0.1", address.getPort()));
        assertThatThrownBy(() -> RestServer.start(same, node, () -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith(
                        "restapi.listen: cannot listen on 127.0.0.1:" + address.getPort() + ": ");
    }

    @Test
    void headers_follow_the_settings() throws IOException {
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
