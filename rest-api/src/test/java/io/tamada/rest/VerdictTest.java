package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaEvent;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.MemberExtras;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// `GET /verdict` and its metrics, served by the leader `pg0`.
class VerdictTest {

    private static final String STANDBY =
            """
            {"state": "running", "role": "replica", "replication_state": "streaming", "timeline": 1,
             "xlog": {"received_location": %d}}
            """;

    private static final long END = 50_331_744;

    private final FakeNode node = new FakeNode();
    private final RestServer server;
    private final ClusterView.Builder view =
            ClusterView.builder()
                    .leader(Statuses.PG0)
                    .member(MemberStatus.builder(Statuses.PG0).build())
                    .member(
                            MemberStatus.builder(Statuses.PG1)
                                    .apiUrl("http://pg1.invalid:1/patroni")
                                    .build())
                    .status(new ClusterStatus(Lsn.of(END), Map.of(), Set.of("pg0", "pg1")));

    VerdictTest() throws IOException {
        server =
                RestServer.start(
                        RestSettings.of(ConfigDocument.of(Map.of("listen", "127.0.0.1:0"))),
                        node,
                        () -> {});
        node.status = Statuses.primary().at(node.time).view(view.build()).build();
        node.documents.put("pg1/health", STANDBY.formatted(END));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private String get(String path) throws IOException {
        return RawHttp.get(server.address(), path).body();
    }

    @Test
    void the_route_and_the_metrics_share_one_survey() throws IOException {
        assertThat(get("/verdict"))
                .contains(
                        "\"state\": \"healthy\"",
                        "\"candidate\": \"pg1\"",
                        "\"may_lose_commits\": true",
                        "\"failover_seconds\": 30");
        assertThat(get("/metrics"))
                .contains(
                        "tamada_cluster_health{scope=\"batman\",name=\"pg0\"} 0\n",
                        "tamada_failover_possible{scope=\"batman\",name=\"pg0\"} 1\n");
        assertThat(node.relayed).containsExactly("pg1 GET /health null");

        node.documents.clear();
        node.time.advance(Duration.ofSeconds(1));
        assertThat(get("/verdict"))
                .contains("\"state\": \"degraded\"", "member_unreachable", "\"possible\": false");
        assertThat(get("/metrics"))
                .contains("tamada_cluster_health{scope=\"batman\",name=\"pg0\"} 1\n");
    }

    @Test
    void a_member_that_cannot_see_the_leader_does_not_hide_an_outage_from_the_alerts()
            throws IOException {
        node.status = Statuses.replica().at(node.time).view(view.build()).build();
        node.documents.clear();
        assertThat(get("/verdict")).contains("\"state\": \"unknown\"");
        assertThat(get("/metrics")).containsPattern("tamada_cluster_health\\{.*} 2");
    }

    @Test
    void an_agent_that_terminates_does_not_judge_the_others() throws IOException {
        node.onForward = () -> node.terminating = true;
        for (String path : List.of("/verdict", "/plan?action=pause", "/leader-changes")) {
            assertThat(get(path)).isEqualTo("This member is shutting down");
        }
    }

    @Test
    void a_plan_names_what_is_missing_without_the_last_standby() throws IOException {
        node.documents.put("pg1/patroni", STANDBY.formatted(END));
        assertThat(get("/plan?action=restart&member=pg1"))
                .contains("\"possible\": true", "no_failover")
                .doesNotContain("commits_");
        assertThat(get("/plan?action=reinitialize&member=pg0"))
                .contains("\"possible\": false", "is_leader");
        assertThat(get("/plan?action=restart&member=pg9"))
                .contains("\"possible\": false", "no_such_member");
        assertThat(RawHttp.get(server.address(), "/plan?action=restart").status()).isEqualTo(400);
    }

    @Test
    void a_plan_has_the_fields_that_the_console_reads() throws IOException {
        node.documents.put("pg1/patroni", STANDBY.formatted(END));
        assertThat(get("/plan?action=failover"))
                .contains(
                        "\"effects\": [{\"severity\": \"",
                        "\"needs_confirmation\": ",
                        "{\"name\": \"pg1\", \"allowed\": true, \"lag_bytes\": 0, \"loses_more\": false, \"summary\": ")
                .doesNotContain("scheduled_at");
    }

    @Test
    void a_scrape_does_not_wait_for_an_unreachable_member() throws IOException {
        assertThat(get("/verdict")).contains("\"state\": \"healthy\"");
        CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
        node.onForward = timedOut::join;
        node.documents.clear();
        node.time.advance(Duration.ofSeconds(15));
        assertThat(get("/metrics")).containsPattern("tamada_cluster_health\\{.*} 0");
        node.time.advance(Duration.ofHours(1));
        assertThat(get("/metrics"))
                .contains("patroni_primary")
                .doesNotContain("tamada_cluster_health");
        timedOut.complete(true);
        assertThat(get("/verdict")).contains("\"state\": \"degraded\"");
    }

    @Test
    void an_old_position_is_not_mistaken_for_lag() throws IOException {
        node.documents.put("pg1/health", STANDBY.formatted(1));
        node.documents.put("pg1/patroni", STANDBY.formatted(END));
        assertThat(get("/verdict")).contains("\"state\": \"healthy\"");
    }

    @Test
    void a_stale_view_is_never_healthy() throws IOException {
        node.status = Statuses.primary().at(node.time).view(view.build()).staleView().build();
        assertThat(get("/verdict"))
                .contains("\"state\": \"degraded\"", "dcs_unreachable", "\"possible\": false");
    }

    @Test
    void a_member_that_has_never_read_the_dcs_still_answers() throws IOException {
        node.status = Statuses.replica().at(node.time).view(null).build();
        assertThat(get("/verdict")).contains("\"state\": \"unavailable\"", "dcs_unreachable");

        node.status = Statuses.primary().at(node.time).view(view.build()).build();
        assertThat(get("/verdict")).as("after the first read").contains("\"state\": \"healthy\"");
    }

    @Test
    void a_scrape_repeats_no_verdict_from_before_the_first_read() throws IOException {
        node.status = Statuses.replica().at(node.time).view(null).build();
        assertThat(get("/verdict")).contains("\"state\": \"unavailable\"");
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        node.onForward = answered::join;
        node.status = Statuses.primary().at(node.time).view(view.build()).build();

        String metrics = get("/metrics");
        answered.complete(true);

        assertThat(metrics).contains("patroni_primary").doesNotContain("tamada_cluster_health");
    }

    @Test
    void only_a_missing_member_is_removed() throws IOException {
        MemberExtras tamada = MemberExtras.builder().software("tamada").build();
        view.member(MemberStatus.builder(Statuses.PG0).extra(tamada).build());
        node.status =
                Statuses.primary()
                        .at(node.time)
                        .config(Map.of("slots", Map.of("kept", Map.of("type", "physical"))))
                        .view(view.withoutMember(Statuses.PG1).build())
                        .build();
        assertThat(remove("7")).isEqualTo(400);
        assertThat(remove("\"PG0\"")).isEqualTo(409);
        assertThat(remove("\"kept\"")).isEqualTo(409);
        assertThat(remove("\"nobody\"")).isEqualTo(404);
        assertThat(node.requests).isEmpty();

        node.engine =
                _ -> {
                    node.status =
                            Statuses.primary()
                                    .at(node.time)
                                    .view(view.status(ClusterStatus.UNKNOWN).build())
                                    .build();
                    return CompletableFuture.completedFuture(new OperatorRequest.Outcome.Done());
                };
        assertThat(remove("\"pg1\"")).isEqualTo(200);
        assertThat(node.requests).containsExactly(new OperatorRequest.RemoveMember(Statuses.PG1));
    }

    private int remove(String name) throws IOException {
        return RawHttp.send(
                        server.address(), "POST", "/remove-member", "{\"member\": " + name + "}")
                .status();
    }

    @Test
    void a_missing_member_keeps_its_name() throws IOException {
        node.publishEvent(
                new HaEvent.MemberChanged(Instant.EPOCH, MemberName.of("PG-2"), null, null));
        view.status(new ClusterStatus(Lsn.of(END), Map.of(), Set.of("pg0", "pg1", "pg_2")));
        node.status = Statuses.primary().at(node.time).view(view.build()).build();
        assertThat(get("/verdict")).contains("\"state\": \"degraded\"", "\"missing\": [\"PG-2\"]");
        assertThat(get("/cluster")).doesNotContain("PG-2");
    }
}
