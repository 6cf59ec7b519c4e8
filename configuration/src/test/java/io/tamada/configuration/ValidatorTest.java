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
    void aCompleteConfigurationHasNoFinding() {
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
    void aMisspeltKeyStopsTheAgentOnlyWhenItIsRequired(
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
    void aNameThatIsNeverSynchronousIsNoticed(String name) {
        assertThat(findings(changed("name: node1", "name: " + name)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.NOTICE);
                    assertThat(finding.path()).isEqualTo("name");
                    assertThat(finding.text()).contains("cannot be a synchronous standby");
                });
    }

    @Test
    void keysOfTheUsersOwnAreOnlyNoticed() {
        List<Diagnostic> found = findings(ShelfConfiguration.COMPLETE + "my_notes: {a: 1}\n");

        assertThat(found).extracting(Diagnostic::severity).containsExactly(Severity.NOTICE);
        assertThat(found.getFirst().text()).isEqualTo("unknown key, ignored");
    }

    @Test
    void anUnknownKeyBesideASecretIsNamedUnlessItMayBeAPartOfOne() {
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
    void aMisindentedSectionGetsAWarning(String after, String line, String path, String meant) {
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
    void aMemberThatRequiresClientCertificatesIsWarnedIfItHasNone() {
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
    void aLoginWithALineBreakIsNamedAndDoesNotPreventAStart(String name, int end) {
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
    void aVariableThatWasNotUtf8IsRefused(String variable) {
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
    void aVariableOfTheLogThatWasNotUtf8IsIgnored() {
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
    void aBinaryValueThatIsNotUtf8IsRefused() {
        assertThat(findings(changed("scope: demo", "scope: !!binary bfxuY2hlbg==")))
                .singleElement()
                .asString()
                .contains("not valid UTF-8");
    }

    @Test
    void whatTheUserNamesIsKnown() {
        String yaml =
                changed(
                        "  parameters:\n",
                        "  create_replica_methods: [mytool, basebackup]\n  mytool: {command: /bin/x}\n  parameters:\n");

        assertThat(findings(yaml)).isEmpty();
    }

    /// Templates leave what isn't used empty.
    @Test
    void emptyPathsAreAsGoodAsNone() {
        String yaml =
                changed("restapi:\n", "restapi:\n  certfile: ''\n  keyfile: ''\n  cafile: ''\n")
                        .replace("  bin_dir:", "  config_dir: ''\n  custom_conf: ''\n  bin_dir:");

        assertThat(findings(yaml)).isEmpty();
    }

    @Test
    void parametersAndTagsTakeAnyKey() {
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
    void aMisplacedSettingIsNoticedWithItsPlace(String line, String right) {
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
    void localSettingsInTheDynamicConfigurationAreNoticed() {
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
    void aParameterThatIsNotAMembersOwnIsNoticed(String parameter, String right) {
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
    void whatWouldNotDoAsWrittenFailsValidation(String from, String to, String text) {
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
    void aWrongValueIsRefusedWithWhatIsAllowed(String from, String to, String path) {
        assertThat(findings(changed(from, to)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.REFUSED);
                    assertThat(finding.path()).isEqualTo(path);
                    assertThat(finding.text()).contains("is invalid; expected ");
                });
    }

    @Test
    void aWrongDynamicValueFailsValidationOnly() {
        assertThat(findings(changed("ttl: 30", "ttl: abc")))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.INVALID);
                    assertThat(finding.path()).isEqualTo("bootstrap.dcs.ttl");
                    assertThat(finding.place().line()).isEqualTo(12);
                });
    }

    @Test
    void timingsThatDontFitAreNoticed() {
        assertThat(findings(changed("ttl: 30", "ttl: 20")))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.NOTICE);
                    assertThat(finding.text()).contains("ttl=20");
                });
    }

    @Test
    void whatIsMissingIsNamedWithItsVariable() {
        assertThat(findings("shelf: {host: x}\n"))
                .extracting(Diagnostic::path)
                .contains("scope", "name", "restapi.listen", "postgresql.data_dir");
        assertThat(findings("shelf: {host: x}\n"))
                .anySatisfy(f -> assertThat(f.text()).contains("PATRONI_SCOPE"));
    }

    @Test
    void withoutStoreThoseThatThereAreAreListed() {
        String yaml = changed("shelf:", "nothing_like_a_store:");

        assertThat(findings(yaml))
                .anySatisfy(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.REFUSED);
                    assertThat(finding.text()).contains("no DCS is configured").contains("shelf");
                });
    }

    @Test
    void whatAStoresProviderFindsIsTold() {
        assertThat(findings(changed("host: 10.0.0.9", "wood: oak")))
                .singleElement()
                .asString()
                .endsWith("node.yml:4:9: shelf.wood: there are no boards to be of it");
    }

    @Test
    void theReservedNameIsRefused() {
        assertThat(
                        findings(
                                changed(
                                        "name: node1",
                                        "name: __patroni_strict_sync_replica_placeholder__")))
                .extracting(Diagnostic::severity)
                .containsExactly(Severity.REFUSED);
    }

    @Test
    void aNameWithWhiteSpaceAroundItIsRefused() {
        for (String name : List.of("'node1 '", "' node1'", "\"node1\\n\"")) {
            assertThat(findings(changed("name: node1", "name: " + name)))
                    .extracting(Diagnostic::severity)
                    .contains(Severity.REFUSED);
        }
    }

    @Test
    void secretsAreNeitherShownNorForgotten() {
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
    void anOversizedBootstrapSectionDoesNotPreventAStart() {
        String own = "    own: [" + "[],".repeat(31_000) + "1]\n";

        assertThat(findings(changed("  dcs:\n", "  dcs:\n" + own)))
                .filteredOn(finding -> finding.text().contains("would exceed"))
                .extracting(Diagnostic::severity)
                .containsExactly(Severity.INVALID);
    }
}
