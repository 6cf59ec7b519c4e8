package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.Changed;
import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The removal of a member from a cluster with an external DCS.
class RemoveMemberTest {
    private static final String RELEASE = "POST /remove-member";

    @TempDir private Path home;
    private Bench bench;
    private FakeMembers leader;
    private ClusterClient client;

    @BeforeEach
    void begin() {
        bench = new Bench(home).pair().reporting();
        bench.key(
                "members/pg0",
                bench.valueOf("members/pg0").replaceFirst("\\{", "{\"software\":\"Tamada 1.0\","));
        bench.key("status", "{\"optime\":50331744,\"retain_slots\":[\"pg0\",\"pg1\"]}");
        leader = bench.api("pg0").answer(RELEASE, 200, "");
        leader.effect(
                RELEASE,
                () -> {
                    if (wasReleased()) {
                        bench.key("status", "{\"optime\":50331744,\"retain_slots\":[\"pg0\"]}");
                    }
                });
        bench.whileWaiting(1000, () -> {});
        client = bench.client();
    }

    @AfterEach
    void end() {
        client.close();
        bench.close();
    }

    private boolean wasReleased() {
        return leader.commands().contains(RELEASE + " {\"member\": \"pg1\"}");
    }

    private void shutDown() {
        bench.key("members/pg1", bench.valueOf("members/pg1").replace("running", "stopped"));
        bench.api("pg1").close();
    }

    private void assertRefusedUntouched(String member, Reason reason) {
        OperationResult result = client.removeMember(member);
        assertThat(result.reason()).as(result.message()).isEqualTo(reason);
        assertThat(result.changed()).isEqualTo(Changed.NO);
        assertThat(bench.valueOf("members/pg1")).isNotEmpty();
        assertThat(wasReleased()).isFalse();
    }

    @Test
    void aMemberThatWasShutDownIsRemovedWithoutWaitingForItsKeyAndAgain() {
        shutDown();
        assertThat(client.health().reasons())
                .filteredOn(reason -> reason.about().equals("pg1"))
                .allSatisfy(reason ->
                        assertThat(reason.alarm().text())
                                .contains("remove-member")
                                .doesNotContain("firewall"))
                .isNotEmpty();

        assertThat(bench.run("remove-member pg1 --force").code()).isZero();

        assertThat(bench.valueOf("members/pg1")).isEmpty();
        assertThat(wasReleased()).isTrue();
        assertThat(client.removeMember("pg1").reason()).isEqualTo(Reason.ALREADY_DONE);
        assertThat(bench.run("remove-member pg1").code()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "pg0, IS_LEADER",
        "pg1, MEMBER_RUNNING",
        "PG1, MEMBER_RUNNING",
        "' ', INVALID_REQUEST"
    })
    void aMemberThatRunsIsRefused(String member, Reason reason) {
        assertRefusedUntouched(member, reason);
    }

    @Test
    void aMemberThatOnlyThisClientCannotReachIsKept() {
        bench.api("pg1").close();
        assertRefusedUntouched("pg1", Reason.MEMBER_RUNNING);
    }

    @Test
    void aServerThatStreamsWithoutItsAgentIsKept() {
        shutDown();
        leader.answer(
                "GET /patroni",
                200,
                "{\"replication\":[{\"application_name\":\"pg1\",\"state\":\"streaming\"}]}");
        assertRefusedUntouched("pg1", Reason.MEMBER_RUNNING);
    }

    @Test
    void nothingIsRemovedWithoutALeader() {
        shutDown();
        bench.key("leader", "");
        assertRefusedUntouched("pg1", Reason.NO_LEADER);
    }

    @Test
    void aWrongPasswordChangesNothing() {
        shutDown();
        leader.answer(RELEASE, 401, "");
        assertRefusedUntouched("pg1", Reason.ACCESS_DENIED);
    }

    @Test
    void aPermanentSlotIsNotOursToDelete() {
        shutDown();
        bench.key("config", "{\"slots\":{\"pg1\":{\"type\":\"physical\"}}}");
        assertRefusedUntouched("pg1", Reason.INVALID_STATE);
    }

    @Test
    void nobodyIsToldToStopTheLastStandbyOfStrictMode() {
        bench.key("config", "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}");
        bench.key("sync", "{\"leader\":\"pg0\",\"sync_standby\":\"pg1\"}");
        assertRefusedUntouched("pg1", Reason.MEMBER_NEEDED);
    }

    @Test
    void nobodyIsToldToStopAStandbyThatStrictModeNeedsAndHasNotListedYet() {
        bench.key("config", "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}");
        assertRefusedUntouched("pg1", Reason.MEMBER_NEEDED);

        String streaming = bench.valueOf("members/pg1");
        bench.key("members/pg2", "{\"state\":\"stopped\"}");
        assertRefusedUntouched("pg1", Reason.NOT_READY);

        bench.key("members/pg2", streaming);
        assertRefusedUntouched("pg1", Reason.MEMBER_RUNNING);
    }

    @Test
    void aStandbyInTheWrongSiteIsNoReplacement() {
        bench.key(
                "config",
                "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true,\"synchronous_cross_site\":\"remote_only\"}");
        String standby = bench.valueOf("members/pg1");
        bench.key("members/pg0", inSite(bench.valueOf("members/pg0"), "a"))
                .key("members/pg1", inSite(standby, "b"))
                .key("members/pg2", inSite(standby, "a"));

        assertRefusedUntouched("pg1", Reason.MEMBER_NEEDED);
        assertRefusedUntouched("pg2", Reason.MEMBER_RUNNING);
    }

    private static String inSite(String key, String site) {
        return key.replaceFirst("\\{", "{\"site\":\"" + site + "\",");
    }

    @Test
    void nobodyIsToldToStopAStandbyThatMayHaveToTakeOver() {
        leader.answer("GET /patroni", 200, "{\"state\":\"crashed\"}");
        assertRefusedUntouched("pg1", Reason.NO_LEADER);
        leader.close();
        assertRefusedUntouched("pg1", Reason.NO_LEADER);
        bench.key("leader", "");
        assertRefusedUntouched("pg1", Reason.NO_LEADER);
    }

    @Test
    void theSlotsGoAfterTheSyncKeyAndTheFailsafeListAlsoAcrossInterruptions() {
        shutDown();
        bench.key("config", "{\"synchronous_mode\":true,\"failsafe_mode\":true}");
        bench.key("sync", "{\"leader\":\"pg0\",\"sync_standby\":\"pg1\"}");
        bench.key("failsafe", "{\"pg0\":\"API\",\"pg1\":\"API\"}");
        ClusterClient hurried = client.withTimeout(Duration.ofSeconds(2));

        assertThat(hurried.removeMember("pg1").changed()).isEqualTo(Changed.NO);
        bench.key("sync", "{\"leader\":\"pg0\"}");
        OperationResult halfWay = hurried.removeMember("pg1");
        assertThat(halfWay)
                .isEqualTo(
                        new OperationResult(
                                Outcome.REFUSED,
                                Reason.TIMED_OUT,
                                Changed.YES,
                                true,
                                halfWay.message()));
        assertThat(wasReleased()).isFalse();

        bench.key("failsafe", "{\"pg0\":\"API\"}");
        assertThat(hurried.removeMember("pg1").reason()).isEqualTo(Reason.OK);
        assertThat(wasReleased()).isTrue();
    }
}
