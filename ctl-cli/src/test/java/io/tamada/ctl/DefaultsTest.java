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
    private Bench bench;

    @BeforeEach
    void aPair() {
        bench = new Bench(home).pair();
        bench.members.answer("POST /reload", 202, "reload scheduled");
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void theMembersFileIsUsedWhenNothingElseNamesADcs() throws IOException {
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
    void theClusterNameIsOptional() {
        assertThat(bench.run("reload --force").out()).contains("member pg0", "member pg1");
        assertThat(bench.run("reload pg1 --force").out())
                .contains("member pg1")
                .doesNotContain("member pg0");
        assertThat(bench.run("flush pg1 restart --force").out())
                .contains("No scheduled restart for member pg1");
    }

    @Test
    void aClusterWinsOverAMemberOfTheSameName() {
        bench.keyAt(
                "/service/pg1",
                "members/other",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\"}");
        assertThat(bench.run("reload pg1 --force").out()).contains("member other");
    }

    @Test
    void aTableFitsTheTerminalAndIsWholeInAPipe() {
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
    void aTamadaMemberIsNotCalledPatroni() {
        bench.members.answer(
                "GET /patroni",
                200,
                "{\"patroni\": {\"version\": \"4.1.4\"}, \"tamada\": {\"version\": \"0.3.0\"}}");
        assertThat(bench.run("version batman pg1").out()).endsWith("pg1: Tamada 0.3.0\n");
    }
}
