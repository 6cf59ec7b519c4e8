package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.client.Changed;
import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterListener;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.ClusterState;
import io.tamada.client.ConfigCheck;
import io.tamada.client.ConfigTrial;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.RestartOptions;
import io.tamada.client.RestartRequest;
import io.tamada.client.RollingRestartOptions;
import io.tamada.client.StandbySource;
import io.tamada.client.SwitchoverRequest;
import io.tamada.ha.dcs.Subscription;
import io.tamada.testkit.internal.StoreNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a program can read from a result: the reason, what has changed, and whether to try again.
class ClientResultsTest {
    private static final String PARAMETERS = "postgresql.parameters.";

    @TempDir private Path home;
    private final AtomicBoolean dcsDown = new AtomicBoolean();
    private CtlFixture bench;
    private ClusterClient client;

    @BeforeEach
    void begin() {
        bench =
                new CtlFixture(
                                home,
                                _ ->
                                        dcsDown.get()
                                                ? new StoreNetwork.Fate.RequestLost()
                                                : StoreNetwork.AT_ONCE)
                        .pair()
                        .reporting();
        client = bench.client();
    }

    @AfterEach
    void end() {
        client.close();
        bench.close();
    }

    private static void assertResult(
            OperationResult result,
            Outcome outcome,
            Reason reason,
            Changed changed,
            boolean retriable) {
        assertThat(result)
                .isEqualTo(
                        new OperationResult(outcome, reason, changed, retriable, result.message()));
    }

    @Test
    void a_refusal_names_the_parameters_of_the_java_api() {
        assertThat(client.demoteCluster(new StandbySource(null, null, null, null, null)).message())
                .isEqualTo("At least host, port or restoreCommand should be specified");
    }

    @ParameterizedTest
    @CsvSource({
        "503, busy, any words, REFUSED, BUSY, NO, true",
        "503, not_ready, restart failed, REFUSED, NOT_READY, NO, true",
        "503, failed, postgres is still starting, REFUSED, FAILED, MAYBE, false",
        "503, result_unknown, any words, UNKNOWN, TIMED_OUT, MAYBE, false",
        "503, nothing_to_do, any words, DONE, ALREADY_DONE, NO, false",
        "401, of_a_later_release, any words, REFUSED, ACCESS_DENIED, NO, false",
        "401, '', not authenticated, REFUSED, ACCESS_DENIED, NO, false",
        "403, '', Access is denied, REFUSED, ACCESS_DENIED, NO, false",
        "400, '', Unknown filter, REFUSED, INVALID_REQUEST, NO, false",
        "409, '', Another restart is already scheduled, REFUSED, ALREADY_SCHEDULED, NO, false",
        "503, '', postgres is still starting, REFUSED, NOT_READY, NO, true",
        "503, '', reinitialize already in progress, REFUSED, BUSY, NO, true",
        "503, '', restart failed, REFUSED, FAILED, MAYBE, false",
        "503, '', restart status unknown after 9 seconds, UNKNOWN, TIMED_OUT, MAYBE, false",
        "200, '', restarted successfully, DONE, OK, YES, false"
    })
    void the_reason_comes_from_the_error_code_or_else_from_the_http_status(
            int status,
            String code,
            String body,
            Outcome outcome,
            Reason reason,
            Changed changed,
            boolean retriable) {
        bench.api("pg1").answer("POST /restart", status, code, body);

        assertResult(
                client.restart("pg1", RestartOptions.NOW), outcome, reason, changed, retriable);
    }

    @Test
    void an_unknown_result_is_retriable_only_if_a_second_call_cannot_act_twice() {
        bench.api("pg0").answer("POST /switchover", 503, "result_unknown", "");

        assertThat(client.switchover(SwitchoverRequest.to("pg1")).isRetriable()).isTrue();
        assertThat(client.switchover(SwitchoverRequest.toBest()).isRetriable()).isFalse();
    }

