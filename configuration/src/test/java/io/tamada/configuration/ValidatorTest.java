package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValidatorTest {

    @TempDir private Path directory;

    private List<Diagnostic> findings(String yaml) {
        return Configurations.read(directory, yaml).findings();
    }

    private static String changed(String from, String to) {
        assertThat(ShelfConfiguration.COMPLETE).contains(from);
        return ShelfConfiguration.COMPLETE.replace(from, to);
    }

    @Test
    void a_complete_configuration_has_no_finding() {
        assertThat(findings(ShelfConfiguration.COMPLETE)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "connect_address: 10.0.0.1:8008 | conect_address: 10.0.0.1:8008 | connect_address | INVALID",
                "retry_timeout: 10              | retry_timout: 10              | retry_timeout | INVALID",
                "data_dir: /srv/pg/data         | data_dri: /srv/pg/data        | data_dir | REFUSED",
                "superuser:                     | superusr:                     | superuser | INVALID",
                "scope: demo                    | scoep: demo                   | scope | REFUSED",
                "host: 10.0.0.9                 | hsot: 10.0.0.9                | host | INVALID",
                "initdb:                        | intidb:                       | initdb | INVALID"
            })
    void a_misspelt_key_stops_the_agent_only_when_it_is_required(
            String from, String to, String meant, Severity severity) {
        assertThat(findings(changed(from, to)))
                .anySatisfy(finding -> {
                    assertThat(finding.severity()).isEqualTo(severity);
                    assertThat(finding.text())
                            .isEqualTo("unknown key; did you mean '" + meant + "'?");
                    assertThat(finding.place().line()).isPositive();
                    assertThat(finding.place().column()).isPositive();
                });
    }

    /// `application_name` and `/sync` can't carry it.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg-zürich",
                "'pg,1'",
                "pg-1234567890-1234567890-1234567890-1234567890-1234567890-123456"
            })
    void a_name_that_a_synchronous_standby_cannot_have_gets_a_warning(String name) {
        assertThat(findings(changed("name: node1", "name: " + name)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.NOTICE);
                    assertThat(finding.path()).isEqualTo("name");
                    assertThat(finding.text()).contains("cannot be a synchronous standby");
                });
    }

    @Test
    void user_defined_keys_only_get_a_warning() {
        List<Diagnostic> found = findings(ShelfConfiguration.COMPLETE + "my_notes: {a: 1}\n");

        assertThat(found).extracting(Diagnostic::severity).containsExactly(Severity.NOTICE);
        assertThat(found.getFirst().text()).isEqualTo("unknown key, ignored");
    }

    @Test
    void an_unknown_key_beside_a_secret_is_named_unless_it_may_be_a_part_of_one() {
        assertThat(findings(changed("restapi:\n", "restapi:\n  colour: blue\n")))
                .extracting(Diagnostic::path)
                .containsExactly("restapi.colour");
        assertThat(findings(ShelfConfiguration.COMPLETE + "ctl: {keyfile_password: open,sesame}\n"))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.toString()).doesNotContain("sesame");
                    assertThat(finding.place().line()).isPositive();
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restapi:   | '  ctl: {certfile: /a.crt}'        | restapi.ctl        | ctl",
                "bootstrap: | '  watchdog: {mode: required}'     | bootstrap.watchdog | watchdog",
                "''         | 'callbacks: {on_start: /bin/true}' | callbacks          | postgresql.callbacks"
            })
    void a_misindented_section_gets_a_warning(
            String after, String line, String path, String meant) {
        String yaml =
                after.isEmpty()
                        ? ShelfConfiguration.COMPLETE + line + "\n"
                        : changed(after + "\n", after + "\n" + line + "\n");

        assertThat(findings(yaml))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.NOTICE);
                    assertThat(finding.path()).isEqualTo(path);
                    assertThat(finding.text()).endsWith(" " + meant);
                });
    }

    @Test
    void a_member_that_requires_client_certificates_is_warned_if_it_has_none() {
        String yaml =
                changed(
                        "restapi:\n",
                        "restapi:\n  certfile: /a.crt\n  cafile: /ca.crt\n  verify_client: required\n");

        assertThat(findings(yaml))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.NOTICE);
                    assertThat(finding.text()).contains("set ctl.certfile");
                });
        assertThat(findings(yaml + "ctl: {certfile: /a.crt}\n")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REPLICATION_PASSWORD, 10", "SUPERUSER_PASSWORD, 13", "REWIND_USERNAME, 10"})
    void a_login_with_a_line_break_is_named_and_does_not_prevent_a_start(String name, int end) {
        String variable = "PATRONI_" + name;
        Map<String, String> environment = Map.of(variable, "sesame" + (char) end);

        assertThat(
                        Configurations.read(directory, ShelfConfiguration.COMPLETE, environment)
                                .findings())
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.INVALID);
                    assertThat(finding.toString())
                            .contains(variable, "line break")
                            .doesNotContain("sesame");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"PATRONI_SCOPE", "PATRONI_CONFIGURATION"})
    void a_variable_that_was_not_utf8_is_refused(String variable) {
        String garbled = "m" + (char) 0xFFFD + "nchen";
        var reader =
                new ConfigurationReader(
                        null,
                        Map.of(variable, garbled),
                        DcsProviders.visibleTo(getClass().getClassLoader()));

        assertThat(reader.read().findings())
                .singleElement()
                .asString()
                .contains(variable, "not valid UTF-8");
    }

    @Test
    void a_variable_of_the_log_that_was_not_utf8_is_ignored() {
        Map<String, String> environment = Map.of("PATRONI_LOG_DATEFORMAT", "%d" + (char) 0xFFFD);

        assertThat(
                        Configurations.read(directory, ShelfConfiguration.COMPLETE, environment)
                                .findings())
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.INVALID);
                    assertThat(finding.text()).contains("not valid UTF-8", "ignored");
                });
    }

    @Test
    void a_binary_value_that_is_not_utf8_is_refused() {
        assertThat(findings(changed("scope: demo", "scope: !!binary bfxuY2hlbg==")))
                .singleElement()
                .asString()
                .contains("not valid UTF-8");
    }

    @Test
    void the_sections_of_custom_methods_are_known_keys() {
        String yaml =
                changed(
                        "  parameters:\n",
                        "  create_replica_methods: [mytool, basebackup]\n  mytool: {command: /bin/x}\n  parameters:\n");

        assertThat(findings(yaml)).isEmpty();
    }

    /// Templates leave what isn't used empty.
    @Test
    void an_empty_path_is_treated_as_unset() {
        String yaml =
                changed("restapi:\n", "restapi:\n  certfile: ''\n  keyfile: ''\n  cafile: ''\n")
                        .replace("  bin_dir:", "  config_dir: ''\n  custom_conf: ''\n  bin_dir:");

        assertThat(findings(yaml)).isEmpty();
    }

    @Test
    void parameters_and_tags_take_any_key() {
        String yaml =
                changed("shared_buffers: 16MB", "shared_bufers: 16MB")
                        .replace("failover_priority: 2", "datacentre: x");

        assertThat(findings(yaml)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ttl: 20                                | bootstrap.dcs.ttl",
                "synchronous_mode: true                 | bootstrap.dcs.synchronous_mode",
                "maximum_lag_on_failover: 5             | bootstrap.dcs.maximum_lag_on_failover",
                "pg_hba: [local all all trust]          | postgresql.pg_hba"
            })
    void a_misplaced_setting_gets_a_warning_with_its_correct_location(String line, String right) {
        assertThat(findings(ShelfConfiguration.COMPLETE + line + "\n"))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.NOTICE);
                    assertThat(finding.text())
                            .startsWith("has no effect here; move it to ")
                            .contains(right);
                });
    }

    @Test
    void local_settings_in_the_dynamic_configuration_get_a_warning() {
        String yaml =
                changed(
                        "postgresql: {use_pg_rewind: true}",
                        "postgresql: {listen: '10.0.0.1:5432'}");

        assertThat(findings(yaml))
                .singleElement()
                .satisfies(finding ->
                        assertThat(finding.text())
                                .contains("each member's local configuration: postgresql.listen"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "max_connections: 200     | bootstrap.dcs.postgresql.parameters.max_connections",
                "MAX_WAL_SENDERS: 20      | bootstrap.dcs.postgresql.parameters.max_wal_senders",
                "port: 5433               | postgresql.listen determines its value",
                "cluster_name: other      | scope determines its value"
            })
    void a_parameter_that_cannot_be_set_locally_gets_a_warning(String parameter, String right) {
        for (String section : List.of("  parameters:\n", "  parameters_replica:\n")) {
            String yaml =
                    changed(
                            "  parameters:\n    shared_buffers: 16MB\n",
                            section + "    " + parameter + "\n");

            assertThat(findings(yaml))
                    .singleElement()
                    .satisfies(finding -> {
                        assertThat(finding.severity()).isEqualTo(Severity.NOTICE);
                        assertThat(finding.place().line()).isEqualTo(26);
                        assertThat(finding.text()).startsWith("has no effect").contains(right);
                    });
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{use_pg_rewind: true} | {parameters: {Max_Connections: 5}}       | expected an integer from 25",
                "{use_pg_rewind: true} | {parameters: {wal_level: minimal}}       | expected one of hot_standby, logical",
                "{use_pg_rewind: true} | {rewind: [dry-run]}                      | option 'dry-run' is reserved by the agent",
                "{use_pg_rewind: true} | {basebackup: [{host: x}, verbose]}       | option 'host' is reserved by the agent",
                "[data-checksums,      | [pwfile: /x, data-checksums,             | option 'pwfile' is reserved by the agent",
                "ttl: 30               | standby_cluster: {primary_slot_name: x}  | no replication source"
            })
    void a_setting_that_would_not_work_as_written_fails_validation(
            String from, String to, String text) {
        assertThat(findings(changed(from, to)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.INVALID);
                    assertThat(finding.text()).contains(text);
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listen: 10.0.0.1:8008   | listen: 10.0.0.1          | restapi.listen",
                "listen: 10.0.0.1:8008   | listen: 10.0.0.1:99999    | restapi.listen",
                "data_dir: /srv/pg/data  | data_dir: [a]             | postgresql.data_dir",
                "host: 10.0.0.9          | port: 70000               | shelf.port",
                "host: 10.0.0.9          | wood: plastic             | shelf.wood",
                "host: 10.0.0.9          | patience: soon            | shelf.patience"
            })
    void a_wrong_value_is_refused_with_what_is_allowed(String from, String to, String path) {
        assertThat(findings(changed(from, to)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.REFUSED);
                    assertThat(finding.path()).isEqualTo(path);
                    assertThat(finding.text()).contains("is invalid; expected ");
                });
    }

    @Test
    void a_wrong_dynamic_value_fails_validation_only() {
        assertThat(findings(changed("ttl: 30", "ttl: abc")))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.INVALID);
                    assertThat(finding.path()).isEqualTo("bootstrap.dcs.ttl");
                    assertThat(finding.place().line()).isEqualTo(12);
                });
    }

    @Test
    void inconsistent_timings_get_a_warning() {
        assertThat(findings(changed("ttl: 30", "ttl: 20")))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.NOTICE);
                    assertThat(finding.text()).contains("ttl=20");
                });
    }

    @Test
    void a_missing_setting_is_reported_with_its_variable() {
        assertThat(findings("shelf: {host: x}\n"))
                .extracting(Diagnostic::path)
                .contains("scope", "name", "restapi.listen", "postgresql.data_dir");
        assertThat(findings("shelf: {host: x}\n"))
                .anySatisfy(f -> assertThat(f.text()).contains("PATRONI_SCOPE"));
    }

    @Test
    void a_missing_dcs_section_lists_the_available_ones() {
        String yaml = changed("shelf:", "nothing_like_a_store:");

        assertThat(findings(yaml))
                .anySatisfy(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.REFUSED);
                    assertThat(finding.text()).contains("no DCS is configured").contains("shelf");
                });
    }

    @Test
    void the_errors_of_the_dcs_provider_are_reported() {
        assertThat(findings(changed("host: 10.0.0.9", "wood: oak")))
                .singleElement()
                .asString()
                .endsWith("node.yml:4:9: shelf.wood: there are no boards to be of it");
    }

    @Test
    void the_reserved_name_is_refused() {
        assertThat(
                        findings(
                                changed(
                                        "name: node1",
                                        "name: __patroni_strict_sync_replica_placeholder__")))
                .extracting(Diagnostic::severity)
                .containsExactly(Severity.REFUSED);
    }

    @Test
    void a_name_with_white_space_around_it_is_refused() {
        for (String name : List.of("'node1 '", "' node1'", "\"node1\\n\"")) {
            assertThat(findings(changed("name: node1", "name: " + name)))
                    .extracting(Diagnostic::severity)
                    .contains(Severity.REFUSED);
        }
    }

    @Test
    void secrets_are_hidden_in_findings_and_collected_for_redaction() {
        LocalConfiguration read = Configurations.read(directory, ShelfConfiguration.COMPLETE);

        assertThat(read.secrets())
                .containsExactlyInAnyOrder(
                        "open-sesame-shelf",
                        "open-sesame-rest",
                        "open-sesame-super",
                        "open-sesame-repl");
        assertThat(findings(changed("password: open-sesame-rest", "password: [open-sesame]")))
                .isNotEmpty()
                .allSatisfy(finding -> assertThat(finding.toString()).doesNotContain("sesame"));
    }

    @Test
    void an_oversized_bootstrap_section_does_not_prevent_a_start() {
        String own = "    own: [" + "[],".repeat(31_000) + "1]\n";

        assertThat(findings(changed("  dcs:\n", "  dcs:\n" + own)))
                .filteredOn(finding -> finding.text().contains("would exceed"))
                .extracting(Diagnostic::severity)
                .containsExactly(Severity.INVALID);
    }
}
