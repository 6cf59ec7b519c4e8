package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.format.WalRecords;
import io.tamada.pg.rewind.WalComparison;
import io.tamada.pg.settings.RunningValue;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.SettingsTree;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.ServerAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Parsing of program output, PostgreSQL's files and the user's settings.
class ParsingTest {

    @ParameterizedTest
    @CsvSource({
        "15, 150000, 1500, 15",
        "9.6, 90600, 906, 9.6",
        "postgres (PostgreSQL) 15.18 (Debian 15.18-0+deb12u1), 150018, 1500, 15",
        "postgres (PostgreSQL) 17beta1, 170000, 1700, 17",
        "9.6.24, 90624, 906, 9.6"
    })
    void versions(String text, int number, int major, String majorText) {
        PgVersion version = PgVersion.parse(text);
        assertThat(version.number()).isEqualTo(number);
        assertThat(version.major()).isEqualTo(major);
        assertThat(version.majorText()).isEqualTo(majorText);
    }

    @Test
    void pg_controldata_output_is_parsed() {
        Map<String, String> values =
                ControlFile.parse(
                        """
                        Database system identifier:           7711487987236928660
                        Database cluster state:               shut down in recovery
                        Latest checkpoint location:           0/3000060
                        Latest checkpoint's TimeLineID:       2
                        Minimum recovery ending location:     0/3000148
                        Min recovery ending loc's timeline:   2
                        wal_log_hints setting:                on
                        Current max_connections setting:      100
                        Data page checksum version:           0
                        """);
        ControlData control = Objects.requireNonNull(ControlFile.control(values));
        assertThat(control.state()).isEqualTo(ControlData.State.SHUT_DOWN_IN_RECOVERY);
        assertThat(control.minRecoveryEnd()).isEqualTo(Lsn.parse("0/3000148"));
        assertThat(control.rewindable()).isTrue();
        assertThat(values).containsEntry("max_connections setting", "100");
        WalComparison.Local local = Objects.requireNonNull(WalComparison.Local.of(control));
        assertThat(local.inRecovery()).isTrue();
        assertThat(local.timeline()).isEqualTo(Timeline.of(2));
        assertThat(ControlFile.control(Map.of())).isNull();
    }

    @Test
    void wal_records_are_parsed() {
        WalRecords.WalRecord record =
                Objects.requireNonNull(
                        WalRecords.parse(
                                "rmgr: XLOG        len (rec/tot):    114/   114, tx:          0, lsn: 0/03000110, prev 0/030000D8,"
                                        + " desc: CHECKPOINT_SHUTDOWN redo 0/3000110; tli 1"));
        assertThat(record.manager()).isEqualTo("XLOG");
        assertThat(record.previous()).isEqualTo(Lsn.parse("0/30000D8"));
        assertThat(record.description()).startsWith("CHECKPOINT_SHUTDOWN");
        assertThat(WalRecords.parse("nothing")).isNull();
    }

    @Test
    void postmaster_pid_is_parsed() {
        PostmasterFile file =
                Objects.requireNonNull(
                        PostmasterFile.parse(
                                List.of(
                                        "4711",
                                        "/data",
                                        "1700000000",
                                        "5433",
                                        "/run/pg",
                                        "127.0.0.1",
                                        "  123  456",
                                        "ready   ")));
        assertThat(file)
                .isEqualTo(
                        new PostmasterFile(
                                4711, 1_700_000_000, 5433, "/run/pg", "127.0.0.1", "ready"));
        assertThat(PostmasterFile.parse(List.of("garbage"))).isNull();
        assertThat(Objects.requireNonNull(PostmasterFile.parse(List.of("12"))).status()).isEmpty();
    }

