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
    private Bench bench;

    @BeforeEach
    void start() {
        bench = new Bench(home).pair();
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
    void theTitleNamesTheSiteOnlyIfAllMembersAreThere() {
        assertThat(bench.run("list").out()).contains("| Site ").doesNotContain("Site: ");

        member("pg2", "replica", "east");

        assertThat(bench.run("list").out())
                .contains(" Site: east, Cluster: batman (")
                .doesNotContain("| Site ");
    }

    @Test
    void theListNamesTheSiteOfAScheduledSwitchover() {
        bench.key(
                "failover",
                "{\"leader\":\"pg0\",\"site\":\"west\",\"scheduled_at\":\"2050-01-01T12:00:00+00:00\"}");

        assertThat(bench.run("list").out()).contains("to: site west");
    }

    @ParameterizedTest
    @CsvSource({"'', site, west", "pg2, candidate, pg2"})
    void aSwitchoverToASiteAsksForACandidateFromThere(String answer, String field, String value) {
        Bench.Ran ran = bench.run("switchover --site west", "", answer, "", "y");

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
    void aTargetThatDoesNotFitTheSiteIsRefusedBeforeAnyCommand(String command, String error) {
        Bench.Ran ran = bench.run(command, "pg1", "", "y");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains(error);
        assertThat(bench.members.commands()).isEmpty();
    }
}