    @Test
    void a_rolling_restart_that_stops_half_way_says_that_it_has_changed_something() {
        bench.api("pg1").answer("POST /restart", 200, "");
        bench.api("pg0").answer("POST /restart", 401, "");
        bench.key(
                "members/pg1",
                bench.valueOf("members/pg1")
                        .replaceFirst("\\{", "{\"tags\":{\"nofailover\":true},"));

        assertResult(
                client.rollingRestart(new RollingRestartOptions(true, null, Duration.ofSeconds(5))),
                Outcome.REFUSED,
                Reason.ACCESS_DENIED,
                Changed.YES,
                false);
    }

    @Test
    void a_rolling_restart_is_not_to_be_retried_past_a_member_that_has_not_recovered() {
        bench.key(
                "members/pg1",
                bench.valueOf("members/pg1")
                        .replaceFirst("\\{", "{\"tags\":{\"nofailover\":true},"));
        FakeMembers standby = bench.api("pg1");
        standby.answer("POST /restart", 200, "")
                .effect(
                        "POST /restart",
                        () ->
                                standby.answer("GET /patroni", 200, "{}")
                                        .answer("GET /health", 200, "{}"));

        assertResult(
                client.rollingRestart(
                        new RollingRestartOptions(false, "15.19", Duration.ofSeconds(5))),
                Outcome.REFUSED,
                Reason.TIMED_OUT,
                Changed.YES,
                false);
    }

    @Test
    void a_switchover_to_the_leader_of_an_old_snapshot_is_not_already_done() {
        ClusterSnapshot old = client.snapshot();
        bench.key("leader", "pg1");

        assertThatThrownBy(() -> client.prepare().switchover(old, SwitchoverRequest.to("pg0")))
                .isInstanceOfSatisfying(
                        ClientException.InvalidRequest.class,
                        e -> assertThat(e.reason()).isEqualTo(Reason.CONFLICT));
    }

    /// Has the member drop the connection after it has received the request.
    private static void losesResponse(FakeMembers member, String request, Runnable before) {
        member.effect(
                request,
                () -> {
                    before.run();
                    throw new IllegalStateException("no response");
                });
    }

    @Test
    void a_resume_that_the_leader_has_received_may_have_ended_the_pause() {
        bench.key("config", "{\"pause\":true}");
        losesResponse(bench.api("pg0"), "PATCH /config", () -> {});

        assertThat(client.resume().changed()).isEqualTo(Changed.MAYBE);
        assertThat(bench.api("pg1").commands()).isEmpty();
    }

    @Test
    void a_cancellation_that_the_timeout_cuts_short_may_have_taken_effect() {
        bench.key(
                "failover", "{\"leader\":\"pg0\",\"scheduled_at\":\"2030-01-01T00:00:00+00:00\"}");
        losesResponse(
                bench.api("pg0"),
                "DELETE /switchover",
                () -> bench.time.advance(Duration.ofSeconds(5)));

        assertResult(
                client.withTimeout(Duration.ofSeconds(3)).cancelSwitchover(),
                Outcome.UNKNOWN,
                Reason.TIMED_OUT,
                Changed.MAYBE,
                true);
    }

    @Test
    void a_restart_that_was_cancelled_but_not_rescheduled_is_reported_as_a_change() {
        bench.api("pg1").answer("DELETE /restart", 200, "").answer("POST /restart", 400, "");
        RestartRequest later =
                RestartRequest.of(
                                RestartOptions.NOW.scheduledAt(
                                        OffsetDateTime.parse("2030-01-01T00:00:00+00:00")))
                        .replacingScheduled();

        assertThat(
                        client.prepare()
                                .restart(List.of(client.snapshot()), m -> !m.isPrimary(), later)
                                .run()
                                .changed())
                .isEqualTo(Changed.YES);
    }

