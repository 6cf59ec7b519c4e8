package io.tamada.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.configuration.Findings;
import io.tamada.configuration.YamlReader;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.PlainServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the generators write passes validation, and an agent starts with it.
@Tag("integration")
class GeneratedConfigurationTest {

    @TempDir private Path directory;

    private final Map<String, String> environment = new HashMap<>();
    private final int port = FreePorts.next();
    private final int restPort = FreePorts.next();

    @BeforeEach
    void chooseAddresses() {
        environment.putAll(
                Map.of(
                        "PATRONI_SCOPE",
                        "generated",
                        "PATRONI_NAME",
                        "first",
                        "PATRONI_RESTAPI_LISTEN",
                        "127.0.0.1:" + restPort,
                        "PATRONI_RESTAPI_CONNECT_ADDRESS",
                        "127.0.0.1:" + restPort,
                        "PATRONI_POSTGRESQL_CONNECT_ADDRESS",
                        "127.0.0.1:" + port,
                        "PATRONI_POSTGRESQL_PGPASS",
                        directory.resolve("pgpass").toString(),
                        "PATRONI_REPLICATION_PASSWORD",
                        "none",
                        "PATRONI_RAFT_SELF_ADDR",
                        "127.0.0.1:" + FreePorts.next(),
                        "PATRONI_RAFT_DATA_DIR",
                        directory.resolve("raft").toString()));
    }

    /// And without an agent it would go on as it did.
    @Test
    void a_running_server_is_taken_over_as_it_is() throws Throwable {
        Path file = directory.resolve("made/node.yml");
        Path socket = directory.resolve("notify");
        try (PlainServer server = PlainServer.start(directory, port, "work_mem = 5MB")) {
            server.query("CREATE ROLE repl LOGIN REPLICATION");
            String dsn = "host=%s port=%d user=postgres".formatted(directory, port);
            assertThat(said(environment, "--generate-config", "--dsn", dsn, file.toString()))
                    .containsOnlyOnce("warning")
                    .contains("# from initdb");
            assertThat(file)
                    .content()
                    .contains("work_mem: 5MB", "username: repl", "use_pg_rewind: true")
                    .doesNotContain(": '#FIXME'");
            passesValidation(file);

            try (NotifySocket serviceManager = new NotifySocket(socket.toString())) {
                try (AgentProcess agent = AgentProcess.start(file, socket)) {
                    agent.awaitLeading(restPort);
                    assertThat(server.query("SHOW work_mem")).isEqualTo("5MB");
                    hears(serviceManager, "READY=1");
                    Eventually.await(
                            "the copied trust rules are reported",
                            () ->
                                    Files.readString(file.resolveSibling("agent.out"))
                                            .contains("trust rules of initdb"));
                    Files.writeString(
                            file, Files.readString(file).replace("level: INFO", "level: DEBUG"));
                    agent.reload();
                    hears(serviceManager, "RELOADING=1\nMONOTONIC_USEC=");
                    hears(serviceManager, "READY=1");
                    Eventually.await(
                            "the changed level counts",
                            () ->
                                    Files.readString(file.resolveSibling("agent.out"))
                                            .contains(" DEBUG: "));
                }
                hears(serviceManager, "STOPPING=1");
            }
        }
    }

