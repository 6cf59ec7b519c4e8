package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.Changed;
import io.tamada.client.ClusterClient;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.dcs.Json;
import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `tag`, `drain` and `undrain`, on the leader pg0 with the standbys pg1 and pg2.
class TagCommandsTest {
    private static final String STRICT =
            "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}";

    @TempDir private Path home;
    private CtlFixture bench;
    private ClusterClient client;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
        bench.key("members/pg2", bench.valueOf("members/pg1").replace("15431", "15432"))
                .reporting();
        bench.key("status", "{\"optime\":50331744,\"retain_slots\":[\"pg0\",\"pg1\",\"pg2\"]}");
        membersApplyTheirTags();
        bench.whileWaiting(100, this::membersApplyTheirTags);
        client = bench.client();
    }

    @AfterEach
    void end() {
        client.close();
        bench.close();
    }

    private ConfigDocument json(String key) {
        return ConfigDocument.of(Json.parseObject(bench.valueOf(key)));
    }

    private Map<String, ?> stored(String member) {
        return json("config").section("member_tags", member).root();
    }

    private void membersApplyTheirTags() {
        for (String member : List.of("pg0", "pg1", "pg2")) {
            String key = "members/" + member;
            if (!bench.valueOf(key).isEmpty()) {
                bench.key(key, Json.compact(json(key).with("member_tags", stored(member)).root()));
            }
        }
    }

    private void goesDown(String member) {
        bench.delete("members/" + member);
        bench.api(member).close();
    }

    @Test
    void a_tag_is_stored_with_its_type_and_applied_before_the_command_returns() {
        assertThat(
                        bench.run(
                                        "tag batman pg1 noloadbalance=on failover_priority=3 rack=07 --force")
                                .code())
                .isZero();
        assertThat(json("members/pg1").section("member_tags").root())
                .isEqualTo(Map.of("noloadbalance", true, "failover_priority", 3L, "rack", "07"));

        assertThat(bench.run("tag pg1 --unset rack --unset failover_priority", "y").code())
                .isZero();
        assertThat(stored("pg1")).isEqualTo(Map.of("noloadbalance", true));
        assertThat(client.tag("pg1", Map.of("noloadbalance", true)).reason())
                .isEqualTo(Reason.ALREADY_DONE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    tag pg1 nosync=perhaps   | expected true or false
                    tag pg1 drained=true     | Use drain
                    tag pg1 =1               | must not be empty
                    tag pg1 a=1 --unset a    | given twice
                    tag batman pg1 nosync    | TAG=VALUE
                    tag pg7 nosync=true      | pg7 is not a member
                    drain pg7                | pg7 is not a member
                    undrain pg7              | pg7 is not a member
                    """)
    void bad_input_changes_nothing(String command, String error) {
        CtlFixture.CommandRun ran = bench.run(command + " --force");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains(error);
        assertThat(bench.valueOf("config")).doesNotContain("member_tags");
    }

    @Test
    void a_member_that_does_not_support_dynamic_tags_is_refused() {
        bench.key(
                "members/pg1", Json.compact(json("members/pg1").with("member_tags", null).root()));
        assertThat(client.drain("pg1").reason()).isEqualTo(Reason.UNSUPPORTED);
        assertThat(client.tag("pg1", Map.of("nosync", true)).message()).contains("Patroni");
        // The patch playbook looks for these words.
        assertThat(bench.run("drain pg1 --dry-run").err())
                .contains("takes its tags only from its own file");
        assertThat(stored("pg1")).isEmpty();
    }

    @Test
    void a_member_that_is_down_can_be_drained_and_stays_so_until_it_is_back() {
        goesDown("pg1");
        assertThat(bench.run("drain pg1 --force").out()).contains("pg1 is down", "pg1 is drained");

        OperationResult result = client.undrain("pg1", Duration.ofSeconds(1));
        assertThat(result.message()).contains("pg1 streams again");
        assertThat(result.changed()).isEqualTo(Changed.NO);
        assertThat(stored("pg1")).containsKey("drained");
    }

    @Test
    void undrain_leaves_the_tags_that_the_operator_has_set() {
        assertThat(client.tag("pg1", Map.of("nosync", true)).isSuccess()).isTrue();
        assertThat(client.drain("pg1").isSuccess()).isTrue();
        assertThat(bench.run("undrain pg1 --force").code()).isZero();
        assertThat(stored("pg1")).isEqualTo(Map.of("nosync", true));
    }

    @Test
    void a_drain_is_not_done_while_the_member_is_synchronous() {
        bench.key("config", STRICT).key("sync", "{\"leader\":\"pg0\",\"sync_standby\":\"pg1\"}");
        bench.whileWaiting(
                100,
                () -> {
                    // The leader acts on the tags that the member has published.
                    if (json("members/pg1").at("member_tags", "drained") != null) {
                        bench.key("sync", "{\"leader\":\"pg0\",\"sync_standby\":\"pg2\"}");
                    }
                    membersApplyTheirTags();
                });

        assertThat(client.drain("pg1").isSuccess()).isTrue();
        assertThat(json("sync").at("sync_standby")).isEqualTo("pg2");
    }

    @Test
    void of_two_planned_drains_the_one_that_would_block_commits_is_refused() {
        bench.key("config", STRICT);
        Operation<?> second = client.prepare().drain("pg2");
        assertThat(bench.run("drain pg1 --force").out())
                .contains("commits block if one more member is lost");

        assertThat(second.run().isSuccess()).isFalse();
        assertThat(client.drain("pg2").message()).contains("Commits would block");
        assertThat(client.drain("pg0").message()).contains("Commits would block");
        assertThat(client.tag("pg2", Map.of("nosync", true)).message())
                .contains("Commits would block");
        assertThat(json("config").section("member_tags").root()).containsOnlyKeys("pg1");
    }

    @Test
    void an_edit_that_begins_or_ends_a_drain_says_so() throws IOException {
        assertThat(client.drain("pg1").isSuccess()).isTrue();
        Path file =
                Files.writeString(
                        home.resolve("other.yml"),
                        "{ttl: 40, member_tags: {pg2: {drained: true}}}");

        CtlFixture.CommandRun ran = bench.run("edit-config batman --replace " + file, "n");

        assertThat(ran.out() + ran.err())
                .contains("ends the drain of pg1", "drains pg2 without a switchover");
        assertThat(stored("pg1")).containsKey("drained");
    }

    @Test
    void a_dry_run_on_the_leader_shows_the_switchover() {
        goesDown("pg2");
        assertThat(bench.run("drain pg0 --dry-run").out())
                .contains("Switch over from pg0", "no member can take over");
        assertThat(stored("pg0")).isEmpty();

        goesDown("pg1");
        assertThat(client.drain("pg0").reason()).isEqualTo(Reason.NO_CANDIDATE);
    }

    @ParameterizedTest
    @CsvSource({"pg0, false", "pg1, true"})
    void a_drain_is_not_refused_because_no_member_responds(String drained, boolean strict) {
        bench.key("config", strict ? STRICT : "{}");
        List.of("pg0", "pg1", "pg2").forEach(member -> bench.api(member).close());

        CtlFixture.CommandRun ran = bench.run("drain " + drained + " --dry-run");

        assertThat(ran.out())
                .contains("Take " + drained + " out of elections")
                .doesNotContain("still survives");
        assertThat(ran.code()).isZero();
    }
}