    @Test
    void a_rolling_restart_waits_until_the_keys_show_the_replacement_of_a_synchronous_standby() {
        String standby =
                bench.valueOf("members/pg1")
                        .replaceFirst("\\{", "{\"tags\":{\"nofailover\":true},");
        bench.key("members/pg1", standby);
        bench.key("members/pg2", standby.replace(bench.api("pg1").url(), "API")).reporting();
        String streaming = bench.valueOf("members/pg2");
        bench.key("config", "{\"synchronous_mode\":true}")
                .key("sync", "{\"leader\":\"pg0\",\"sync_standby\":\"pg1\"}");
        bench.api("pg2").answer("POST /restart", 200, "");
        bench.api("pg1").answer("POST /restart", 401, "");
        try (ClusterClient stale =
                bench.client(step -> {
                    if (step.startsWith("[2/3]")) {
                        bench.key("members/pg2", streaming.replace("streaming", ""));
                        bench.whileWaiting(5, () -> bench.key("members/pg2", streaming));
                    }
                })) {
            assertThat(
                            stale.rollingRestart(
                                            new RollingRestartOptions(
                                                    true, null, Duration.ofSeconds(5)))
                                    .reason())
                    .isEqualTo(Reason.ACCESS_DENIED);
        }
    }

    @Test
    void every_operation_succeeds_if_the_cluster_is_already_in_the_requested_state() {
        bench.api("pg1").answer("DELETE /restart", 404, "");

        assertThat(
                        List.of(
                                client.resume(),
                                client.switchover(SwitchoverRequest.to("pg0")),
                                client.failover("pg0"),
                                client.cancelSwitchover(),
                                client.cancelRestart("pg1"),
                                client.promoteCluster(),
                                client.editConfig(Map.of("ttl", 30)),
                                client.removeMember("pg9")))
                .allSatisfy(result ->
                        assertResult(result, Outcome.DONE, Reason.ALREADY_DONE, Changed.NO, false));
        assertThat(client.checkSwitchover(SwitchoverRequest.to("pg0")).isPossible()).isTrue();
        assertThat(bench.api("pg0").commands()).isEmpty();
    }

    @Test
    void a_switchover_to_a_leader_that_is_about_to_change_is_not_already_done() {
        bench.key("failover", "{\"leader\":\"pg0\",\"member\":\"pg1\"}");

        assertResult(
                client.switchover(SwitchoverRequest.to("pg0")),
                Outcome.REFUSED,
                Reason.BUSY,
                Changed.NO,
                true);
    }

    @Test
    void a_switchover_to_a_leader_whose_host_is_lost_is_not_already_done() {
        bench.api("pg0").close();

        assertResult(client.failover("pg0"), Outcome.REFUSED, Reason.UNREACHABLE, Changed.NO, true);
    }

    @Test
    void only_the_same_scheduled_restart_is_already_done() {
        String at = "2030-01-01T00:00:00+00:00";
        bench.key(
                "members/pg1",
                bench.valueOf("members/pg1")
                        .replaceFirst(
                                "\\{", "{\"scheduled_restart\":{\"schedule\":\"" + at + "\"},"));
        bench.api("pg1").answer("POST /restart", 409, "");
        RestartOptions same = RestartOptions.NOW.scheduledAt(OffsetDateTime.parse(at));

        assertThat(client.restart("pg1", same).reason()).isEqualTo(Reason.ALREADY_DONE);
        assertThat(client.restart("pg1", same.ifPending()).reason())
                .isEqualTo(Reason.ALREADY_SCHEDULED);
    }

    @Test
    void a_repeated_demotion_still_reports_wal_that_the_other_site_lacks() {
        bench.key("members/pg0", bench.valueOf("members/pg0").replace("primary", "standby_leader"));
        bench.key(
                "config",
                "{\"standby_cluster\":{\"restore_command\":\"fetch\",\"handover_from\":\"pg0\"}}");
        assertThat(client.demoteCluster(StandbySource.archive("fetch")).reason())
                .isEqualTo(Reason.FAILED);

        bench.key("config", "{\"standby_cluster\":{\"restore_command\":\"fetch\"}}");
        assertThat(client.demoteCluster(StandbySource.archive("fetch")).reason())
                .isEqualTo(Reason.ALREADY_DONE);
        assertThat(client.demoteCluster(StandbySource.archive("other")).reason())
                .isEqualTo(Reason.INVALID_STATE);
    }

    @Test
    void a_pause_through_patroni_is_retried_after_a_concurrent_edit() {
        FakeMembers leader = bench.api("pg0");
        leader.answer("PATCH /config", 409, "")
                .effect("PATCH /config", () -> leader.answer("PATCH /config", 200, "{}"));

        assertThat(client.prepare().pause().start().reason()).isEqualTo(Reason.OK);
    }

