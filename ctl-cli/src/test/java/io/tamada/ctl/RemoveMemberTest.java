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
    private CtlFixture bench;
    private FakeMembers leader;
    private ClusterClient client;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair().reporting();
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
    void a_stopped_member_is_removed_before_its_key_expires_and_the_call_can_be_repeated() {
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
    void a_member_that_runs_is_refused(String member, Reason reason) {
        assertRefusedUntouched(member, reason);
    }

    @Test
    void a_member_that_only_this_client_cannot_reach_is_kept() {
        bench.api("pg1").close();
        assertRefusedUntouched("pg1", Reason.MEMBER_RUNNING);
    }

    @Test
    void a_server_that_streams_without_its_agent_is_kept() {
        shutDown();
        leader.answer(
                "GET /patroni",
                200,
                "{\"replication\":[{\"application_name\":\"pg1\",\"state\":\"streaming\"}]}");
        assertRefusedUntouched("pg1", Reason.MEMBER_RUNNING);
    }

    @Test
    void nothing_is_removed_without_a_leader() {
        shutDown();
        bench.key("leader", "");
        assertRefusedUntouched("pg1", Reason.NO_LEADER);
    }

    @Test
    void a_wrong_password_changes_nothing() {
        shutDown();
        leader.answer(RELEASE, 401, "");
        assertRefusedUntouched("pg1", Reason.ACCESS_DENIED);
    }

    @Test
    void a_member_with_a_permanent_slot_is_not_removed() {
        shutDown();
        bench.key("config", "{\"slots\":{\"pg1\":{\"type\":\"physical\"}}}");
        assertRefusedUntouched("pg1", Reason.INVALID_STATE);
    }

    @Test
    void nobody_is_told_to_stop_the_last_standby_of_strict_mode() {
        bench.key("config", "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}");
        bench.key("sync", "{\"leader\":\"pg0\",\"sync_standby\":\"pg1\"}");
        assertRefusedUntouched("pg1", Reason.MEMBER_NEEDED);
    }

    @Test
    void nobody_is_told_to_stop_a_standby_that_strict_mode_needs_and_has_not_listed_yet() {
        bench.key("config", "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}");
        assertRefusedUntouched("pg1", Reason.MEMBER_NEEDED);

        String streaming = bench.valueOf("members/pg1");
        bench.key("members/pg2", "{\"state\":\"stopped\"}");
        assertRefusedUntouched("pg1", Reason.NOT_READY);

        bench.key("members/pg2", streaming);
        assertRefusedUntouched("pg1", Reason.MEMBER_RUNNING);
    }

    @Test
    void a_standby_in_the_wrong_site_is_no_replacement() {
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
    void nobody_is_told_to_stop_a_standby_that_may_have_to_take_over() {
        leader.answer("GET /patroni", 200, "{\"state\":\"crashed\"}");
        assertRefusedUntouched("pg1", Reason.NO_LEADER);
        leader.close();
        assertRefusedUntouched("pg1", Reason.NO_LEADER);
        bench.key("leader", "");
        assertRefusedUntouched("pg1", Reason.NO_LEADER);
    }

    @Test
    void the_slots_go_after_the_sync_key_and_the_failsafe_list_also_across_interruptions() {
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
