package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Uses journals that three real members recorded during a bootstrap by pg1 and a switchover to
/// pg2.
class WhyCommandTest {

    private static final String REQUEST = "GET /journal?limit=1000";
    private static final List<String> NAMES = List.of("pg0", "pg1", "pg2");

    @TempDir Path home;
    private CtlFixture bench;
    private final Map<String, FakeMembers> members = new HashMap<>();

    @BeforeEach
    void start() throws IOException {
        bench = new CtlFixture(home).key("leader", "pg2");
        bench.time.setWall(Instant.parse("2026-12-26T06:12:30Z"));
        for (String name : NAMES) {
            members.put(name, new FakeMembers());
            publish(name, "\"state\":\"running\",\"replication_state\":\"streaming\"");
        }
        serve(journal -> journal);
    }

    @AfterEach
    void stop() {
        members.values().forEach(FakeMembers::close);
        bench.close();
    }

    private FakeMembers member(String name) {
        return Objects.requireNonNull(members.get(name));
    }

    private void publish(String name, String fields) {
        bench.key(
                "members/" + name, "{\"api_url\":\"%s\",%s}".formatted(member(name).url(), fields));
        String role =
                name.equals("pg2")
                        ? "\"role\":\"primary\",\"xlog\":{\"location\":9}"
                        : "\"role\":\"replica\",\"xlog\":{\"received_location\":9}";
        member(name)
                .answer(
                        "GET /health",
                        200,
                        "{%s,%s,\"tamada\":{%s}}".formatted(role, fields, fields));
    }

    private void serve(UnaryOperator<String> edit) throws IOException {
        for (String name : NAMES) {
            String journal =
                    Files.readString(Path.of("src/test/resources/journals", name + ".json"));
            member(name).answer(REQUEST, 200, edit.apply(journal));
        }
    }

    @Test
    void the_summary_fits_one_screen_and_does_not_expire() {
        String summary = bench.run("why").out();
        Golden.check("why-summary", summary);
        bench.time.setWall(Instant.parse("2027-01-31T00:00:00Z"));
        assertThat(bench.run("why").out()).isEqualTo(summary);
    }

    @Test
    void the_listing_options_show_every_entry() {
        String all = bench.run("why --all").out();
        assertThat(all).startsWith("Leader: pg2 since ").hasLineCount(180);
        assertThat(bench.run("why --since 1d").out()).isEqualTo(all);
        assertThat(bench.run("why --seen").out()).contains("    Seen: ", "Rule: bootstrap_lead");
        assertThat(bench.run("why --since 1min").out()).contains("Rule: hand_over");
        assertThat(bench.run("why --since 45s").out()).doesNotContain("Rule: bootstrap_lead");
    }

