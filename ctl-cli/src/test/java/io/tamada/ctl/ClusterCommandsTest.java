package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.Changed;
import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.StandbySource;
import io.tamada.ctl.command.StoreServersCommand;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.StoreNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// pause, resume, configuration, history, version, dsn, remove, demote-cluster, promote-cluster,
/// why.
class ClusterCommandsTest {

    @TempDir Path home;
    CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void pause_is_sent_to_the_leader_and_waits_for_all_members() {
        bench.members.answer("PATCH /config", 200, "{}");
        bench.members.effect("PATCH /config", () -> bench.key("config", "{\"pause\":true}"));
        bench.whileWaiting(
                20,
                () -> {
                    for (String name : List.of("pg0", "pg1")) {
                        bench.key(
                                "members/" + name,
                                "{\"api_url\":\"API\",\"state\":\"running\",\"pause\":true}");
                    }
                });
        CtlFixture.CommandRun ran = bench.run("pause --wait");
        assertThat(ran.out())
                .isEqualTo(
                        """
                        'pause' request sent, waiting until it is recognized by all nodes
                        Success: cluster management is paused
                        """);
        assertThat(bench.members.requests()).containsExactly("PATCH /config {\"pause\": true}");
        assertThat(bench.run("pause").out()).isEqualTo("Cluster is already paused\n");
    }

    @Test
    void pause_waits_for_a_member_whose_cycle_outlasts_loop_wait() {
        bench.members.answer("PATCH /config", 200, "{}");
        AtomicInteger seconds = new AtomicInteger();
        bench.whileWaiting(
                40,
                () -> {
                    boolean late = seconds.incrementAndGet() >= 15;
                    String status = "{\"api_url\":\"API\",\"state\":\"running\",\"pause\":%s}";
                    bench.key("members/pg0", status.formatted(true));
                    bench.key("members/pg1", status.formatted(late));
                });
        assertThat(bench.run("pause --wait").out())
                .endsWith("Success: cluster management is paused\n");
        assertThat(seconds).hasValue(15);
    }

    @Test
    void pause_names_the_members_that_have_not_applied_it() {
        bench.members.answer("PATCH /config", 200, "{}");
        bench.whileWaiting(
                40,
                () ->
                        bench.key(
                                "members/pg1",
                                "{\"api_url\":\"API\",\"state\":\"running\",\"xlog_location\":1}"));
        assertThat(bench.run("pause --wait").out())
                .endsWith("pg1 members didn't recognized pause state after 30 seconds\n");
    }

    @Test
    void the_server_commands_refuse_an_external_dcs() {
        for (String command : List.of("store-servers", "remove-store-server 10.0.0.3:2222")) {
            assertThat(bench.run(command).err())
                    .startsWith("Error: This DCS is not embedded in the members");
        }
    }

    @Test
    void the_servers_of_the_embedded_dcs_are_listed() {
        List<StoreServers.Server> servers =
                List.of(
                        new StoreServers.Server("a:1", true, true),
                        new StoreServers.Server("b:1", false, false));
        assertThat(StoreServersCommand.text(servers, OutputFormat.JSON, 80))
                .contains("\"State\": \"not heard of\"");
        assertThat(StoreServersCommand.text(servers, OutputFormat.PRETTY, 80))
                .isEqualTo(
                        """
                        +--------+----------+-------------+
                        | Server | Role     | State       |
                        +--------+----------+-------------+
                        | a:1    | Leader   | running     |
                        | b:1    | Follower | unreachable |
                        +--------+----------+-------------+
                        """);
    }

    @Test
    void without_a_leader_resume_asks_first() {
        bench.key("config", "{\"pause\":true}").key("leader", "");
        bench.members.answer("PATCH /config", 200, "{}");
        assertThat(bench.run("resume").err()).contains("the cluster has no leader");
        bench.onTerminal();
        assertThat(bench.run("resume", "").code()).isEqualTo(1);
        assertThat(bench.members.requests()).isEmpty();
        assertThat(bench.run("resume", "y").out()).contains("[y/N]", "resumed");
        assertThat(bench.run("resume --force").out()).doesNotContain("[y/N]").contains("resumed");
    }

    @Test
    void resume_also_asks_while_the_key_of_a_dead_leader_remains() {
        bench.key("config", "{\"pause\":true}")
                .key("leader", "dead")
                .key(
                        "members/dead",
                        "{\"api_url\":\"http://127.0.0.1:%d/patroni\"}"
                                .formatted(FreePorts.next()));

        assertThat(bench.onTerminal().run("resume", "n").err())
                .contains("the leader's agent does not respond");
        assertThat(bench.members.requests()).isEmpty();
    }

