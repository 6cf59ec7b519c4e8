package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.ShelfConfiguration;
import io.tamada.testkit.internal.ShelfProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvironmentTest {

    private final Findings findings = new Findings();

    @TempDir private Path directory;

    private ConfigDocument read(Map<String, String> variables) {
        Catalogue catalogue = new Catalogue(Map.of("shelf", new ShelfProvider().settings()));
        return new Environment(variables, catalogue)
                .settings(ConfigDocument.EMPTY, findings)
                .document();
    }

    @Test
    void variables_become_settings() {
        ConfigDocument read =
                read(
                        Map.of(
                                "PATRONI_SCOPE", "demo",
                                "PATRONI_RESTAPI_LISTEN", "10.0.0.1:8008",
                                "PATRONI_REPLICATION_PASSWORD", "s: [x",
                                "PATRONI_POSTGRESQL_BIN_PG_CTL", "pg_ctl2",
                                "PATRONI_RESTAPI_ALLOWLIST", "'10.0.0.0/8','::1'",
                                "PATRONI_LOG_LOGGERS", "a: DEBUG, b: INFO",
                                "PATRONI_CITUS_GROUP", "2",
                                "PATRONI_LOGLEVEL", "ERROR",
                                "PATRONI_NAME", "",
                                "PATRONI_SHELF_PORT", "tcp://10.0.0.1:2379"));

        assertThat(read.root().keySet())
                .containsExactlyInAnyOrder("scope", "restapi", "postgresql", "log", "citus");
        assertThat(read.at("postgresql", "authentication", "replication", "password"))
                .isEqualTo("s: [x");
        assertThat(read.at("postgresql", "bin_name", "pg_ctl")).isEqualTo("pg_ctl2");
        assertThat(read.at("restapi", "allowlist")).isEqualTo(List.of("10.0.0.0/8", "::1"));
        assertThat(read.at("log", "loggers")).isEqualTo(Map.of("a", "DEBUG", "b", "INFO"));
        assertThat(read.at("log", "level")).isEqualTo("ERROR");
        assertThat(read.at("citus", "group")).isEqualTo(2L);
        assertThat(findings.all()).isEmpty();
    }

    /// All that Patroni heeds outside the stores' sections, and what it documents without heeding.
    @Test
    void every_variable_that_patroni_reads_is_a_setting() {
        String names =
                """
                NAME NAMESPACE SCOPE THREAD_POOL_SIZE THREAD_STACK_SIZE LOGLEVEL LOGFORMAT LOG_DATEFMT
                LOG_:TYPE,LEVEL,TRACEBACK_LEVEL,FORMAT,DATEFORMAT,STATIC_FIELDS,MAX_QUEUE_SIZE,DIR,MODE,FILE_SIZE,FILE_NUM,LOGGERS,DEDUPLICATE_HEARTBEAT_LOGS
                RESTAPI_:LISTEN,CONNECT_ADDRESS,CERTFILE,KEYFILE,KEYFILE_PASSWORD,CAFILE,CIPHERS,VERIFY_CLIENT,HTTP_EXTRA_HEADERS,HTTPS_EXTRA_HEADERS,ALLOWLIST,ALLOWLIST_INCLUDE_MEMBERS,REQUEST_QUEUE_SIZE,SERVER_TOKENS,USERNAME,PASSWORD,THREAD_POOL_SIZE
                CTL_:INSECURE,CACERT,CERTFILE,KEYFILE,KEYFILE_PASSWORD,USERNAME,PASSWORD
                POSTGRESQL_:LISTEN,CONNECT_ADDRESS,PROXY_ADDRESS,CONFIG_DIR,DATA_DIR,PGPASS,BIN_DIR
                POSTGRESQL_BIN_:PG_CTL,INITDB,PG_CONTROLDATA,PG_BASEBACKUP,POSTGRES,PG_ISREADY,PG_REWIND,IS_READY
                REPLICATION_:USERNAME,PASSWORD,SSLMODE,SSLCERT,SSLKEY,SSLPASSWORD,SSLROOTCERT,SSLCRL,SSLCRLDIR,GSSENCMODE,CHANNEL_BINDING,SSLNEGOTIATION
                SUPERUSER_:USERNAME,PASSWORD,SSLMODE,SSLCERT,SSLKEY,SSLPASSWORD,SSLROOTCERT,SSLCRL,SSLCRLDIR,GSSENCMODE,CHANNEL_BINDING,SSLNEGOTIATION
                REWIND_:USERNAME,PASSWORD,SSLMODE,SSLCERT,SSLKEY,SSLPASSWORD,SSLROOTCERT,SSLCRL,SSLCRLDIR,GSSENCMODE,CHANNEL_BINDING,SSLNEGOTIATION
                CITUS_:GROUP,DATABASE,DATABASES
                """;
        for (String word : names.strip().split("\\s+", -1)) {
            int colon = word.indexOf(':');
            String prefix = colon < 0 ? "" : word.substring(0, colon);
            for (String name : word.substring(colon + 1).split(",", -1)) {
                for (String product : List.of("PATRONI_", "TAMADA_")) {
                    String variable = product + prefix + name;
                    assertThat(read(Map.of(variable, "1")).root()).as(variable).isNotEmpty();
                }
            }
        }
    }

    @Test
    void the_dcs_provider_defines_the_variables_of_its_section() {
        ConfigDocument read =
                read(
                        Map.of(
                                "PATRONI_SHELF_BOARDS", "'localhost:2181','b:2'",
                                "PATRONI_SHELF_PORT", "8500",
                                "PATRONI_SHELF_LABELS", "a: b",
                                "PATRONI_SHELF_VERIFY", "off",
                                "PATRONI_SHELF_PATIENCE", "1.5",
                                "PATRONI_ELSEWHERE_HOSTS", "x"));

        assertThat(read.root())
                .isEqualTo(
                        Map.of(
                                "shelf",
                                Map.of(
                                        "boards",
                                        List.of("localhost:2181", "b:2"),
                                        "port",
                                        8500L,
                                        "labels",
                                        Map.of("a", "b"),
                                        "verify",
                                        false,
                                        "patience",
                                        1.5)));
        assertThat(findings.all())
                .singleElement()
                .asString()
                .contains("PATRONI_ELSEWHERE_HOSTS: unknown");
    }

    @Test
    void a_misspelled_variable_gets_a_warning_with_the_intended_name() {
        assertThat(read(Map.of("PATRONI_SHELF_BORDS", "x", "TAMADA_RESTAPI_LISTN", "y")).root())
                .isEmpty();
        assertThat(findings.all())
                .extracting(Diagnostic::toString)
                .containsExactly(
                        "environment variable PATRONI_SHELF_BORDS: unknown variable, ignored; did you mean"
                                + " PATRONI_SHELF_BOARDS?",
                        "environment variable TAMADA_RESTAPI_LISTN: unknown variable, ignored; did you mean"
                                + " TAMADA_RESTAPI_LISTEN?");
    }

    @Test
    void every_unknown_variable_is_named_except_those_of_kubernetes_and_the_launcher() {
        var _ =
                read(
                        Map.of(
                                "PATRONI_OF_A_LATER_RELEASE", "hidden",
                                "PATRONI_SERVICE_HOST", "10.0.0.1",
                                "PATRONI_DEMO_SERVICE_PORT_POSTGRESQL", "5432",
                                "PATRONI_DEMO_PORT", "tcp://10.0.0.1:5432",
                                "PATRONI_DEMO_PORT_5432_TCP_ADDR", "10.0.0.1",
                                "TAMADA_PATRONI_SOURCE", "/src/patroni",
                                "TAMADA_JAVA_OPTS", "-Xmx1g"));

        assertThat(findings.all())
                .extracting(Diagnostic::toString)
                .containsExactly(
                        "environment variable PATRONI_OF_A_LATER_RELEASE: unknown variable, ignored");
        assertThat(findings.isValid()).isTrue();
    }

    @Test
    void brackets_in_quotes_belong_to_the_item_of_a_list() {
        for (String text : List.of("'[::1]:1',\"[::1]:2\"", "['[::1]:1', '[::1]:2']")) {
            assertThat(read(Map.of("PATRONI_SHELF_BOARDS", text)).at("shelf", "boards"))
                    .isEqualTo(List.of("[::1]:1", "[::1]:2"));
        }
    }

    @Test
    void credentials_alone_do_not_select_a_dcs() {
        assertThat(
                        read(Map.of("PATRONI_SHELF_USERNAME", "u", "PATRONI_SHELF_PASSWORD", "p"))
                                .root())
                .isEmpty();
    }

    @Test
    void a_password_variable_applies_to_the_dcs_that_the_file_selects() {
        Path file = ShelfConfiguration.write(directory, "shelf: {host: 10.0.0.9}\n");
        ConfigDocument given =
                Configurations.reader(file, Map.of("PATRONI_SHELF_PASSWORD", "open-sesame"))
                        .given()
                        .document();
        assertThat(given.section("shelf").root())
                .isEqualTo(Map.of("host", "10.0.0.9", "password", "open-sesame"));
    }

    @Test
    void our_own_prefix_wins() {
        assertThat(
                        read(Map.of(
                                        "PATRONI_SCOPE",
                                        "a",
                                        "TAMADA_SCOPE",
                                        "b",
                                        "TAMADA_JAVA_OPTS",
                                        "-Xmx1g"))
                                .root())
                .isEqualTo(Map.of("scope", "b"));
        assertThat(findings.all())
                .extracting(Diagnostic::toString)
                .containsExactly(
                        "environment variable PATRONI_SCOPE: ignored because TAMADA_SCOPE is set to a different value; unset one of them");
    }

    @Test
    void both_prefixes_with_the_same_value_give_no_warning() {
        Map<String, String> both =
                Map.of("PATRONI_SCOPE", "a", "TAMADA_SCOPE", "a", "TAMADA_NAME", "");
        assertThat(read(both).root()).isEqualTo(Map.of("scope", "a"));
        assertThat(findings.all()).isEmpty();
    }

    @Test
    void a_variable_that_cant_be_read_is_named_without_its_value() {
        read(Map.of("PATRONI_SHELF_BOARDS", "[sesame", "PATRONI_SHELF_LABELS", "sesame]["));

        assertThat(findings.of(Diagnostic.Severity.INVALID))
                .hasSize(2)
                .allSatisfy(finding ->
                        assertThat(finding.toString())
                                .contains("environment variable PATRONI_SHELF_")
                                .doesNotContain("sesame"));
    }

    @Test
    void variables_win_over_the_file() {
        LocalConfiguration read =
                Configurations.read(
                        directory, ShelfConfiguration.COMPLETE, Map.of("PATRONI_NAME", "node9"));

        assertThat(read.name().value()).isEqualTo("node9");
        assertThat(read.locationOf("name")).hasToString("environment variable PATRONI_NAME");
    }

    @Test
    void a_complete_document_in_a_variable_disables_the_other_variables() {
        Map<String, String> variables = new HashMap<>();
        variables.put("PATRONI_CONFIGURATION", ShelfConfiguration.COMPLETE);
        variables.put("PATRONI_NAME", "ignored");
        LocalConfiguration read =
                new ConfigurationReader(
                                null,
                                variables,
                                DcsProviders.visibleTo(getClass().getClassLoader()))
                        .read();

        assertThat(read.findings()).isEmpty();
        assertThat(read.name().value()).isEqualTo("node1");
    }

    @Test
    void a_variable_that_cant_be_converted_is_ignored_unless_it_restricts_access() {
        assertThat(read(Map.of("PATRONI_SHELF_PORT", "x", "PATRONI_CTL_INSECURE", "x")).root())
                .isEmpty();
        assertThat(findings.isRefused()).isFalse();

        read(Map.of("PATRONI_RESTAPI_ALLOWLIST", "[10.0.0.1"));
        assertThat(findings.isRefused()).isTrue();
    }

    @Test
    void a_complete_environment_replaces_a_file_that_never_existed() throws IOException {
        Map<String, String> variables =
                Map.of("PATRONI_CONFIGURATION", ShelfConfiguration.COMPLETE);
        assertThat(
                        Configurations.reader(directory.resolve("none.yml"), variables)
                                .read()
                                .findings())
                .extracting(Diagnostic::severity)
                .containsExactly(Diagnostic.Severity.INVALID);

        Path file = ShelfConfiguration.write(directory, ShelfConfiguration.COMPLETE);
        ConfigurationReader reader = Configurations.reader(file, variables);
        Files.delete(file);
        assertThat(reader.read().isRefused()).isTrue();
    }
}
