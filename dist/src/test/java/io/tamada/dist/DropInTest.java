package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.BadInputProgram.End;
import io.tamada.rest.internal.ProductVersion;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The distribution's programs work when they are called by Patroni's names, with Patroni's
/// configuration files.
@Tag("integration")
@Tag("full")
class DropInTest {

    private static final Path COMPAT = Path.of("target", "tamada", "compat").toAbsolutePath();
    private static final String AGENT = COMPAT.resolve("patroni").toString();
    private static final String CTL = COMPAT.resolve("patronictl").toString();

    private final List<Integer> ports = FreePorts.next(3);

    @TempDir private Path folder;
    private BadInputProgram program;

    @BeforeEach
    void begin() {
        program = new BadInputProgram(folder);
    }

    @AfterEach
    void end() {
        program.close();
    }

    /// @param more further lines at the top level
    private String write(String more) throws IOException {
        String yaml =
                """
                scope: demo
                name: one
                restapi: {listen: '127.0.0.1:%2$d', connect_address: '127.0.0.1:%2$d'}
                raft: {data_dir: %1$s/raft, self_addr: '127.0.0.1:%4$d', password: shared}
                bootstrap: {dcs: {loop_wait: 1}}
                postgresql:
                  listen: 127.0.0.1,::1:%3$d
                  connect_address: 127.0.0.1:%3$d
                  data_dir: %1$s/data
                  bin_dir: %5$s
                  pgpass: %1$s/pgpass
                  pg_hba: [host all all all md5, host replication all all md5]
                  parameters: {unix_socket_directories: %1$s, shared_buffers: 16MB}
                  authentication:
                    superuser: {username: postgres, password: 4711e23}
                    replication: {username: replicator, password: second}
                """
                        .formatted(
                                folder,
                                ports.get(0),
                                ports.get(1),
                                ports.get(2),
                                Programs.postgres());
        return Files.writeString(folder.resolve("node.yml"), yaml + more).toString();
    }

    @Test
    void versions_are_those_of_patroni_under_its_names() throws Exception {
        assertThat(program.run(AGENT, "--version").said())
                .isEqualTo("patroni " + ProductVersion.COMPATIBLE + "\n");
        assertThat(program.run(CTL, "version").said())
                .isEqualTo("patronictl version " + ProductVersion.COMPATIBLE + "\n");
        assertThat(program.run(Programs.agent().toString(), "--version").said())
                .startsWith("tamada ");
    }

    @Test
    void values_that_are_not_ascii_survive_in_the_c_locale() throws Exception {
        String file = write("tags: {city: Zürich}\n");
        // The shell makes the bytes, whatever locale this test runs in.
        String script =
                "LC_ALL=C PATRONI_SCOPE=$(printf 'caf\\303\\251')"
                        + " PATRONI_POSTGRESQL_DATA_DIR=$2/$(printf 'donn\\303\\251es')"
                        + " exec \"$0\" --validate-config -p \"$1\"";
        End end = program.run("sh", "-c", script, AGENT, file, folder.toString());
        assertThat(end.said()).contains("city: Zürich", "scope: café", "/données");
        assertThat(end.code()).isZero();
    }

    @Test
    void the_agents_heap_holds_a_file_at_the_limit_and_refuses_one_beyond_it() throws Exception {
        End within = program.run(AGENT, "--validate-config", write(tags(99_000)));
        assertThat(within.code()).as(within.said()).isZero();
        End beyond = program.run(AGENT, "--validate-config", write(tags(200_000)));
        assertThat(beyond.said()).contains("too many values; the limit is 100000");
        assertThat(beyond.code()).isEqualTo(1);
    }

    private static String tags(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "  k" + i + ": v\n")
                .collect(Collectors.joining("", "tags:\n", ""));
    }

    @Test
    void an_agent_under_nohup_accepts_an_untidy_file_leads_and_reloads() throws Exception {
        String sloppy = "watchdgo: {mode: off}\nlog: {level: 20, file_num: 10080, type: ''}\n";
        String file = write(sloppy);
        Path pid = folder.resolve("pid");
        program.start(
                "sh",
                "-c",
                "trap '' HUP; echo $$ >\"$2\"; LC_ALL=C exec \"$0\" \"$1\"",
                AGENT,
                file,
                pid.toString());
        Eventually.await(
                "it leads",
                Duration.ofMinutes(2),
                () -> get("/primary").startsWith("HTTP/1.1 200"));
        assertThat(get("/healthz")).startsWith("HTTP/1.1 200");

        String values =
                "select 1.5::float d, array[[1,2],[3,null]] e, array['a'] t, '{\"k\": [true]}'::jsonb j,"
                        + " 1.50 n";
        assertThat(query(file, "json", values))
                .isEqualTo(
                        "[{\"d\": 1.5, \"e\": [[1, 2], [3, null]], \"t\": [\"a\"], \"j\": {\"k\": [true]},"
                                + " \"n\": \"1.50\"}]\n");
        assertThat(query(file, "tsv", values))
                .endsWith("1.5\t[[1, 2], [3, None]]\t['a']\t{'k': [True]}\t1.50\n");
        assertThat(query(file, "tsv", "show listen_addresses")).endsWith("\n127.0.0.1,::1\n");
        assertThat(query(file, "tsv", "show server_encoding"))
                .as("initdb inherits LC_ALL=C")
                .endsWith("\nSQL_ASCII\n");

        write(sloppy + "tags: {reloaded: true}\n");
        assertThat(program.run("sh", "-c", "kill -HUP " + Files.readString(pid)).code()).isZero();
        Eventually.await("the new tag", () -> get("/patroni").contains("reloaded"));
    }

    private String query(String file, String format, String sql)
            throws IOException, InterruptedException {
        return program.run(
                        "env",
                        "PGUSER=postgres",
                        "PGPASSWORD=4711e23",
                        CTL,
                        "-c",
                        file,
                        "query",
                        "--format",
                        format,
                        "-c",
                        sql)
                .said();
    }

    /// Empty while nothing listens.
    private String get(String path) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.getFirst())) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.0\n\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException _) {
            return "";
        }
    }
}
