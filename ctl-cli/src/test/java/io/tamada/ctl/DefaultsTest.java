package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an operator on a member's host need not type.
class DefaultsTest {

    @TempDir private Path home;
    private CtlFixture bench;

    @BeforeEach
    void aPair() {
        bench = new CtlFixture(home).pair();
        bench.members.answer("POST /reload", 202, "reload scheduled");
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void the_members_file_is_used_when_nothing_else_names_a_dcs() throws IOException {
        Path file = Files.createDirectory(home.resolve("etc")).resolve("node.yml");
        Files.writeString(file, "{scope: batman, memory: {id: nobody}}");
        assertThat(bench.run("list").out()).contains("pg0");

        Files.writeString(
                file,
                "{scope: batman, memory: {id: '%s'}}"
                        .formatted(bench.environment.get("PATRONI_MEMORY_ID")));
        bench.environment.clear();
        assertThat(bench.run("list").out()).contains("pg0");
    }

    @Test
    void the_cluster_name_is_optional() {
        assertThat(bench.run("reload --force").out()).contains("member pg0", "member pg1");
        assertThat(bench.run("reload pg1 --force").out())
                .contains("member pg1")
                .doesNotContain("member pg0");
        assertThat(bench.run("flush pg1 restart --force").out())
                .contains("No scheduled restart for member pg1");
    }

    @Test
    void a_cluster_wins_over_a_member_of_the_same_name() {
        bench.keyAt(
                "/service/pg1",
                "members/other",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\"}");
        assertThat(bench.run("reload pg1 --force").out()).contains("member other");
    }

    @Test
    void a_table_fits_the_terminal_and_is_whole_in_a_pipe() {
        bench.key(
                "members/a-member-with-a-rather-long-name",
                "{\"conn_url\":\"postgres://db3.eu-west.example.org:5432/postgres\",\"state\":\"running\",\"role\":\"replica\"}");
        assertThat(bench.run("list").out())
                .contains("Replay LSN", "a-member-with-a-rather-long-name");
        bench.onTerminal();
        assertThat(bench.run("list").out().lines().filter(line -> line.matches("[+|].*")))
                .hasSizeGreaterThan(6)
                .allMatch(line -> line.length() <= 80);
    }

    @Test
    void a_tamada_member_is_not_called_patroni() {
        bench.members.answer(
                "GET /patroni",
                200,
                "{\"patroni\": {\"version\": \"4.1.4\"}, \"tamada\": {\"version\": \"0.3.0\"}}");
        assertThat(bench.run("version batman pg1").out()).endsWith("pg1: Tamada 0.3.0\n");
    }
}
