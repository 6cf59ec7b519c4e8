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
    private Bench bench;
    private ClusterClient client;

    @BeforeEach
    void begin() {
        bench =
                new Bench(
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
    void aRefusalNamesTheParameters() {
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
    void theCodeGivesTheReasonAndOtherwiseTheStatus(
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
    void anUnknownResultIsRetriableOnlyIfASecondCallCannotActTwice() {
        bench.api("pg0").answer("POST /switchover", 503, "result_unknown", "");

        assertThat(client.switchover(SwitchoverRequest.to("pg1")).isRetriable()).isTrue();
        assertThat(client.switchover(SwitchoverRequest.toBest()).isRetriable()).isFalse();
    }

    @Test
    void aRollingRestartThatStopsHalfWaySaysThatItHasChangedSomething() {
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
    void aRollingRestartIsNotToBeRetriedPastAMemberThatHasNotRecovered() {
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
    void aFormerLeaderInAnOldSnapshotIsNotTheStateThatWasAskedFor() {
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
    void aResumeThatTheLeaderHasReceivedMayHaveEndedThePause() {
        bench.key("config", "{\"pause\":true}");
        losesResponse(bench.api("pg0"), "PATCH /config", () -> {});

        assertThat(client.resume().changed()).isEqualTo(Changed.MAYBE);
        assertThat(bench.api("pg1").commands()).isEmpty();
    }

    @Test
    void aCancellationThatTheTimeoutCutsShortMayHaveTakenEffect() {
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
    void aScheduleThatWasCancelledAndNotReplacedIsAChange() {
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
    void aRollingRestartWaitsUntilTheKeysShowTheReplacementOfASynchronousStandby() {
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
    void theStateThatAlreadyHoldsIsASuccessForEveryOperation() {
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
    void aLeaderThatIsAboutToChangeIsNotTheStateThatWasAskedFor() {
        bench.key("failover", "{\"leader\":\"pg0\",\"member\":\"pg1\"}");

        assertResult(
                client.switchover(SwitchoverRequest.to("pg0")),
                Outcome.REFUSED,
                Reason.BUSY,
                Changed.NO,
                true);
    }

    @Test
    void aLeaderWhoseHostIsLostIsNotTheStateThatWasAskedFor() {
        bench.api("pg0").close();

        assertResult(client.failover("pg0"), Outcome.REFUSED, Reason.UNREACHABLE, Changed.NO, true);
    }

    @Test
    void onlyTheSameScheduledRestartIsAlreadyDone() {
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
    void aRepeatedDemotionStillReportsWalThatTheOtherSiteLacks() {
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
    void aPauseThroughPatroniOutlastsAConcurrentEdit() {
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
    void concurrentEditsOfDifferentKeysAreBothKept() {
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
    void theLastParameterIsDeletedWhileAnotherIsAdded() {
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
    void concurrentEditsOfOneKeyConflictUnlessTheyAgree() {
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
    void editsThatAreInvalidOnlyTogetherConflict() {
        bench.key("config", "{\"ttl\":60,\"loop_wait\":10,\"retry_timeout\":10}");

        assertThat(raced("retry_timeout", 25, Map.of("ttl", 30)).reason())
                .isEqualTo(Reason.CONFLICT);
        assertThat(client.config().at("retry_timeout")).isEqualTo(10L);
    }

    @Test
    void theMembersTryAPreparedEditAgainTogetherWithAConcurrentOne() {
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
    void aDurationIsSecondsForTheAgentAndHasAUnitForPostgres() {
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
    void aTimeoutEndsTheWaitAndSaysWhatWasChanged() {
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
    void aTrialThatTheTimeoutCutsShortStoresNothing() {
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
    void theTimeoutOfTheBuilderBoundsEachCall() {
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
    void theTimeBetweenThePlanAndItsStartDoesNotCount() {
        bench.api("pg0").answer("PATCH /config", 200, "{}");
        Operation<?> pause = client.withTimeout(Duration.ofSeconds(3)).prepare().pause();
        bench.time.advance(Duration.ofMinutes(1));

        assertThat(pause.start().reason()).isEqualTo(Reason.OK);
    }

    @Test
    void aTimeoutAlsoBoundsARead() {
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
    void theWaitForHealthOutlastsTheDcsAndEndsWithTheVerdict() {
        bench.api("pg1").close();
        dcsDown.set(true);
        bench.whileWaiting(100, () -> dcsDown.set(false));

        OperationResult result = client.awaitHealthy(Duration.ofSeconds(12));

        assertResult(result, Outcome.UNKNOWN, Reason.TIMED_OUT, Changed.NO, true);
        assertThat(result.message()).contains("degraded", "pg1: the REST API is unreachable");
    }

    @Test
    void aWatchReportsThatTheDcsIsLostAndBack() throws InterruptedException {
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