    /// Runs the second edit between the read and the write of the first.
    private OperationResult raced(String key, Object value, Map<String, ?> second) {
        return client.editConfig(config -> {
            assertThat(client.editConfig(second).isSuccess()).isTrue();
            return config.with(key, value);
        });
    }

    @Test
    void concurrent_edits_of_different_keys_are_both_kept() {
        assertThat(
                        raced(
                                        PARAMETERS + "work_mem",
                                        "8MB",
                                        Map.of(PARAMETERS + "wal_buffers", "1MB", "ttl", 40))
                                .reason())
                .isEqualTo(Reason.OK);

        assertThat(client.config().at(PARAMETERS + "work_mem")).isEqualTo("8MB");
        assertThat(client.config().at(PARAMETERS + "wal_buffers")).isEqualTo("1MB");
        assertThat(client.config().at("ttl")).isEqualTo(40L);
    }

    @Test
    void the_last_parameter_is_deleted_while_another_is_added() {
        Operation<ConfigCheck> deletion =
                client.prepare()
                        .editConfig(
                                config -> config.with(PARAMETERS + "max_connections", null),
                                ConfigTrial.NONE);
        assertThat(client.editConfig(Map.of(PARAMETERS + "work_mem", "8MB")).isSuccess()).isTrue();

        assertThat(deletion.run().reason()).isEqualTo(Reason.OK);
        assertThat(client.config().at("postgresql.parameters"))
                .isEqualTo(Map.of("work_mem", "8MB"));
    }

    @Test
    void concurrent_edits_of_one_key_conflict_unless_they_agree() {
        assertResult(
                raced("ttl", 50, Map.of("ttl", 40)),
                Outcome.REFUSED,
                Reason.CONFLICT,
                Changed.NO,
                true);
        assertThat(client.config().at("ttl")).isEqualTo(40L);

        assertThat(raced("ttl", 60, Map.of("ttl", 60)).reason()).isEqualTo(Reason.ALREADY_DONE);
    }

    @Test
    void edits_that_are_invalid_only_together_conflict() {
        bench.key("config", "{\"ttl\":60,\"loop_wait\":10,\"retry_timeout\":10}");

        assertThat(raced("retry_timeout", 25, Map.of("ttl", 30)).reason())
                .isEqualTo(Reason.CONFLICT);
        assertThat(client.config().at("retry_timeout")).isEqualTo(10L);
    }

    @Test
    void the_members_try_a_prepared_edit_again_together_with_a_concurrent_one() {
        Operation<ConfigCheck> edit =
                client.prepare()
                        .editConfig(
                                config ->
                                        config.with(
                                                PARAMETERS + "superuser_reserved_connections", 60),
                                ConfigTrial.IF_NEEDED);
        assertThat(client.editConfig(Map.of(PARAMETERS + "max_connections", 50)).isSuccess())
                .isTrue();
        bench.api("pg0")
                .answer("POST /config-check", 200, "{\"rejected\":[\"too many are reserved\"]}");

        assertResult(edit.run(), Outcome.REFUSED, Reason.CONFLICT, Changed.NO, true);
        assertThat(bench.valueOf("config")).doesNotContain("reserved");
    }

    @Test
    void a_duration_is_seconds_for_the_agent_and_has_a_unit_for_postgres() {
        assertThat(
                        client.editConfig(
                                        Map.of(
                                                "ttl",
                                                Duration.ofMinutes(1),
                                                PARAMETERS + "statement_timeout",
                                                Duration.ofSeconds(30),
                                                PARAMETERS + "auto_explain.log_min_duration",
                                                Duration.ofMillis(250)))
                                .reason())
                .isEqualTo(Reason.OK);
        assertThat(client.editConfig(config -> config.with("ttl", Duration.ofSeconds(60))).reason())
                .isEqualTo(Reason.ALREADY_DONE);

        assertThat(client.config().at("ttl")).isEqualTo(60L);
        assertThat(client.config().at(PARAMETERS + "statement_timeout")).isEqualTo("30s");
        assertThat(client.config().at(PARAMETERS + "auto_explain.log_min_duration"))
                .isEqualTo("250ms");
    }