    @Test
    void the_selection_of_entries_does_not_depend_on_their_wording() throws IOException {
        serve(journal -> journal.replaceAll("\"decision\": \"[^\"]*\"", "\"decision\": \"x\""));
        assertThat(bench.run("why").out())
                .contains("(switchover from pg1)", "pg1: [hand_over] x", "pg2: [promote] x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"why", "why --member pg1"})
    void the_worst_case_fits_one_screen(String command) throws IOException {
        serve(journal ->
                journal.replace(
                        "\"because\": []", "\"because\": [\"a\\nb\", \"c\", \"d\", \"e\"]"));
        bench.key("config", "{\"pause\":true}");
        NAMES.forEach(name ->
                publish(
                        name,
                        "\"state\":\"stopped\",\"alarm\":\"disk full\",\"alarms\":[{\"message\":\"disk full\"}]"));
        assertThat(bench.run(command).out().lines())
                .hasSizeLessThanOrEqualTo(24)
                .anyMatch(line -> line.startsWith("ALARM, pg1: disk full"));
    }

    @Test
    void without_a_leader_each_member_gives_its_reasons() {
        try (CtlFixture leaderless = new CtlFixture(home)) {
            leaderless.key("members/pg1", "{\"api_url\":\"API\",\"state\":\"running\"}");
            leaderless.members.answer(
                    REQUEST,
                    200,
                    """
                    [{"at": "2026-11-23T17:59:00Z", "rule": "too_few_votes", "decision": "not taking over", "because": ["pg2 did not vote"]},
                     {"at": "2026-11-23T17:59:01Z", "rule": "ask_votes", "decision": "requesting votes"}]
                    """);
            assertThat(leaderless.run("why").out())
                    .startsWith("No leader\n")
                    .contains("pg1: [too_few_votes] not taking over\n      pg2 did not vote\n");
        }
    }

    @Test
    void an_abandoned_switchover_follows_the_leader() {
        member("pg2")
                .answer(
                        REQUEST,
                        200,
                        """
                        [{"at": "2026-12-26T06:12:10Z", "rule": "leads", "decision": "no action"},
                         {"at": "2026-12-26T06:12:20Z", "rule": "clear_request", "decision": "clearing the request: pg0 lags"},
                         {"at": "2026-12-26T06:12:21Z", "rule": "leads", "decision": "no action"}]
                        """);
        assertThat(bench.run("why").out().lines())
                .element(1)
                .isEqualTo(
                        "Abandoned switchover or failover at 2026-12-26 06:12:20: clearing the request: pg0 lags");
    }

    @Test
    void recent_actions_come_last_and_once_for_each_kind() {
        member("pg0")
                .answer(
                        REQUEST,
                        200,
                        """
                        [{"at": "2026-12-24T06:00:00Z", "rule": "delete_data", "decision": "empty directories", "facts": {"kind": "action"}},
                         {"at": "2026-12-26T06:00:00Z", "rule": "drop_slot", "decision": "drop a", "facts": {"kind": "action"}},
                         {"at": "2026-12-26T06:01:00Z", "rule": "drop_slot", "decision": "drop b", "facts": {"kind": "action"}},
                         {"at": "2026-12-26T06:02:00Z", "rule": "end_archiver", "decision": "end it", "facts": {"kind": "action"}},
                         {"at": "2026-12-26T06:12:01Z", "rule": "follows", "decision": "no action"}]
                        """);
        assertThat(bench.run("why").out())
                .contains("(switchover from pg1)", "pg2: [promote]")
                .contains(
                        """
                        Actions in the last 24 hours (2 of 3):
                          2026-12-26 06:01:00  pg0: [drop_slot] drop b
                          2026-12-26 06:02:00  pg0: [end_archiver] end it

                        Use --all\
                        """);
    }

    @Test
    void unhealthy_members_follow_the_leader() {
        publish("pg0", "\"state\":\"running\"");
        bench.key("members/pg1", "{\"state\":\"running\"}");
        assertThat(bench.run("why").out().lines().limit(3))
                .containsExactly(
                        "Leader: pg2 since 2026-12-26 06:11:59 (requested switchover or failover)",
                        "Health: degraded, 1 of 3 members healthy. A failover may fail: pg0 receives no WAL; pg1 is unreachable: pg1 has not published a REST API address",
                        "ALARM, pg0: no WAL arrives; tamadactl why batman --member pg0");
    }

    @Test
    void the_history_says_whether_a_change_was_a_switchover() {
        for (String name : List.of("pg0", "pg1", "pg2")) {
            String key = "members/" + name;
            bench.key(key, bench.valueOf(key).replaceFirst("\\{", "{\"software\":\"tamada\","));
        }
        bench.key(
                "history",
                "[[1,83886240,\"no recovery target specified\",\"2026-12-26T06:12:00+00:00\",\"pg2\"]]");
        assertThat(bench.run("history").out()).containsPattern("\\| switchover .*\\| pg2");
        assertThat(bench.run("history -f json").out()).contains("no recovery target specified");
    }

    @Test
    void the_history_dates_a_leader_without_a_journal() {
        member("pg2").answer(REQUEST, 503, "{}");
        bench.key(
                "history",
                "[[1,83886240,\"no recovery target specified\",\"2026-12-26T06:11:58+00:00\",\"pg2\"]]");
        assertThat(bench.run("why").out()).startsWith("Leader: pg2 since 2026-12-26 06:11:58 (");
    }
}
