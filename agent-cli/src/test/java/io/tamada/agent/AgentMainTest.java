package io.tamada.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.node.internal.NodeChecks;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The output and exit codes of the `tamada` command, in the cases that end before a node is
/// started.
class AgentMainTest {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir private Path directory;

    private Path programs;

    @BeforeEach
    void fakePrograms() throws IOException {
        programs = Files.createDirectory(directory.resolve("bin"));
        for (String program :
                List.of(
                        "postgres",
                        "pg_ctl",
                        "initdb",
                        "pg_controldata",
                        "pg_basebackup",
                        "pg_rewind")) {
            Files.createFile(
                    programs.resolve(program),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwxr-xr-x")));
        }
    }

    private int run(String... arguments) {
        return run(Map.of(), arguments);
    }

    private int run(Map<String, String> environment, String... arguments) {
        out.reset();
        err.reset();
        return new AgentMain(print(out), print(err), environment).run(List.of(arguments));
    }

    private static PrintStream print(ByteArrayOutputStream to) {
        return new PrintStream(to, true, StandardCharsets.UTF_8);
    }

    private String errors() {
        return err.toString(StandardCharsets.UTF_8);
    }

    /// A configuration whose ports are free and whose programs are there.
    private String yaml() throws IOException {
        return ShelfConfiguration.COMPLETE
                .replace("10.0.0.1:8008", "127.0.0.1:" + FreePorts.next())
                .replace("10.0.0.1:5432", "127.0.0.1:" + FreePorts.next())
                .replace("/srv/pg/data", directory.resolve("data").toString())
                .replace("/usr/lib/postgresql/17/bin", programs.toString());
    }

    private String validate(String yaml) {
        Path file = ShelfConfiguration.write(directory, yaml);
        int code = run("--validate-config", file.toString());
        assertThat(code).isEqualTo(AgentMain.REFUSED);
        return errors();
    }

    @Test
    void version_and_help_go_to_stdout() {
        assertThat(run("--version")).isEqualTo(AgentMain.OK);
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("tamada ");
        assertThat(run("--help")).isEqualTo(AgentMain.OK);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("Usage: tamada", "--validate-config");
        assertThat(errors()).isEmpty();
    }

    @Test
    void an_invalid_command_line_exits_with_code_2() {
        assertThat(run("--frobnicate")).isEqualTo(AgentMain.USAGE);
        assertThat(run("a.yml", "b.yml")).isEqualTo(AgentMain.USAGE);
        assertThat(run("--print", "a.yml")).isEqualTo(AgentMain.USAGE);
        assertThat(run("--validate-config", "--generate-config")).isEqualTo(AgentMain.USAGE);
        assertThat(run("--dsn", "host=x", "a.yml")).isEqualTo(AgentMain.USAGE);
        assertThat(run("--generate-config", "--dsn")).isEqualTo(AgentMain.USAGE);
    }

    @Test
    void a_good_configuration_passes_validation_and_is_printed() throws IOException {
        Path file = ShelfConfiguration.write(directory, yaml());

        assertThat(run("--validate-config", "--print", file.toString()))
                .as(errors())
                .isEqualTo(AgentMain.OK);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("scope: demo\n", "listen: 127.0.0.1:");
    }

    @Test
    void a_secret_from_a_file_is_printed_as_the_name_of_the_file() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "from-the-file");
        Path file =
                ShelfConfiguration.write(
                        directory,
                        yaml().replace("password: open-sesame-super", "password_file: " + secret));