    @Test
    void a_timeout_ends_the_wait_and_says_what_was_changed() {
        bench.api("pg0").answer("PATCH /config", 200, "{}");
        long begun = bench.time.nanos();

        assertResult(
                client.withTimeout(Duration.ofSeconds(3)).pause(),
                Outcome.UNKNOWN,
                Reason.TIMED_OUT,
                Changed.YES,
                true);
        assertThat(Duration.ofNanos(bench.time.nanos() - begun)).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void a_trial_that_the_timeout_cuts_short_stores_nothing() {
        bench.api("pg0")
                .effect("POST /config-check", () -> bench.time.advance(Duration.ofSeconds(5)));

        assertResult(
                client.withTimeout(Duration.ofSeconds(3))
                        .editConfig(Map.of(PARAMETERS + "work_mem", "8MB")),
                Outcome.REFUSED,
                Reason.TIMED_OUT,
                Changed.NO,
                true);
        assertThat(bench.valueOf("config")).doesNotContain("work_mem");
    }

    @Test
    void the_timeout_of_the_builder_bounds_each_call() {
        bench.api("pg0").answer("PATCH /config", 200, "{}");
        long begun = bench.time.nanos();

        try (ClusterClient bounded = bench.builder().timeout(Duration.ofSeconds(3)).open()) {
            assertThat(List.of(bounded.pause().reason(), bounded.pause().reason()))
                    .containsOnly(Reason.TIMED_OUT)
                    .allMatch(Reason::isTransient);
        }
        assertThat(Duration.ofNanos(bench.time.nanos() - begun)).isEqualTo(Duration.ofSeconds(6));
    }

    @Test
    void the_timeout_excludes_the_time_between_the_plan_and_its_start() {
        bench.api("pg0").answer("PATCH /config", 200, "{}");
        Operation<?> pause = client.withTimeout(Duration.ofSeconds(3)).prepare().pause();
        bench.time.advance(Duration.ofMinutes(1));

        assertThat(pause.start().reason()).isEqualTo(Reason.OK);
    }

    @Test
    void a_timeout_also_bounds_a_read() {
        dcsDown.set(true);
        long begun = bench.time.nanos();

        assertThatThrownBy(client.withTimeout(Duration.ofSeconds(2))::state)
                .isInstanceOf(ClientException.Unavailable.class);
        assertThat(Duration.ofNanos(bench.time.nanos() - begun)).isEqualTo(Duration.ofSeconds(2));
        assertResult(
                client.withTimeout(Duration.ofSeconds(2)).pause(),
                Outcome.REFUSED,
                Reason.TIMED_OUT,
                Changed.NO,
                true);
    }

    @Test
    void the_wait_for_health_continues_during_a_dcs_outage_and_reports_the_verdict() {
        bench.api("pg1").close();
        dcsDown.set(true);
        bench.whileWaiting(100, () -> dcsDown.set(false));

        OperationResult result = client.awaitHealthy(Duration.ofSeconds(12));

        assertResult(result, Outcome.UNKNOWN, Reason.TIMED_OUT, Changed.NO, true);
        assertThat(result.message()).contains("degraded", "pg1: the REST API is unreachable");
    }

    @Test
    void a_watch_reports_that_the_dcs_is_lost_and_back() throws InterruptedException {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        ClusterListener listener =
                new ClusterListener() {
                    @Override
                    public void changed(ClusterState state) {
                        heard.add("state");
                        throw new ClientException("a failure of the listener is no outage");
                    }

                    @Override
                    public void dcsLost(ClientException cause) {
                        heard.add("lost");
                    }

                    @Override
                    public void dcsBack() {
                        heard.add("back");
                    }
                };
        try (Subscription _ = client.watch(listener)) {
            assertThat(heard.take()).isEqualTo("state");
            dcsDown.set(true);
            bench.key("status", "{\"optime\":50331745}");
            assertThat(heard.take()).isEqualTo("lost");
            dcsDown.set(false);
            bench.key("status", "{\"optime\":50331746}");
            assertThat(List.of(heard.take(), heard.take())).containsExactly("back", "state");
        }
    }
}