    @Test
    void resume_deletes_the_key() {
        assertThat(bench.run("resume").out()).isEqualTo("Cluster is not paused\n");
        bench.key("config", "{\"pause\":true}");
        bench.members.answer("PATCH /config", 200, "{}");
        assertThat(bench.run("resume").out()).isEqualTo("Success: cluster management is resumed\n");
        assertThat(bench.members.requests()).containsExactly("PATCH /config {\"pause\": null}");
    }

    @Test
    void a_refused_pause_fails_with_strict_exit() {
        bench.members.answer("PATCH /config", 413, "too large");
        assertThat(bench.run("--strict-exit pause").code()).isEqualTo(3);
    }

    @Test
    void an_upgrade_is_not_finished_without_room_for_the_clone() {
        bench.key(
                "upgrade",
                """
                {"id": "u", "phase": "upgraded", "old_version": 15, "old_bin_dir": "/15", "old_system_id": "7000000000000000001",
                 "new_version": 17, "new_bin_dir": "/17", "new_system_id": "7711428675501749787", "wal_retention": 500,
                 "roles": {"pg0": "leader", "pg1": "hold"}, "progress": {"pg0": "linked"}, "checkpoint": "1@0/900", "analyzed": true}
                """);
        bench.members.answer(
                "GET /upgrade", 200, "{\"clone_bytes\": 2000000, \"free_bytes\": 1000000}");

        assertThat(bench.run("upgrade --finish --force").err()).contains("pg1 must be cloned");
        assertThat(bench.valueOf("upgrade")).contains("upgraded");
    }

    @Test
    void a_refused_or_unanswered_pause_is_reported() {
        bench.members.answer("PATCH /config", 401, "no auth header received");
        assertThat(bench.run("pause").out())
                .isEqualTo(
                        "Failed: pause cluster management status code=401, (no auth header received)\n");
        bench.members.close();
        assertThat(bench.run("pause").err())
                .endsWith("Error: Can not find accessible cluster member\n");
    }

    @Test
    void credentials_are_sent_only_after_the_member_has_identified_itself() {
        bench.environment.put("PATRONI_RESTAPI_USERNAME", "admin");
        bench.environment.put("PATRONI_RESTAPI_PASSWORD", "s3cret");
        bench.members.answer("PATCH /config", 200, "{}");
        assertThat(bench.run("pause").err()).contains("did not identify itself");
        assertThat(bench.members.requests()).noneMatch(request -> request.contains("Basic"));

        bench.members.answer(
                "GET /patroni?cached=true", 200, "{\"patroni\": {\"scope\": \"batman\"}}");
        bench.run("pause");
        assertThat(bench.members.commands())
                .singleElement()
                .asString()
                .endsWith("as Basic YWRtaW46czNjcmV0");
    }

    @Test
    void the_configuration_is_shown_sorted() {
        Golden.check("show-config", bench.run("show-config").out());
        assertThat(bench.run("show-config nobody").out()).isEmpty();
    }

    @Test
    void edit_config_sets_values_shows_the_difference_and_asks() {
        CtlFixture.CommandRun ran =
                bench.run(
                        "edit-config -s loop_wait=5 -s postgresql.parameters.my.setting=on -p work_mem=8MB -s ttl=null",
                        "y");
        Golden.check("edit-config", ran.out());
        assertThat(bench.valueOf("config"))
                .isEqualTo(
                        "{\"loop_wait\":5,\"retry_timeout\":10,\"postgresql\":{\"parameters\":"
                                + "{\"max_connections\":100,\"my.setting\":true,\"work_mem\":\"8MB\"}}}");
    }

