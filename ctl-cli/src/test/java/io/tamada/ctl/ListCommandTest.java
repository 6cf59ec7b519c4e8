package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterMember;
import io.tamada.ctl.terminal.Console;
import io.tamada.ctl.terminal.TerminalConsole;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListCommandTest {

    @TempDir Path home;
    CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home);
    }

    @AfterEach
    void end() {
        bench.close();
    }

    /// Five members with everything that a table can show.
    private void crowd() {
        bench.pair()
                .key("config", "{\"synchronous_mode\":true,\"pause\":true}")
                .key("sync", "{\"leader\":\"pg0\",\"quorum\":0,\"sync_standby\":\"pg1\"}")
                .key(
                        "failover",
                        "{\"leader\":\"pg0\",\"member\":\"pg1\",\"scheduled_at\":\"2050-01-01T12:00:00+02:00\"}")
                .key("status", "{\"optime\":60331744}")
                .key(
                        "members/pg2",
                        "{\"conn_url\":\"postgres://10.0.0.2:5432/postgres\",\"api_url\":\"API\",\"state\":\"running\","
                                + "\"role\":\"replica\",\"version\":\"4.1.4\",\"tags\":{\"clonefrom\":true,\"replicatefrom\":\"pg1\"},"
                                + "\"pending_restart\":true,\"pending_restart_reason\":{"
                                + "\"max_connections\":{\"old_value\":\"100\",\"new_value\":\"200\"},"
                                + "\"shared_preload_libraries\":{\"old_value\":\"pg_stat_statements\",\"new_value\":\"pg_stat_statements,auto_explain\"}},"
                                + "\"replay_lsn\":40331744,\"receive_lsn\":50331744,\"replication_state\":\"in archive recovery\",\"timeline\":1}")
                .key(
                        "members/pg3",
                        "{\"conn_url\":\"postgres://10.0.0.3:5432/postgres\",\"api_url\":\"API\",\"state\":\"creating replica\","
                                + "\"role\":\"replica\",\"version\":\"4.1.4\",\"tags\":{\"replicatefrom\":\"pg2\"},"
                                + "\"scheduled_restart\":{\"schedule\":\"2050-01-01T03:00:00+00:00\",\"postgres_version\":\"15.9\",\"postmaster_start_time\":null}}")
                .key(
                        "members/pg4",
                        "{\"conn_url\":\"postgres://10.0.0.4:5432/postgres\",\"state\":\"running\",\"role\":\"replica\","
                                + "\"xlog_location\":60331744,\"replication_state\":\"streaming\",\"timeline\":1}")
                .reporting();
    }

    @Test
    void the_member_table_has_the_expected_layout() {
        CtlFixture.CommandRun ran = bench.pair().reporting().run("list");
        assertThat(ran.code()).isZero();
        assertThat(ran.err()).isEmpty();
        Golden.check("list-pair", ran.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"pretty", "tsv", "json", "yaml", "yml"})
    void every_format_shows_everything(String format) {
        crowd();
        Golden.check("list-crowd-" + format, bench.run("list batman -f " + format).out());
    }

    @Test
    void the_progress_of_a_long_task_is_shown_below_the_table() {
        bench.pair()
                .key(
                        "members/pg1",
                        "{\"state\":\"creating replica\",\"role\":\"replica\","
                                + "\"progress\":\"45% of 1200 MB, 80.0 MB/s, 8 s left\"}");
        assertThat(bench.run("list").out())
                .contains(" pg1, creating replica: 45% of 1200 MB, 80.0 MB/s, 8 s left\n");
    }

    @Test
    void the_alarm_of_a_member_is_shown_below_the_table_and_by_why() {
        bench.pair()
                .key(
                        "members/pg1",
                        "{\"state\":\"running\",\"role\":\"replica\",\"alarm\":\"reinitialize it\","
                                + "\"alarms\":[{\"code\":\"other\",\"message\":\"reinitialize it\"}]}");
        assertThat(bench.run("list").out()).contains(" ALARM, pg1: reinitialize it [other]\n");
        assertThat(bench.run("list -f json").out()).doesNotContain("ALARM");
        assertThat(bench.run("why").out()).contains("ALARM, pg1: reinitialize it\n");
    }

    @Test
    void a_missing_member_has_a_row_except_in_machine_readable_formats() {
        bench.pair()
                .reporting()
                .key("status", "{\"optime\":50331744,\"retain_slots\":[\"pg0\",\"pg1\",\"pg2\"]}");
        assertThat(bench.run("list").out())
                .contains(" Health: degraded, 2 of 3 members healthy.", " ALARM, pg2: is missing")
                .containsPattern("\\| pg2 .*\\| missing");
        assertThat(bench.run("list -f json").out() + bench.run("list -f tsv").out())
                .doesNotContain("pg2");
    }

    @Test
    void a_cause_and_its_consequences_end_with_their_codes() {
        bench.pair();
        for (String command : new String[] {"list", "topology"}) {
            assertThat(bench.run(command).out())
                    .containsPattern("(?m)^ ALARM, pg0: .* \\[member_down]$")
                    .containsPattern("(?m)^   - cluster: .* \\[leader_down]$");
        }
    }

    @Test
    void without_the_verdict_a_members_line_has_each_of_its_codes_once() {
        bench.pair()
                .config("scope: batman\nctl: {certfile: " + home.resolve("none.pem") + "}\n")
                .key(
                        "members/pg1",
                        """
                        {"state": "running", "role": "replica", "alarm": "a; b; c", "alarms": [
                          {"code": "slot_retains_wal", "message": "a"},
                          {"code": "slot_retains_wal", "message": "b"},
                          {"code": "storage_fault", "message": "c"}]}
                        """);
        assertThat(bench.run("list").out())
                .endsWith(" ALARM, pg1: a; b; c [slot_retains_wal] [storage_fault]\n");
    }

    @Test
    void patronictl_has_the_codes_only_on_standard_error() {
        CtlFixture.CommandRun ran = bench.pair().asPatronictl().onTerminal().run("list");
        assertThat(ran.out()).endsWith("+\n");
        assertThat(ran.err()).contains(" [member_down]\n");
    }

    @Test
    void machine_readable_formats_contact_no_member() {
        bench.pair().run("list -f json");
        assertThat(bench.members.requests()).isEmpty();
    }

    @Test
    void with_an_unusable_certificate_the_table_is_shown_without_the_verdict() {
        CtlFixture.CommandRun ran =
                bench.pair()
                        .config(
                                "scope: batman\nctl: {certfile: "
                                        + home.resolve("none.pem")
                                        + "}\n")
                        .run("list");
        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("| pg1 ").doesNotContain("Health");
        assertThat(ran.err()).startsWith("Warning: cannot ask the members").contains("none.pem");
    }

    @Test
    void extended_shows_empty_columns_too() {
        Golden.check("list-extended", bench.pair().reporting().run("list -e").out());
    }

    @Test
    void topology_is_a_tree() {
        crowd();
        Golden.check("topology-crowd", bench.run("topology").out());
    }

    @Test
    void topology_without_a_leader_lists_all_members() {
        bench.key("initialize", "")
                .key(
                        "members/a",
                        "{\"state\":\"running\",\"role\":\"replica\",\"tags\":{\"replicatefrom\":\"b\"}}")
                .key(
                        "members/b",
                        "{\"state\":\"running\",\"role\":\"replica\",\"tags\":{\"replicatefrom\":\"a\"}}")
                .key("members/c", "{\"state\":\"running\",\"role\":\"replica\"}");
        Golden.check("topology-leaderless", bench.run("topology").out());
    }

    @Test
    void an_unknown_cluster_is_an_empty_table() {
        CtlFixture.CommandRun ran = bench.pair().run("list nobody");
        assertThat(ran.code()).isZero();
        Golden.check("list-unknown", ran.out());
    }

    @Test
    void several_clusters_follow_one_another() {
        bench.pair().keyAt("/service/robin", "initialize", "1234567890");
        assertThat(bench.run("list robin batman -t").out())
                .startsWith("2026-11-23 18:00:00\n+ Cluster: robin (1234567890) ")
                .contains("+ Cluster: batman (7711428675501749787) ");
    }

    @Test
    void without_any_cluster_only_patronictl_succeeds() {
        bench.environment.remove("PATRONI_SCOPE");
        assertThat(bench.run("list").code()).isEqualTo(1);
        CtlFixture.CommandRun ran = bench.asPatronictl().run("list");
        assertThat(ran.code()).isZero();
        assertThat(ran.out()).isEmpty();
        assertThat(ran.err()).startsWith("Warning: No cluster name given");
    }

    @Test
    void a_standby_cluster_has_a_standby_leader() {
        bench.pair().key("config", "{\"standby_cluster\":{\"host\":\"10.1.0.1\"}}");
        assertThat(bench.run("list").out()).contains("| Standby Leader |");
    }

    @Test
    void quorum_standbys_are_named_so() {
        bench.pair()
                .key("config", "{\"synchronous_mode\":\"quorum\"}")
                .key("sync", "{\"leader\":\"pg0\",\"quorum\":0,\"sync_standby\":\"PG1\"}");
        assertThat(bench.run("list").out()).contains("| Quorum Standby |");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"role\":\"promoted\"",
                "\"role\":\"replica\",\"software\":\"tamada 0.7.0\""
            })
    void a_leader_in_recovery_is_promoted_and_matches_only_the_role_leader(String fields) {
        bench.pair()
                .key(
                        "members/pg0",
                        "{\"conn_url\":\"postgres://127.0.0.1:1/p\",\"state\":\"running\",\"replication_state\":\"streaming\","
                                + fields
                                + "}");

        assertThat(bench.run("topology").out()).containsPattern("\\| pg0 .* Promoted ");
        assertThat(bench.run("dsn --role leader").out()).isEqualTo("host=127.0.0.1 port=1\n");
        assertThat(bench.run("dsn --role primary").code()).isEqualTo(1);
        assertThat(bench.run("dsn --role standby-leader").code()).isEqualTo(1);
        try (ClusterClient client = bench.client()) {
            assertThat(client.members().getFirst().role()).isEqualTo(ClusterMember.Role.LEADER);
        }
    }

    @Test
    void the_watch_option_repeats_until_it_is_interrupted() {
        CtlFixture.CommandRun ran =
                bench.pair().whileWaiting(2, () -> {}).run("list -w 0.5 -f tsv");
        assertThat(ran.out().lines().filter(l -> l.startsWith("Cluster\t"))).hasSize(3);
        assertThat(bench.time.wall()).isEqualTo(CtlFixture.NOW.plusMillis(1500));
    }

    @Test
    void groups_of_citus_are_shown_together() {
        bench.config("scope: batman\ncitus: {group: 0, database: app}\n");
        bench.keyAt("/service/batman/0", "initialize", "7711428675501749787")
                .keyAt("/service/batman/0", "config", "{\"pause\":true}")
                .keyAt("/service/batman/0", "leader", "c0")
                .keyAt(
                        "/service/batman/0",
                        "members/c0",
                        "{\"conn_url\":\"postgres://10.0.0.1:5432/p\",\"state\":\"running\",\"role\":\"primary\",\"timeline\":2}")
                .keyAt("/service/batman/1", "leader", "w0")
                .keyAt(
                        "/service/batman/1",
                        "members/w0",
                        "{\"conn_url\":\"postgres://10.0.0.2:5432/p\",\"state\":\"running\",\"role\":\"primary\",\"timeline\":1}");
        Golden.check("list-citus", bench.run("list").out() + bench.run("list --group 0").out());
    }

    @Test
    void citus_groups_after_a_removed_group_are_still_listed() {
        bench.config("scope: batman\ncitus: {group: 0, database: app}\n");
        bench.keyAt("/service/batman/0", "initialize", "7711428675501749787")
                .keyAt("/service/batman/11", "members/w0", "{\"state\":\"running\"}")
                .keyAt("/service/batman/13", "members/w1", "{\"state\":\"running\"}");
        assertThat(bench.run("list").out()).contains("w0", "w1");
    }

    /// As in `list -W | head`.
    @Test
    void the_watch_option_stops_when_standard_output_is_closed() {
        int[] rounds = {0};
        HostEnvironment host = bench.pair().whileWaiting(50, () -> rounds[0]++).host();
        OutputStream closed =
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        throw new IOException("Broken pipe");
                    }
                };
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console =
                new TerminalConsole(
                        System.in,
                        new PrintStream(closed, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8));
        HostEnvironment unread =
                new HostEnvironment(
                        console,
                        host.environment(),
                        host.home(),
                        host.time(),
                        host.zone(),
                        host.sleeper(),
                        host.stores(),
                        host.memberFile(),
                        false);
        assertThat(CtlMain.run(unread, "list", "-W")).isEqualTo(1);
        assertThat(rounds[0]).isZero();
        assertThat(CtlMain.run(unread, "--help")).isZero();
        assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
    }
}
