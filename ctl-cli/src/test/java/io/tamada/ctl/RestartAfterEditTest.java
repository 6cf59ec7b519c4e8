package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.RestartOptions;
import io.tamada.client.RollingRestartOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restarts right after a change of the configuration, which no member has seen yet.
class RestartAfterEditTest {

    private static final List<String> MEMBERS = List.of("pg0", "pg1");
    private static final String NOTHING = "{}";
    private static final String RAISED =
            "{\"max_connections\":{\"old_value\":\"100\",\"new_value\":\"120\"}}";
    private static final String ROLLING = "restart batman --rolling --dry-run";
    private static final String PENDING = "--strict-exit restart batman --pending --force";
    private static final String PLAN = "1. restart standby pg1\n2. switch over from pg0";

    @TempDir Path home;
    CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair().reporting();
        for (String member : MEMBERS) {
            bench.api(member)
                    .answer("POST /restart", 200, "restarted successfully")
                    .answer("GET /config", 200, bench.valueOf("config"));
            bench.applied(bench.api(member), NOTHING, "");
        }
        bench.key("config", "{\"postgresql\":{\"parameters\":{\"max_connections\":120}}}");
        eachSecond(_ -> {});
    }

    @AfterEach
    void end() {
        bench.close();
    }

    /// Passes the seconds for which the tool has waited.
    private void eachSecond(IntConsumer action) {
        long begun = bench.time.nanos();
        bench.whileWaiting(
                1000, () -> action.accept((int) ((bench.time.nanos() - begun) / 1_000_000_000)));
    }

    private void publish(String member, String state, String pending) {
        bench.key(
                "members/" + member,
                "{\"api_url\":\"%s\",\"state\":\"%s\",\"role\":\"%s\",\"pending_restart\":%s,\"pending_restart_reason\":%s}"
                        .formatted(
                                bench.api(member).url(),
                                state,
                                member.equals("pg0") ? "primary" : "replica",
                                !pending.equals(NOTHING),
                                pending));
    }

    /// The members apply the change in the first second, and publish the result in the second.
    private void membersApplyIt() {
        eachSecond(second -> {
            for (String member : MEMBERS) {
                if (second == 1) {
                    bench.applied(bench.api(member), RAISED, "");
                } else if (second == 2) {
                    publish(member, "running", RAISED);
                }
            }
        });
    }

    /// Patroni reads the change in one cycle and applies it afterwards. The next publishes it.
    ///
    /// @param cycle in seconds
    /// @param read how often it reads the DCS, which `GET /cluster` does too
    private void patroniAppliesIt(int cycle, int read) {
        IntConsumer at =
                second -> {
                    String pending = second > cycle ? RAISED : NOTHING;
                    String status =
                            "{\"state\":\"running\",\"dcs_last_seen\":%d,\"pending_restart\":%s,\"pending_restart_reason\":%s}"
                                    .formatted(second / read * read, second > cycle, pending);
                    for (String member : MEMBERS) {
                        bench.api(member)
                                .answer("GET /live", 503, status)
                                .answer("GET /patroni", 200, status);
                        if (second == 2 * cycle) {
                            publish(member, "running", RAISED);
                        }
                    }
                };
        at.accept(0);
        eachSecond(at);
    }

    private static List<String> restarted(CtlFixture.CommandRun ran) {
        return ran.out()
                .lines()
                .filter(line -> line.startsWith("Success"))
                .map(line -> line.substring(line.length() - 3))
                .toList();
    }

    @Test
    void a_rolling_restart_is_planned_with_the_change() {
        membersApplyIt();

        assertThat(bench.run(ROLLING).out()).contains(PLAN);
    }

    @ParameterizedTest
    @ValueSource(strings = {PENDING, "restart batman --force"})
    void the_standby_restarts_before_the_primary(String command) {
        membersApplyIt();

        CtlFixture.CommandRun ran = bench.run(command);

        assertThat(restarted(ran)).containsExactly("pg1", "pg0");
        assertThat(ran.code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {PENDING, "restart batman --force"})
    void patroni_members_are_waited_for(String command) {
        patroniAppliesIt(10, 10);

        assertThat(restarted(bench.run(command))).containsExactly("pg1", "pg0");
    }

    @Test
    void a_patroni_member_whose_cycle_is_late_is_waited_for() {
        patroniAppliesIt(18, 18);

        assertThat(bench.run(ROLLING).out()).contains(PLAN);
    }

    @Test
    void dcs_reads_for_monitoring_are_not_mistaken_for_ha_cycles() {
        patroniAppliesIt(10, 1);

        assertThat(bench.run(ROLLING).out()).contains(PLAN);
    }

    @Test
    void a_patroni_member_that_shows_the_configuration_restarts_at_once() {
        patroniAppliesIt(10, 10);
        bench.api("pg1").answer("GET /config", 200, bench.valueOf("config"));
        long before = bench.time.nanos();

        assertThat(restarted(bench.run("restart batman pg1 --force"))).containsExactly("pg1");
        assertThat(bench.time.nanos()).isEqualTo(before);
    }

    @Test
    void the_library_asks_one_member_after_it_has_applied_the_change() {
        patroniAppliesIt(10, 10);
        bench.api("pg1")
                .effect("POST /restart", () -> bench.key("asked", bench.valueOf("members/pg1")));

        try (ClusterClient client = bench.client()) {
            assertThat(client.restart("pg1", RestartOptions.NOW.ifPending()).outcome())
                    .isEqualTo(Outcome.DONE);
        }
        assertThat(bench.valueOf("asked")).contains("max_connections");
    }

    @Test
    void a_restart_that_becomes_pending_during_the_wait_is_part_of_the_first_plan() {
        membersApplyIt();

        CtlFixture.CommandRun ran = bench.run("restart batman pg0 --scheduled now", "y", "");

        assertThat(ran.err()).doesNotContain("The cluster has changed");
        assertThat(bench.api("pg0").commands()).containsExactly("POST /restart {}");
    }

    @Test
    void a_rolling_restart_does_not_take_steps_that_are_outdated() {
        membersApplyIt();
        try (ClusterClient client = bench.client()) {
            var restart = client.prepare().rollingRestart(RollingRestartOptions.NEEDED);
            assertThat(restart.plan()).hasSize(2);
            // Somebody else restarts the standby.
            bench.applied(bench.api("pg1"), NOTHING, "");
            publish("pg1", "running", NOTHING);

            assertThat(restart.run().reason()).isEqualTo(Reason.CONFLICT);
        }
        assertThat(bench.api("pg1").commands()).isEmpty();
    }

    @Test
    void a_member_that_never_confirms_is_no_success() {
        bench.applied(bench.api("pg0"), NOTHING, "");

        try (ClusterClient client = bench.client()) {
            OperationResult rolling = client.rollingRestart(RollingRestartOptions.NEEDED);
            assertThat(rolling.outcome()).isEqualTo(Outcome.REFUSED);
            assertThat(rolling.message()).contains("pg1 has not confirmed").doesNotContain("pg0");
            assertThat(client.awaitConfig(_ -> true).outcome()).isEqualTo(Outcome.UNKNOWN);
        }
        CtlFixture.CommandRun ran = bench.run(PENDING);
        assertThat(ran.code()).isNotZero();
        assertThat(ran.out())
                .contains("pg1 has not confirmed")
                .endsWith("No member was restarted\n");
        assertThat(bench.api("pg1").commands()).isEmpty();

        CtlFixture.CommandRun anyway = bench.run("--strict-exit restart batman pg1 --force");
        assertThat(anyway.code()).isZero();
        assertThat(anyway.err()).contains("pg1 has not confirmed");
    }

    @Test
    void an_unreachable_member_is_reported_and_holds_back_no_other() {
        membersApplyIt();
        bench.api("pg0").close();

        CtlFixture.CommandRun ran = bench.run(PENDING.replace("batman", "batman --role replica"));
        assertThat(restarted(ran)).containsExactly("pg1");
        assertThat(ran.code()).isZero();

        publish("pg0", "running", NOTHING);
        ran = bench.run(PENDING);
        assertThat(restarted(ran)).containsExactly("pg1");
        assertThat(ran.out()).contains("Member pg0 is unreachable");
        assertThat(ran.code()).isNotZero();
    }

    @Test
    void a_server_that_is_down_is_not_waited_for() {
        bench.applied(bench.api("pg0"), NOTHING, "");
        publish("pg1", "stopped", NOTHING);

        CtlFixture.CommandRun ran = bench.run(PENDING);

        assertThat(ran.out()).endsWith("No member has a pending restart\n");
        assertThat(ran.code()).isZero();
    }

    @Test
    void what_a_member_has_rejected_is_shown() {
        bench.applied(bench.api("pg0"), NOTHING, "");
        bench.applied(
                bench.api("pg1"),
                NOTHING,
                "\"alarms\":[{\"code\":\"setting_rejected\",\"message\":\"max_connections: no\"}],");

        assertThat(bench.run(ROLLING).err()).contains("pg1: max_connections: no");
    }
}