        assertThat(run("--validate-config", "--print", file.toString()))
                .as(errors())
                .isEqualTo(AgentMain.OK);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("password_file: " + secret)
                .doesNotContain("from-the-file");
    }

    @Test
    void a_generated_file_that_replaces_another_is_not_readable_by_everyone() throws IOException {
        Path file = Files.createFile(directory.resolve("existing.yml"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(run("--generate-sample-config", file.toString())).as(errors()).isZero();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void a_filled_in_template_passes_validation() throws IOException {
        Path file = directory.resolve("new/folder/node.yml");
        Map<String, String> variables =
                Map.of("PATRONI_SHELF_HOST", "10.0.0.9", "PATRONI_SCOPE", "demo");
        assertThat(run(variables, "--generate-sample-config", file.toString()))
                .as(errors())
                .isZero();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(run("--validate-config", "-i", file.toString())).isEqualTo(AgentMain.REFUSED);
        assertThat(errors().lines().filter(line -> !line.startsWith("warning: ")))
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line).endsWith("replace the placeholder #FIXME"));

        String filled =
                Files.readString(file)
                        .replace("data_dir: '#FIXME'", "data_dir: " + directory.resolve("data"))
                        .replace("bin_dir: ''", "bin_dir: " + programs)
                        .replace("#FIXME", "filled-in");
        Files.writeString(file, filled);
        assertThat(run("--validate-config", "-i", file.toString())).as(errors()).isZero();
    }

    @Test
    void an_unreachable_server_is_reported_in_one_line_without_the_password() {
        String dsn = "host=127.0.0.1 port=1 password=open-sesame";
        assertThat(run("--generate-config", "--dsn", dsn)).isEqualTo(AgentMain.REFUSED);
        assertThat(errors().lines()).hasSize(1).first().asString().contains("127.0.0.1:1");
        assertThat(errors()).doesNotContain("sesame");
    }

    @Test
    void one_run_reports_every_problem() {
        String said =
                validate(
                        "scope: demo\nnmae: x\nshelf: {}\nrestapi: {listen: nowhere}\npostgresql: {data_dir: /x, use_pg_rewind: perhaps}\n");

        assertThat(said.lines())
                .anyMatch(line ->
                        line.contains("node.yml:2:1: nmae: unknown key; did you mean 'name'?"))
                .anyMatch(line ->
                        line.contains("node.yml:4:19: restapi.listen: 'nowhere' is invalid"))
                .anyMatch(line ->
                        line.contains(
                                "postgresql.use_pg_rewind: 'perhaps' is invalid; expected true or false"))
                .anyMatch(line -> line.contains("name: not defined"));
    }

    @Test
    void a_refused_start_prints_one_line_and_changes_nothing() throws IOException {
        for (String broken :
                List.of(
                        "scope: [a\nname: b\n",
                        "scope: demo\n",
                        yaml().replace("restapi:", "restapy:"),
                        yaml().replace("shelf:", "none_such:"))) {
            Path file = ShelfConfiguration.write(directory, broken);
            long before = filesHere();

            assertThat(run(file.toString())).isEqualTo(AgentMain.REFUSED);
            assertThat(errors()).startsWith("tamada: ").hasLineCount(1).doesNotContain("Exception");
            assertThat(filesHere()).isEqualTo(before);
        }
    }

    private long filesHere() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.count();
        }
    }

    @Test
    void a_missing_file_is_reported() {
        assertThat(run(directory.resolve("none.yml").toString())).isEqualTo(AgentMain.REFUSED);
        assertThat(errors()).contains("no such file or directory");
    }

    @Test
    void a_missing_configuration_is_reported() {
        assertThat(run()).isEqualTo(AgentMain.REFUSED);
        assertThat(errors()).contains("tamada CONFIG.yml");
    }

    @Test
    void a_port_in_use_is_named() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String yaml =
                    yaml().replaceFirst(
                                    "listen: 127.0.0.1:\\d+",
                                    "listen: 127.0.0.1:" + taken.getLocalPort());

            assertThat(validate(yaml))
                    .contains("restapi.listen: port " + taken.getLocalPort() + " is in use");
            assertThat(
                            run(
                                    "--validate-config",
                                    "-i",
                                    ShelfConfiguration.write(directory, yaml).toString()))
                    .isEqualTo(AgentMain.OK);
        }
    }

    @Test
    void an_address_of_another_machine_is_named() throws IOException {
        assertThat(validate(yaml().replaceFirst("listen: 127.0.0.1", "listen: 192.0.2.77")))
                .contains("'192.0.2.77' is not an address of this host");
    }

    @Test
    void missing_programs_are_named() throws IOException {
        Files.delete(programs.resolve("initdb"));

        assertThat(validate(yaml()))
                .contains("the PostgreSQL executables initdb were not found in '" + programs + "'");
    }

    @Test
    void a_data_directory_that_cant_be_used_is_named() throws IOException {
        Files.createFile(directory.resolve("data"));

        assertThat(validate(yaml())).contains("is a file; specify a directory");
    }

    @Test
    void a_missing_path_that_a_deployment_can_create_later_is_only_a_warning() throws IOException {
        Path logs = directory.resolve("logs");
        Path file = ShelfConfiguration.write(directory, yaml() + "log: {dir: " + logs + "}\n");

        assertThat(run("--validate-config", file.toString())).isEqualTo(AgentMain.OK);
        assertThat(errors()).startsWith("warning: ").contains("log.dir: '");

        Files.createFile(logs);
        assertThat(run("--validate-config", file.toString())).isEqualTo(AgentMain.REFUSED);
    }

    @Test
    void what_postgres_can_run_without_does_not_stop_the_start() throws IOException {
        Files.delete(programs.resolve("initdb"));
        String yaml =
                yaml().replace("postgresql:\n  listen: ", "postgresql:\n  listen: 192.0.2.77,");
        LocalConfiguration configuration =
                new ConfigurationReader(
                                ShelfConfiguration.write(directory, yaml),
                                Map.of(),
                                DcsProviders.visibleTo(getClass().getClassLoader()))
                        .read();

        assertThat(NodeChecks.validate(configuration, Map.of(), true))
                .extracting(Diagnostic::severity)
                .filteredOn(severity -> severity != Diagnostic.Severity.NOTICE)
                .containsExactly(Diagnostic.Severity.INVALID, Diagnostic.Severity.INVALID);
    }

    @Test
    void another_operating_system_is_refused_in_one_line() {
        AgentMain main = new AgentMain(print(out), print(err), Map.of());
        assertThat(main.refusesSystem("Linux")).isFalse();
        assertThat(main.refusesSystem("Mac OS X")).isFalse();
        assertThat(main.refusesSystem("Windows 11")).isTrue();
        assertThat(err.toString(StandardCharsets.UTF_8))
                .hasLineCount(1)
                .contains("only on Linux", "Windows 11");
    }
}