    @Test
    void timeline_history_files_are_parsed() {
        var history =
                DataDirectory.parseHistory(
                        "1\t0/3000148\tno recovery target specified\n\n2\t0/5000000\tx\n");
        assertThat(history.switches()).hasSize(2);
        assertThat(history.current()).isEqualTo(Timeline.of(3));
        assertThat(history.switches().getFirst().reason())
                .isEqualTo("no recovery target specified");
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, localhost, 5432",
        "127.0.0.1:5433, 127.0.0.1, 5433",
        "'a,b:5433', 'a,b', 5433",
        "[::1]:5433, ::1, 5433",
        "::1, ::1, 5432",
        "::1:5433, ::1, 5433",
        ":::5433, ::, 5433",
        "fe80::1, fe80::1, 5432",
        "2001:db8:0:0:0:0:0:1, 2001:db8:0:0:0:0:0:1, 5432",
        "'127.0.0.1,::1:5433', '127.0.0.1,::1', 5433",
        "'::1,127.0.0.1:5433', '::1,127.0.0.1', 5433",
        "*:1, *, 1"
    })
    void addresses(String text, String host, String port) {
        assertThat(ServerAddress.parse("x", text)).isEqualTo(new ServerAddress(host, port));
    }

    @Test
    void connection_urls_are_parsed() {
        assertThat(ServerAddress.ofUrl("postgres://[fe80::1]:5433/postgres"))
                .isEqualTo(new ServerAddress("fe80::1", "5433"));
        assertThat(ServerAddress.ofUrl("postgres://u@a:1,b:2/db?x=y"))
                .isEqualTo(new ServerAddress("a,b", "1,2"));
        assertThat(ServerAddress.ofUrl("nonsense")).isNull();
        assertThatThrownBy(() -> ServerAddress.parse("postgresql.listen", "host:port"))
                .hasMessage("postgresql.listen: 'host:port' is not of the form HOST:PORT");
    }

    @Test
    void commands_are_split_into_words_as_by_a_shell() {
        assertThat(ShellWords.split("  a 'b c' \"d \\\" $e\" f\\ g '' "))
                .containsExactly("a", "b c", "d \" $e", "f g", "");
        assertThatThrownBy(() -> ShellWords.split("a 'b"))
                .hasMessageContaining("unterminated quote");
    }

    @ParameterizedTest
    @CsvSource({
        "128MB, integer, 16384, 8kB, true",
        "1GB, integer, 16384, 8kB, false",
        "30s, integer, 30000, ms, true",
        "TRUE, bool, on, , true",
        "0.50, real, 0.5, , true",
        "Replica, enum, replica, , true",
        "a, string, A, , false"
    })
    void running_values(String wanted, String type, String setting, String unit, boolean same) {
        assertThat(new RunningValue(setting, unit, type).matches(wanted)).isEqualTo(same);
    }

    @Test
    void parameter_values_are_shown_in_readable_units() {
        assertThat(new RunningValue("16384", "8kB", "integer").readable()).isEqualTo("128MB");
        assertThat(new RunningValue("-1", "kB", "integer").readable()).isEqualTo("-1");
        assertThat(new RunningValue("90000", "ms", "integer").readable()).isEqualTo("90s");
    }

    @Test
    void a_local_section_replaces_the_dynamic_one_as_a_whole() {
        ConfigDocument merged =
                ServerSettings.merge(
                        ConfigDocument.of(
                                Map.of("callbacks", Map.of("on_start", "a", "on_stop", "b"))),
                        ConfigDocument.of(Map.of("callbacks", Map.of("on_start", "c"))));
        assertThat(merged.section("callbacks").root()).isEqualTo(Map.of("on_start", "c"));
    }

    @Test
    void bare_ipv6_addresses_keep_their_port() {
        ServerSettings settings =
                of(Map.of("data_dir", "/d", "listen", "::1:5433", "connect_address", "::1:5434"));

        assertThat(settings.listen).isEqualTo(new ServerAddress("::1", "5433"));
        assertThat(settings.connUrl()).isEqualTo("postgres://[::1]:5434/postgres");
    }

    @Test
    void an_empty_parameters_section_overrides_nothing() {
        Map<String, @Nullable Object> empty = new HashMap<>(Map.of("data_dir", "/d"));
        empty.put("parameters", null);
        Map<String, ?> filled =
                Map.of("data_dir", "/d", "parameters", Map.of("max_connections", 200));

        assertThat(of(empty).mergedWith(ConfigDocument.of(filled)).parameters.base())
                .containsEntry("max_connections", "200");
        assertThat(of(filled).mergedWith(ConfigDocument.of(empty)).parameters.base())
                .containsEntry("max_connections", "200");
    }

    @Test
    void settings_are_merged_by_their_rules() {
        ConfigDocument merged =
                ServerSettings.merge(
                        ConfigDocument.of(
                                Map.of(
                                        "data_dir",
                                        "/dynamic",
                                        "use_pg_rewind",
                                        true,
                                        "parameters",
                                        Map.of("max_connections", 200, "work_mem", "1MB"))),
                        ConfigDocument.of(
                                Map.of(
                                        "data_dir",
                                        "/local",
                                        "parameters",
                                        Map.of("max_connections", 300, "work_mem", "2MB"))));
        assertThat(merged.at("data_dir")).isEqualTo("/local");
        assertThat(merged.at("use_pg_rewind")).isEqualTo(true);
        assertThat(merged.at("parameters", "max_connections")).hasToString("200");
        assertThat(merged.at("parameters", "work_mem")).isEqualTo("2MB");
    }

    @Test
    void wrong_settings_are_named_with_value_and_expectation() {
        assertThatThrownBy(() -> of(Map.of("listen", "x")))
                .hasMessage("postgresql.data_dir: 'null' is not the path of a data directory");
        assertThatThrownBy(() -> of(Map.of("data_dir", "/d", "pg_ctl_timeout", "soon")))
                .hasMessage("postgresql.pg_ctl_timeout: 'soon' is not a number from 1 to 86400");
        assertThatThrownBy(() -> of(Map.of("data_dir", "/d", "parameters", List.of("x"))))
                .hasMessage("postgresql.parameters: '[x]' is not a mapping");
        assertThatThrownBy(() -> of(Map.of("data_dir", "/d", "use_pg_rewind", "maybe")))
                .hasMessage("postgresql.use_pg_rewind: 'maybe' is not true or false");
        assertThatThrownBy(() -> of(Map.of("data_dir", "/d", "pre_promote", "a 'b")))
                .hasMessageStartingWith(
                        "postgresql.pre_promote: 'a 'b' is not a valid command line");
    }

    @Test
    void an_option_may_be_given_several_times() {
        List<?> mappings =
                List.of(
                        Map.of("tablespace-mapping", "/a=/b"),
                        "verbose",
                        Map.of("tablespace-mapping", "/c=/d"));
        SettingsTree tree = new SettingsTree("", ConfigDocument.of(Map.of("basebackup", mappings)));
        assertThat(tree.options("basebackup").arguments(Set.of()))
                .containsExactly(
                        "--tablespace-mapping=/a=/b", "--verbose", "--tablespace-mapping=/c=/d");
    }

    @Test
    void secrets_are_not_printed() {
        ServerSettings settings =
                of(
                        Map.of(
                                "data_dir",
                                "/d",
                                "authentication",
                                Map.of(
                                        "superuser",
                                        Map.of("username", "u", "password", "hidden"))));
        assertThat(settings.superuser.toString()).contains("u").doesNotContain("hidden");
        assertThat(settings.connUrl()).isEqualTo("postgres://localhost:5432/postgres");
    }

    private static ServerSettings of(Map<String, ? extends @Nullable Object> section) {
        return ServerSettings.of(
                "s", MemberName.of("one"), ConfigDocument.of(section), ConfigDocument.EMPTY);
    }
}
