package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The leader `pg0` and `pg1` are in the site `east`, and `pg2` is in `west`.
class SitesTest {

    @TempDir private Path home;
    private CtlFixture bench;

    @BeforeEach
    void start() {
        bench = new CtlFixture(home).pair();
        member("pg0", "primary", "east");
        member("pg1", "replica", "east");
        member("pg2", "replica", "west");
        bench.members.answer("POST /switchover", 200, "Successfully switched over to \"pg2\"");
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    private void member(String name, String role, String site) {
        bench.key(
                "members/" + name,
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"%s\",\"site\":\"%s\"}"
                        .formatted(role, site));
    }

    @Test
    void the_title_names_the_site_only_if_all_members_are_there() {
        assertThat(bench.run("list").out()).contains("| Site ").doesNotContain("Site: ");

        member("pg2", "replica", "east");

        assertThat(bench.run("list").out())
                .contains(" Site: east, Cluster: batman (")
                .doesNotContain("| Site ");
    }

    @Test
    void the_list_names_the_site_of_a_scheduled_switchover() {
        bench.key(
                "failover",
                "{\"leader\":\"pg0\",\"site\":\"west\",\"scheduled_at\":\"2050-01-01T12:00:00+00:00\"}");

        assertThat(bench.run("list").out()).contains("to: site west");
    }

    @ParameterizedTest
    @CsvSource({"'', site, west", "pg2, candidate, pg2"})
    void a_switchover_to_a_site_asks_for_a_candidate_from_there(
            String answer, String field, String value) {
        CtlFixture.CommandRun ran = bench.run("switchover --site west", "", answer, "", "y");

        assertThat(ran.out()).contains("Candidate ['pg2']");
        assertThat(bench.members.commands())
                .singleElement()
                .asString()
                .contains("\"%s\": \"%s\"".formatted(field, value));
    }

    @ParameterizedTest
    @CsvSource({
        "switchover --leader pg0 --site west, pg1 does not exist in site west",
        "failover --site west, pg1 does not exist in site west",
        "switchover --site west --candidate pg2 --force, mutually exclusive",
        "failover --site west --candidate pg2 --force, mutually exclusive",
        "switchover --site north --force, in site north",
        "failover --site north, in site north"
    })
    void a_target_that_does_not_fit_the_site_is_refused_before_any_command(
            String command, String error) {
        CtlFixture.CommandRun ran = bench.run(command, "pg1", "", "y");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains(error);
        assertThat(bench.members.commands()).isEmpty();
    }
}
