package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.client.Changed;
import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.ConfigCheck;
import io.tamada.client.ConfigTrial;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.ReinitRequest;
import io.tamada.client.RestartOptions;
import io.tamada.client.RestartRequest;
import io.tamada.client.Sleeper;
import io.tamada.client.StandbySource;
import io.tamada.client.SwitchoverRequest;
import io.tamada.client.Verdict;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.operations.health.HealthReasons;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The calls of [ClusterClient] that no command makes in this form.
class ClientCallsTest {

    private static final String WORK_MEM = "postgresql.parameters.work_mem";

    @TempDir Path home;
    CtlFixture bench;
    ClusterClient client;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair().reporting();
        client = bench.client();
    }

    @AfterEach
    void end() {
        client.close();
        bench.close();
    }

    /// No time passes here, so only the watch can end a wait.
    @Test
    void a_wait_ends_when_the_dcs_reports_a_change() {
        bench.api("pg0").answer("PATCH /config", 200, "{}");
        Deque<String> members = new ArrayDeque<>(List.of("members/pg0", "members/pg1"));
        Sleeper untilWoken =
                (_, woken) -> {
                    if (woken.tryAcquire()) {
                        return true;
                    }
                    String key = members.remove();
                    bench.key(key, bench.valueOf(key).replaceFirst("\\{", "{\"pause\":true,"));
                    return woken.tryAcquire();
                };
        try (ClusterClient waiting = bench.builder().time(bench.time, untilWoken).open()) {
            assertThat(waiting.prepare().pause().run().outcome()).isEqualTo(Outcome.DONE);
        }
        assertThat(members).isEmpty();
    }

    @Test
    void a_dotted_key_is_a_path() {
        assertThat(
                        client.editConfig(
                                        Map.of(
                                                WORK_MEM,
                                                "8MB",
                                                "postgresql.parameters.auto_explain.log_min_duration",
                                                5))
                                .outcome())
                .isEqualTo(Outcome.DONE);
        assertThat(client.config().section("postgresql", "parameters").root())
                .isEqualTo(
                        Map.of(
                                "max_connections",
                                100L,
                                "work_mem",
                                "8MB",
                                "auto_explain.log_min_duration",
                                5L));
        assertThat(client.config().root()).doesNotContainKey(WORK_MEM);

        assertThat(client.editConfig(Collections.singletonMap(WORK_MEM, null)).isSuccess())
                .isTrue();
        assertThat(bench.valueOf("config")).doesNotContain("work_mem");
    }

    @Test
    void a_dotted_key_that_would_be_stored_as_it_is_is_refused_and_can_be_deleted() {
        ConfigDocument flat = ConfigDocument.of(Map.of(WORK_MEM, "8MB"));

        assertThat(client.editConfig(config -> config.patched(flat)).message())
                .contains("write it as nested keys");
        assertThat(
                        client.editConfig(
                                        Map.of("postgresql", Map.of("parameters.work_mem", "8MB")))
                                .outcome())
                .isEqualTo(Outcome.REFUSED);
        assertThat(bench.valueOf("config")).doesNotContain("work_mem");

        assertThat(client.forceConfig(config -> config.patched(flat)).isSuccess()).isTrue();
        assertThat(client.config().root()).containsKey(WORK_MEM);
        assertThat(client.editConfig(Collections.singletonMap(WORK_MEM, null)).isSuccess())
                .isTrue();
        assertThat(bench.valueOf("config")).doesNotContain("work_mem");
    }

    @Test
    void a_check_asks_the_members_and_stores_nothing() {
        bench.api("pg0").answer("POST /config-check", 200, "{\"rejected\": [\"work_mem: bad\"]}");

        ConfigCheck check = client.checkConfig(config -> config.with(WORK_MEM, "lots"));

        assertThat(check.changes()).containsExactly(WORK_MEM + ": (not set) -> lots");
        assertThat(check.findings()).contains(Verdict.problem("pg0", "work_mem: bad", ""));
        assertThat(bench.valueOf("config")).doesNotContain("lots");
    }

    @Test
    void a_prepared_edit_is_not_stored_over_a_concurrent_one() {
        Operation<ConfigCheck> edit =
                client.prepare()
                        .editConfig(config -> config.with("loop_wait", 5), ConfigTrial.NONE);
        bench.key("config", "{\"ttl\":40}");

        assertThat(edit.run().message()).contains("concurrent changes");
        assertThat(bench.valueOf("config")).isEqualTo("{\"ttl\":40}");
    }

    @Test
    void a_refused_edit_does_not_claim_that_a_default_is_used() {
        for (Map<String, ?> patch :
                List.<Map<String, ?>>of(
                        Map.of("ttl", "soon"),
                        Map.of("check_timeline", "maybe"),
                        Map.of("profile", "slow"),
                        Map.of("slots", Map.of("Bad", Map.of())),
                        Map.of("ignore_slots", List.of("bad")))) {
            assertThat(client.editConfig(patch))
                    .satisfies(
                            result -> assertThat(result.outcome()).isEqualTo(Outcome.REFUSED),
                            result ->
                                    assertThat(result.message())
                                            .contains(patch.keySet())
                                            .doesNotContain("using", "ignored"));
        }
    }

    @Test
    void results_describe_themselves_without_secrets() {
        bench.key(
                "config", "{\"postgresql\":{\"parameters\":{\"archive_command\":\"put s3cret\"}}}");
        bench.key(
                "members/pg1",
                bench.valueOf("members/pg1").replace("postgres://", "postgres://user:s3cret@"));
        ClusterSnapshot seen = client.snapshot();

        assertThat(seen.toString()).contains("pg0 (leader, running)", "pg1 (replica, streaming)");
        assertThat(client.diagnose(seen).toString()).contains("of 2 members healthy");
        assertThat(client.explain(seen, seen.members()).kindsOfChanges()).isEmpty();
        assertThat(
                        List.<Object>of(
                                seen,
                                client.diagnose(seen),
                                client.explain(seen, seen.members()),
                                RestartRequest.of(RestartOptions.NOW),
                                ReinitRequest.DEFAULT))
                .allSatisfy(value ->
                        assertThat(value.toString())
                                .startsWith(value.getClass().getSimpleName() + "[")
                                .doesNotContain("s3cret"));
    }

    @Test
    void the_requests_to_a_member_carry_their_conditions() {
        FakeMembers standby =
                bench.api("pg1")
                        .answer("POST /restart", 202, "")
                        .answer("DELETE /restart", 200, "")
                        .answer("POST /reload", 202, "");
        RestartOptions options =
                RestartOptions.NOW
                        .ifPending()
                        .ifOlderThan("17.2")
                        .scheduledAt(OffsetDateTime.parse("2030-01-01T00:00:00Z"));

        assertThat(client.restart("pg1", options).outcome()).isEqualTo(Outcome.ACCEPTED);
        assertThat(client.cancelRestart("pg1").outcome()).isEqualTo(Outcome.DONE);
        assertThat(client.reload("pg1").outcome()).isEqualTo(Outcome.ACCEPTED);

        assertThat(standby.requests())
                .containsExactly(
                        "POST /restart {\"restart_pending\": true, \"postgres_version\": \"17.2\", \"schedule\": \"2030-01-01T00:00:00+00:00\"}",
                        "DELETE /restart",
                        "POST /reload");
    }

    @Test
    void a_switchover_carries_its_maximum_gap_and_is_requested_once() {
        FakeMembers leader = bench.api("pg0").answer("POST /switchover", 200, "done");
        SwitchoverRequest request = SwitchoverRequest.to("pg1");

        assertThat(client.switchover(request.withMaxGap(Duration.ZERO)))
                .isEqualTo(
                        new OperationResult(
                                Outcome.REFUSED,
                                Reason.INVALID_REQUEST,
                                Changed.NO,
                                false,
                                "maxGap must be at least 1 second"));
        assertThatThrownBy(() ->
                        client.prepare()
                                .switchover(client.snapshot(), request.withMaxGap(Duration.ZERO)))
                .isInstanceOf(ClientException.InvalidRequest.class);
        Operation<?> switchover =
                client.prepare()
                        .switchover(client.snapshot(), request.withMaxGap(Duration.ofSeconds(5)));
        assertThat(leader.requests()).noneMatch(sent -> sent.startsWith("POST"));

        assertThat(switchover.start()).isEqualTo(switchover.run());
        assertThat(leader.requests())
                .filteredOn(sent -> sent.startsWith("POST"))
                .containsExactly(
                        "POST /switchover {\"candidate\": \"pg1\", \"leader\": \"pg0\", \"max_gap\": 5}");
    }

    @Test
    void a_cluster_is_demoted_to_follow_an_archive() {
        FakeMembers leader = bench.api("pg0").answer("PATCH /config", 200, "{}");

        assertThat(
                        client.prepare()
                                .demoteCluster(StandbySource.archive("fetch %f %p"))
                                .start()
                                .outcome())
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(leader.requests())
                .containsExactly(
                        "PATCH /config {\"standby_cluster\": {\"restore_command\": \"fetch %f %p\"}}");
    }

    @Test
    void the_verdict_names_a_member_that_does_not_respond() {
        bench.api("pg1").close();

        assertThat(client.health().reasons())
                .anyMatch(reason ->
                        reason.about().equals("pg1")
                                && reason.alarm().is(HealthReasons.UNREACHABLE));
    }
}