    @Test
    void edit_config_changes_nothing_without_consent() {
        String before = bench.valueOf("config");
        CtlFixture.CommandRun ran = bench.run("edit-config -s loop_wait=5", "");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.run("edit-config -s loop_wait=10").out()).isEqualTo("Not changed\n");
        assertThat(bench.run("edit-config -q -s loop_wait=10").out()).isEmpty();
        assertThat(bench.valueOf("config")).isEqualTo(before);
    }

    @Test
    void edit_config_deletes_empty_parents() {
        bench.run("edit-config --force -s postgresql.parameters.max_connections=null");
        assertThat(bench.valueOf("config"))
                .isEqualTo("{\"ttl\":30,\"loop_wait\":10,\"retry_timeout\":10}");
    }

    @Test
    void edit_config_warns_of_what_members_will_not_understand() {
        assertThat(bench.run("edit-config --force -s maximum_lag_on_failover=lots").err())
                .startsWith("Warning: maximum_lag_on_failover: lots is not a size");
    }

    @Test
    void edit_config_from_standard_input_needs_force() {
        assertThat(bench.run("edit-config --apply -", "ttl: 20", "retry_timeout: null").err())
                .endsWith("requires --force\n");
        assertThat(
                        bench.run("edit-config --apply - --force", "ttl: 40", "retry_timeout: null")
                                .out())
                .endsWith("Configuration changed\n");
        assertThat(bench.valueOf("config"))
                .startsWith("{\"ttl\":40,\"loop_wait\":10,\"postgresql\"");
    }

    @Test
    void edit_config_replaces_by_a_file() throws IOException {
        Path file =
                Files.writeString(
                        home.resolve("new.yaml"), "ttl: 20\npause:\npostgresql: {use_slots: on}\n");
        bench.run("edit-config --force --replace " + file);
        assertThat(bench.valueOf("config"))
                .isEqualTo("{\"ttl\":20,\"postgresql\":{\"use_slots\":true}}");
    }

    @Test
    void edit_config_does_not_overwrite_what_others_changed_meanwhile() throws IOException {
        Path editor = script("#!/bin/sh\necho 'ttl: 20' > \"$1\"\n");
        bench.environment.put("EDITOR", editor.toString());
        bench.config("scope: batman\n");
        StoreNetwork meddling =
                call -> {
                    if (call == StoreNetwork.Call.PUT) {
                        bench.key("config", "{\"ttl\":99}");
                    }
                    return StoreNetwork.AT_ONCE;
                };
        bench.close();
        bench = new CtlFixture(home, meddling).pair();
        bench.environment.put("EDITOR", editor.toString());
        CtlFixture.CommandRun ran = bench.run("edit-config", "y");
        assertThat(ran.err())
                .contains("Error: Config modification aborted due to concurrent changes (");
        assertThat(ran.code()).isEqualTo(3);
        assertThat(bench.valueOf("config")).isEqualTo("{\"ttl\":99}");
    }

    @Test
    void edit_config_uses_the_editor() throws IOException {
        Path editor = script("#!/bin/sh\nsed -i 's/ttl: 30/ttl: 35/' \"$1\"\n");
        bench.environment.put("EDITOR", editor.toString());
        assertThat(bench.run("edit-config", "y").out()).endsWith("Configuration changed\n");
        assertThat(bench.valueOf("config")).startsWith("{\"loop_wait\":10,").contains("\"ttl\":35");
    }

    @Test
    void edit_config_keeps_a_text_that_is_not_a_mapping() throws IOException {
        bench.environment.put("EDITOR", script("#!/bin/sh\necho '- a' > \"$1\"\n").toString());
        CtlFixture.CommandRun ran = bench.run("edit-config");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains("not a mapping; expected lines").contains("--replace ");
        Path kept = Path.of(ran.err().strip().replaceAll(".*--replace ", ""));
        assertThat(kept).hasContent("- a");
        Files.delete(kept);
    }

    @Test
    void edit_config_reports_a_failure_of_the_editor() throws IOException {
        bench.environment.put("EDITOR", script("#!/bin/sh\nexit 3\n").toString());
        assertThat(bench.run("edit-config").err())
                .isEqualTo("Error: Editor exited with return code 3\n");
        bench.environment.remove("EDITOR");
        assertThat(bench.run("edit-config").err()).startsWith("Error: No editor found");
    }

    private Path script(String text) throws IOException {
        Path file = Files.writeString(home.resolve("editor.sh"), text);
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return file;
    }

    @ParameterizedTest
    @ValueSource(strings = {"pretty", "json"})
    void history_is_a_table(String format) {
        bench.key(
                "history",
                "[[1,50616136,\"no recovery target specified\",\"2026-11-23T18:03:47.198008+00:00\",\"pg1\"],"
                        + "[2,50617000,\"no recovery target specified\"]]");
        Golden.check("history-" + format, bench.run("history -f " + format).out());
    }

    @Test
    void version_shows_what_the_members_report() {
        bench.members.answer(
                "GET /patroni",
                200,
                "{\"server_version\": 150018, \"patroni\": {\"version\": \"4.1.4\"}}");
        assertThat(bench.run("version").out()).matches("tamadactl version \\S+\n");
        assertThat(bench.run("version batman pg1").out())
                .matches("tamadactl version \\S+\n\npg1: Patroni 4.1.4 PostgreSQL 15.18\n");
        bench.members.close();
        assertThat(bench.run("version batman pg1").out()).contains("pg1: failed to get version: ");
    }

    @Test
    void dsn_selects_the_leader_by_default() {
        assertThat(bench.run("dsn").out()).isEqualTo("host=127.0.0.1 port=15430\n");
        assertThat(bench.run("dsn -r replica").out()).isEqualTo("host=127.0.0.1 port=15431\n");
        assertThat(bench.run("dsn -m nobody").err())
                .isEqualTo("Error: Can not find a suitable member\n");
        assertThat(bench.run("dsn -m pg1 -r any").err())
                .isEqualTo("Error: --role and --member are mutually exclusive options\n");
    }

    @Test
    void a_standby_that_is_withheld_from_reads_is_chosen_only_by_name() {
        String tagged =
                "{\"conn_url\":\"postgres://127.0.0.1:15431/postgres\",\"state\":\"running\",\"role\":\"replica\","
                        + "\"software\":\"tamada\",\"tags\":{\"noloadbalance\":true}%s}";
        bench.key("members/pg1", tagged.formatted(""));
        assertThat(bench.run("dsn -r replica").err()).contains("Can not find a suitable member");
        assertThat(bench.run("dsn -m pg1").out()).contains("15431");
        bench.key("members/pg1", tagged.formatted(",\"replication_state\":\"streaming\""));
        assertThat(bench.run("dsn -r replica").out()).contains("15431");
    }

    @Test
    void remove_needs_three_answers() {
        assertThat(bench.run("remove batman", "robin").err())
                .isEqualTo("Error: Cluster names specified do not match\n");
        assertThat(bench.run("remove batman", "batman", "yes").err())
                .isEqualTo("Error: You did not exactly type \"Yes I am aware\"\n");
        assertThat(bench.run("remove batman", "batman", "Yes I am aware", "pg1").err())
                .isEqualTo("Error: You did not specify the current leader of the cluster\n");
        assertThat(bench.valueOf("config")).isNotEmpty();
        assertThat(bench.run("remove batman", "batman", "Yes I am aware", "pg0").code()).isZero();
        assertThat(bench.store("service/batman").entries()).isEmpty();
    }

    @Test
    void demote_cluster_waits_for_the_standby_leader() {
        bench.members.answer("PATCH /config", 200, "{}");
        bench.whileWaiting(
                5,
                () -> {
                    bench.key("config", "{\"standby_cluster\":{\"host\":\"10.1.0.1\"}}");
                    bench.key(
                            "members/pg0",
                            "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"standby_leader\"}");
                });
        CtlFixture.CommandRun ran = bench.run("demote-cluster --host 10.1.0.1 --port 5433", "y");
        assertThat(ran.out()).contains("Cluster batman is demoted\n").contains("Standby Leader");
        assertThat(bench.members.requests())
                .containsExactly(
                        "PATCH /config {\"standby_cluster\": {\"host\": \"10.1.0.1\", \"port\": 5433}}");
        assertThat(bench.run("demote-cluster --host x").err())
                .isEqualTo("Error: Cluster is already in the required state\n");
    }

    @Test
    void demote_cluster_fails_when_the_last_wal_was_not_archived() {
        bench.members.answer("PATCH /config", 200, "{}");
        String member =
                """
                {"api_url":"API","state":"running","role":"standby_leader","alarms":[{"code":"shutdown_checkpoint_not_archived","message":"the shutdown checkpoint was not archived (exit code 1)"}]}\
                """;
        bench.whileWaiting(5, () -> bench.key("members/pg0", member));

        CtlFixture.CommandRun ran = bench.run("demote-cluster --restore-command true --force");

        assertThat(ran.err()).contains("Error: the shutdown checkpoint was not archived");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void demote_cluster_fails_while_the_other_site_lacks_the_last_wal() {
        bench.members.answer("PATCH /config", 200, "{}");
        bench.whileWaiting(
                100,
                () -> {
                    bench.key(
                            "config",
                            "{\"standby_cluster\":{\"host\":\"far\",\"handover_from\":\"pg0\"}}");
                    bench.key(
                            "members/pg0",
                            "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"standby_leader\"}");
                });

        CtlFixture.CommandRun ran = bench.run("demote-cluster --host far --force");

        assertThat(ran.err()).contains("the other site is not known to have the last WAL of pg0");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void demote_cluster_refuses_a_leader_whose_server_is_down() {
        bench.key(
                "members/pg0", "{\"api_url\":\"API\",\"state\":\"stopped\",\"role\":\"primary\"}");

        CtlFixture.CommandRun ran = bench.run("demote-cluster --host far --force");

        assertThat(ran.err()).contains("pg0 is not running as a primary");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.members.requests()).isEmpty();
    }

    @Test
    void the_wait_of_promote_cluster_times_out() {
        bench.key(
                "members/pg0",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"standby_leader\"}");
        bench.members.answer("PATCH /config", 200, "{}");
        bench.whileWaiting(100_000, () -> {});
        CtlFixture.CommandRun ran = bench.run("--strict-exit promote-cluster --force");
        assertThat(ran.code()).isEqualTo(4);
        assertThat(bench.members.requests())
                .containsExactly("PATCH /config {\"standby_cluster\": null}");
    }

    @Test
    void demote_cluster_stores_the_application_name() {
        String member = "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"standby_leader\"}";
        bench.members.answer("PATCH /config", 200, "{}");
        bench.members.effect("PATCH /config", () -> bench.key("members/pg0", member));

        assertThat(bench.run("demote-cluster --host dc1 --application-name dc2 --force").code())
                .isZero();
        assertThat(bench.members.requests())
                .containsExactly(
                        "PATCH /config {\"standby_cluster\": {\"host\": \"dc1\", \"application_name\": \"dc2\"}}");
    }

    @Test
    void the_client_demotes_and_promotes_a_cluster() {
        String member = "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"%s\"}";

        try (ClusterClient client = bench.client()) {
            assertThat(client.promoteCluster().message()).contains("already in the required state");
            assertThat(
                            client.demoteCluster(new StandbySource(null, null, "slot", null, null))
                                    .isSuccess())
                    .isFalse();
            assertThat(bench.members.requests()).isEmpty();

            bench.members.answer("PATCH /config", 200, "{}");
            bench.members.effect(
                    "PATCH /config",
                    () -> bench.key("members/pg0", member.formatted("standby_leader")));
            StandbySource source =
                    StandbySource.primary("dc1", 5432).withSlot("dc2").withApplicationName("west");
            assertThat(client.demoteCluster(source))
                    .isEqualTo(
                            new OperationResult(
                                    Outcome.DONE,
                                    Reason.OK,
                                    Changed.YES,
                                    false,
                                    "Cluster batman is demoted"));

            bench.members.effect(
                    "PATCH /config", () -> bench.key("members/pg0", member.formatted("primary")));
            assertThat(client.promoteCluster().message()).isEqualTo("Cluster batman is promoted");
        }
        assertThat(bench.members.requests())
                .containsExactly(
                        "PATCH /config {\"standby_cluster\": {\"host\": \"dc1\", \"port\": 5432, \"primary_slot_name\": \"dc2\", \"application_name\": \"west\"}}",
                        "PATCH /config {\"standby_cluster\": null}");
    }

    @Test
    void demote_cluster_needs_a_source() {
        assertThat(bench.run("demote-cluster").err())
                .isEqualTo(
                        "Error: At least --host, --port or --restore-command should be specified\n");
    }

    @Test
    void why_shows_the_journals_of_all_members() {
        bench.members.answer(
                "GET /journal?limit=1000",
                200,
                "[{\"sequence\": 1, \"at\": \"2026-11-23T16:00:00Z\", \"decision\": \"long ago\"},"
                        + "{\"sequence\": 7, \"at\": \"2026-11-23T17:59:00Z\", \"seen\": \"leader pg0, 2 members\","
                        + " \"rule\": \"FOLLOW_LEADER\", \"decision\": \"follow pg0\","
                        + " \"because\": [\"pg0 holds the lease\"], \"outcome\": \"done\", \"times\": 3}]");
        Golden.check("why", bench.run("why --member pg1 --since 30min --seen").out());
    }

    @Test
    void why_without_journals_says_so() {
        CtlFixture.CommandRun ran = bench.run("--strict-exit why");
        assertThat(ran.err()).contains("Warning: no journal from pg0");
        assertThat(ran.code()).isEqualTo(3);
        assertThat(bench.run("why --since often").err())
                .startsWith("Error: Invalid duration 'often'");
        assertThat(bench.run("why --member x").err())
                .isEqualTo("Error: Member x does not exist in the cluster\n");
    }
}