    @Test
    void access_rules_are_copied_as_postgres_reads_them_or_left_out_with_a_warning()
            throws Exception {
        Path file = directory.resolve("node.yml");
        String dsn = "host=%s port=%d user=postgres".formatted(directory, port);
        String[] generate = {"--generate-config", "--dsn", dsn, file.toString()};
        String rule = "host all all 10.0.0.0/8 ldap ldapprefix=\"one  #two\"";
        try (PlainServer server = PlainServer.start(directory, port, "")) {
            Path hba = server.data.resolve("pg_hba.conf");
            Files.writeString(
                    hba, "# Jürgen\n" + rule + "\t# Jürgen\n", StandardCharsets.ISO_8859_1);

            assertThat(said(environment, generate)).isEmpty();
            assertThat(rulesIn(file)).isEqualTo(List.of(rule));

            String trust = "local all all trust";
            Files.write(hba, List.of(trust, rule));

            assertThat(said(environment, generate)).isEmpty();
            assertThat(rulesIn(file)).isEqualTo(List.of(trust, rule));

            String notice = "# CAUTION: Configuring the system for local \"trust\" authentication";
            for (String ofInitdb : List.of(notice, "local replication all trust")) {
                Files.write(hba, List.of(ofInitdb, trust));

                assertThat(said(environment, generate)).contains("# from initdb");
                assertThat(rulesIn(file)).asString().contains(trust + " # from initdb");
            }

            Files.writeString(
                    hba,
                    "local all jürgen peer\n",
                    StandardCharsets.ISO_8859_1,
                    StandardOpenOption.APPEND);

            assertThat(said(environment, generate)).contains("pg_hba is left out", "UTF-8");
            assertThat(rulesIn(file)).isEqualTo(List.of());
        }
    }

    @Test
    void the_entries_of_pg_hosts_are_copied() throws Exception {
        Path file = directory.resolve("node.yml");
        String dsn = "host=%s port=%d user=postgres".formatted(directory, port);
        try (PlainServer server = PlainServer.start(directory, port, "")) {
            assumeTrue(
                    Integer.parseInt(server.query("SHOW server_version_num")) >= 190_000,
                    "the PostgreSQL on the PATH is older than 19");
            Files.writeString(server.data.resolve("pg_hosts.conf"), "# hosts\n\n* a.crt a.key\n");

            said(environment, "--generate-config", "--dsn", dsn, file.toString());

            assertThat(file)
                    .content()
                    .containsPattern("pg_hosts:\\s+- '\\* a.crt a.key'")
                    .doesNotContain("hosts_file");
        }
    }

    private static Object rulesIn(Path file) throws IOException {
        return Objects.requireNonNullElse(
                YamlReader.mapping("file", Files.readString(file), new Findings())
                        .document()
                        .at("postgresql", "pg_hba"),
                List.of());
    }

    /// As people do it: the template to a file, an editor, a start.
    @Test
    void a_filled_in_template_makes_a_cluster() throws Exception {
        Path file = directory.resolve("node.yml");
        environment.put("PATRONI_POSTGRESQL_BIN_DIR", PlainServer.programs().toString());
        environment.put("PATRONI_POSTGRESQL_LISTEN", "127.0.0.1:" + port);
        assertThat(said(environment, "--generate-sample-config", file.toString())).isEmpty();
        Files.writeString(
                file,
                Files.readString(file)
                        .replace("data_dir: '#FIXME'", "data_dir: " + directory.resolve("data"))
                        .replace("#FIXME", "filled-in")
                        .replace(
                                "password_encryption:",
                                "unix_socket_directories: "
                                        + directory
                                        + "\n    password_encryption:"));
        passesValidation(file);

        try (AgentProcess agent = AgentProcess.start(file, directory.resolve("nobody"))) {
            agent.awaitLeading(restPort);
        }
    }

    private static void passesValidation(Path file) {
        assertThat(said(Map.of(), "--validate-config", "-i", file.toString()).lines())
                .allSatisfy(line -> assertThat(line).startsWith("warning: "));
    }

    private static void hears(NotifySocket serviceManager, String message) {
        AtomicReference<String> next = new AtomicReference<>("");
        Eventually.await(
                "a message to the service manager: " + message,
                AgentProcess.PATIENCE,
                () -> {
                    next.set(serviceManager.next());
                    return !next.get().isEmpty();
                });
        assertThat(next.get()).startsWith(message);
    }

    private static String said(Map<String, String> variables, String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        Map<String, String> all = new HashMap<>(variables);
        all.put("PATH", System.getenv("PATH"));
        new AgentMain(stream, stream, all).run(List.of(arguments));
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
