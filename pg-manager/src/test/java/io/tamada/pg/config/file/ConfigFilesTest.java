package io.tamada.pg.config.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.ConnInfo;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the written configuration files with golden files.
class ConfigFilesTest {

    private static final PgVersion PG15 = new PgVersion(150_018);
    private static final Upstream LEADER =
            new Upstream.Member(MemberName.of("two"), "postgres://10.0.0.2:5433/postgres");

    @TempDir Path folder;

    private ServerSettings settings(Map<String, ?> more) {
        Map<String, @Nullable Object> section = new LinkedHashMap<>();
        section.put("listen", "*:5434");
        section.put("connect_address", "10.0.0.1:5434");
        section.put("data_dir", folder.toString());
        section.put("pgpass", "/var/lib/tamada/pg pass");
        section.put(
                "authentication",
                Map.of(
                        "replication",
                        Map.of(
                                "username",
                                "repl",
                                "password",
                                "s:e\\cret",
                                "sslmode",
                                "verify-full",
                                "sslrootcert",
                                "/ca.pem")));
        section.putAll(more);
        return ServerSettings.of(
                "batman", MemberName.of("one"), ConfigDocument.of(section), ConfigDocument.EMPTY);
    }

    private static Parameters parameters(
            ServerSettings settings,
            PgVersion version,
            MemberRole role,
            @Nullable Map<String, String> control) {
        return Parameters.of(
                settings, new Parameters.RuntimeInputs(version, role, null, false, control));
    }

    private void expect(String golden, Path file) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(ConfigFilesTest.class.getResourceAsStream(golden), golden)) {
            String wanted = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(Files.readString(file).replace(folder.toString(), "DATA")).isEqualTo(wanted);
        }
    }

    @Test
    void a_primary_gets_the_expected_configuration() throws IOException {
        ServerSettings settings =
                settings(
                        Map.of(
                                "parameters",
                                Map.of(
                                        "log_line_prefix",
                                        "%m 'x\\y' ",
                                        "autovacuum",
                                        false,
                                        "wal_keep_segments",
                                        20,
                                        "port",
                                        1),
                                "parameters_primary",
                                Map.of("work_mem", "8MB", "max_connections", 5),
                                "parameters_replica",
                                Map.of("work_mem", "9MB")));
        Files.writeString(folder.resolve("postgresql.conf"), "# the original\n");
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));

        Parameters parameters = parameters(settings, PG15, MemberRole.PRIMARY, null);

        assertThat(new ConfigFileWriter(files).writeConf(parameters, null, PG15)).isTrue();
        assertThat(new ConfigFileWriter(files).writeConf(parameters, null, PG15)).isFalse();
        expect("primary.conf", folder.resolve("postgresql.conf"));
        assertThat(folder.resolve("postgresql.base.conf")).hasContent("# the original\n");
        assertThat(files.written("log_line_prefix")).isEqualTo("%m 'x\\y' ");
        assertThat(parameters.problems()).singleElement().asString().contains("max_connections");
        assertThat(parameters.arguments())
                .contains("--max_connections=100", "--port=5434", "--cluster_name=batman")
                .noneMatch(argument -> argument.contains("wal_keep"));
    }

    @Test
    void files_in_another_encoding_are_read_and_keep_their_bytes() throws IOException {
        ServerSettings settings = settings(Map.of());
        DataDirectory data = new DataDirectory(folder);
        ConfigFiles files = new ConfigFiles(() -> settings, data);
        new ConfigFileWriter(files)
                .writeConf(parameters(settings, PG15, MemberRole.PRIMARY, null), null, PG15);
        byte[] latin = "a = 'Jürgen\rx'\r\n".getBytes(StandardCharsets.ISO_8859_1);
        Files.write(files.conf(), latin, StandardOpenOption.APPEND);
        Files.write(files.hba(), latin);
        Path auto = Files.write(folder.resolve("postgresql.auto.conf"), latin);
        Files.writeString(auto, "Work_Mem 5\n", StandardOpenOption.APPEND);

        new ConfigFileWriter(files).appendHba(List.of("local all all peer"));
        new AutoConf(data).remove(Set.of("work_mem"));

        assertThat(files.written("port")).isEqualTo("5434");
        assertThat(Files.readAllBytes(files.hba())).startsWith(latin);
        assertThat(files.activeHba()).hasSize(2).endsWith("local all all peer");
        assertThat(auto).hasBinaryContent(latin);
    }

    @Test
    void rules_of_an_oversized_hba_file_are_treated_as_unknown_rather_than_absent()
            throws IOException {
        ServerSettings settings = settings(Map.of());
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));
        Files.writeString(files.hba(), "local all all peer\n".repeat(Input.LINES_MAX + 1));

        assertThat(HbaRules.of(files.activeHba()).evaluate("db", "app", "10.0.0.1", false))
                .isEqualTo(HbaRules.HbaVerdict.ADMITTED);
    }

    @Test
    void a_standby_gets_the_expected_configuration() throws IOException {
        ServerSettings settings =
                settings(
                        Map.of(
                                "recovery_conf",
                                Map.of(
                                        "restore_command",
                                        "cp /a/%f %p",
                                        "recovery_target_time",
                                        "yesterday")));
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));
        RecoverySettings recovery =
                RecoverySettings.standby(settings, ClusterSettings.DEFAULT, PG15, LEADER, false);
        Parameters parameters =
                parameters(
                        settings,
                        PG15,
                        MemberRole.REPLICA,
                        Map.of("max_connections setting", "200"));

        new ConfigFileWriter(files).writeConf(parameters, recovery, PG15);
        new ConfigFileWriter(files).writeRecoveryMarks(recovery, true, PG15);

        expect("standby.conf", folder.resolve("postgresql.conf"));
        assertThat(folder.resolve("standby.signal")).exists();
        assertThat(recovery.passfile()).isEqualTo("10.0.0.2:5433:*:repl:s\\:e\\\\cret\n");
        assertThat(parameters.raised().reasons()).containsOnlyKeys("max_connections");
    }

    @Test
    void recovery_settings_among_the_parameters_of_a_role_apply() {
        ServerSettings settings =
                settings(
                        Map.of(
                                "parameters",
                                Map.of("Archive_Cleanup_Command", "clean"),
                                "parameters_replica",
                                Map.of("restore_command", "near"),
                                "parameters_standby_leader",
                                Map.of("restore_command", "far", "recovery_min_apply_delay", "x")));
        ClusterSettings cluster = ClusterSettings.DEFAULT;

        assertThat(RecoverySettings.standby(settings, cluster, PG15, LEADER, false).parameters())
                .containsEntry("restore_command", "near")
                .containsEntry("archive_cleanup_command", "clean");
        assertThat(RecoverySettings.standby(settings, cluster, PG15, LEADER, true).parameters())
                .containsEntry("restore_command", "far");
        assertThat(RecoverySettings.readsArchive(settings, cluster)).isTrue();
        assertThat(RecoverySettings.problems(settings, cluster))
                .singleElement()
                .asString()
                .startsWith("postgresql.parameters_standby_leader");
    }

    @Test
    void the_users_value_replaces_the_agents_default() throws IOException {
        ServerSettings settings =
                settings(Map.of("parameters", Map.of("wal_retrieve_retry_interval", "3s")));
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));

        new ConfigFileWriter(files)
                .writeConf(parameters(settings, PG15, MemberRole.REPLICA, null), null, PG15);

        assertThat(folder.resolve("postgresql.conf"))
                .content()
                .containsOnlyOnce("wal_retrieve_retry_interval = '3s'")
                .doesNotContain("'1s'");
    }

    @Test
    void recovery_settings_go_to_recovery_conf_before_version_12() throws IOException {
        ServerSettings settings = settings(Map.of());
        PgVersion old = new PgVersion(110_020);
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));
        RecoverySettings recovery =
                RecoverySettings.standby(settings, ClusterSettings.DEFAULT, old, LEADER, false);

        new ConfigFileWriter(files)
                .writeConf(parameters(settings, old, MemberRole.REPLICA, null), recovery, old);
        new ConfigFileWriter(files).writeRecoveryMarks(recovery, true, old);

        expect("recovery.conf", folder.resolve("recovery.conf"));
        assertThat(folder.resolve("postgresql.conf"))
                .content()
                .doesNotContain("primary_conninfo")
                .contains("wal_keep_segments");
        new ConfigFileWriter(files).writeRecoveryMarks(null, false, old);
        assertThat(folder.resolve("recovery.conf")).doesNotExist();
    }

    @Test
    void recovery_settings_are_removed_from_postgresql_auto_conf() throws IOException {
        Files.writeString(
                folder.resolve("postgresql.auto.conf"),
                "work_mem = '5MB'\nprimary_conninfo = 'host=elsewhere'\n");
        ServerSettings settings = settings(Map.of());
        RecoverySettings recovery =
                RecoverySettings.standby(
                        settings, ClusterSettings.DEFAULT, PG15, Upstream.none(), false);

        new ConfigFileWriter(new ConfigFiles(() -> settings, new DataDirectory(folder)))
                .writeRecoveryMarks(recovery, true, PG15);

        assertThat(folder.resolve("postgresql.auto.conf")).hasContent("work_mem = '5MB'\n");
        assertThat(recovery.parameters()).containsEntry("primary_conninfo", "");
    }

    /// Whoever wrote them may have used UTF-8 or, as many an old file does, Latin-1.
    @Test
    void lines_that_the_agent_did_not_write_keep_their_bytes() throws IOException {
        byte[] utf8 = "archive_command = 'cp %p /srv/größe/%f'\n".getBytes(StandardCharsets.UTF_8);
        byte[] latin1 = "# für größere Rechner\n".getBytes(StandardCharsets.ISO_8859_1);
        Path auto = Files.write(folder.resolve("postgresql.auto.conf"), utf8);
        Files.writeString(auto, "primary_conninfo = 'host=old'\n", StandardOpenOption.APPEND);
        Path base = Files.write(folder.resolve("postgresql.base.conf"), latin1);
        ServerSettings settings = settings(Map.of());
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));

        new ConfigFileWriter(files)
                .writeRecoveryMarks(
                        RecoverySettings.standby(
                                settings, ClusterSettings.DEFAULT, PG15, LEADER, false),
                        true,
                        PG15);
        new ConfigFileWriter(files).saveBackups();
        Files.delete(base);
        new ConfigFileWriter(files).restoreBackups();

        assertThat(auto).hasBinaryContent(utf8);
        assertThat(base).hasBinaryContent(latin1);
    }

    @Test
    void a_remote_source_may_have_several_hosts() {
        StandbyCluster remote =
                new StandbyCluster(
                        "a.example,b.example", 5555, "slot_x", List.of(), null, null, null);
        RecoverySettings recovery =
                RecoverySettings.standby(
                        settings(Map.of()),
                        ClusterSettings.DEFAULT,
                        PG15,
                        new Upstream.Remote(remote),
                        true);

        assertThat(recovery.parameters().get("primary_conninfo"))
                .contains("host=a.example,b.example port=5555", "target_session_attrs=read-write")
                .doesNotContain("sslnegotiation");
        assertThat(recovery.parameters()).containsEntry("primary_slot_name", "slot_x");
        assertThat(recovery.passfile().lines()).hasSize(2);
    }

    @Test
    void each_host_of_a_remote_source_has_its_own_port() {
        RecoverySettings recovery = standbyLeader(Map.of("host", "a,b", "port", "5555, 5556"));

        assertThat(recovery.parameters().get("primary_conninfo"))
                .contains("host=a,b port=5555,5556 ");
        assertThat(recovery.passfile().lines())
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("a:5555:"),
                        second -> assertThat(second).startsWith("b:5556:"));
    }

    @Test
    void only_the_stream_from_the_remote_source_gets_the_fixed_application_name() {
        Map<String, Object> source = Map.of("host", "a", "application_name", "second site");
        ServerSettings settings = settings(Map.of());
        Upstream leader = new Upstream.Member(MemberName.of("other"), "postgres://b:5432/postgres");
        RecoverySettings follower =
                RecoverySettings.standby(settings, standbyCluster(source), PG15, leader, false);

        assertThat(applicationName(standbyLeader(source))).isEqualTo("second site");
        assertThat(applicationName(follower)).isEqualTo(settings.name.value());
        assertThat(applicationName(standbyLeader(Map.of("host", "a", "application_name", ""))))
                .isEqualTo(settings.name.value());
    }

    private static ClusterSettings standbyCluster(Map<String, Object> source) {
        return ClusterSettings.of(ConfigDocument.of(Map.of("standby_cluster", source)));
    }

    private RecoverySettings standbyLeader(Map<String, Object> source) {
        ClusterSettings cluster = standbyCluster(source);
        Upstream remote = new Upstream.Remote(Objects.requireNonNull(cluster.standbyCluster()));
        return RecoverySettings.standby(settings(Map.of()), cluster, PG15, remote, true);
    }

    private static String applicationName(RecoverySettings recovery) {
        String conninfo = recovery.parameters().getOrDefault("primary_conninfo", "");
        return ConnInfo.parse(conninfo).getOrDefault("application_name", "");
    }

    @Test
    void pg_hba_conf_is_written_only_if_the_agent_manages_it() throws IOException {
        ServerSettings settings = settings(Map.of("pg_hba", List.of("local all all trust")));
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));
        Parameters own = parameters(settings, PG15, MemberRole.PRIMARY, null);

        assertThat(new ConfigFileWriter(files).writeHba(null, own)).isFalse();
        assertThat(new ConfigFileWriter(files).writeHba(settings.hba.base(), own)).isTrue();
        assertThat(new ConfigFileWriter(files).writeHba(null, own))
                .as("the setting has been removed")
                .isFalse();
        assertThat(folder.resolve("pg_hba.conf")).content().endsWith("local all all trust\n");

        ServerSettings elsewhere = settings(Map.of("parameters", Map.of("hba_file", "/etc/hba")));
        assertThat(
                        new ConfigFileWriter(files)
                                .writeHba(
                                        List.of("x"),
                                        parameters(elsewhere, PG15, MemberRole.PRIMARY, null)))
                .isFalse();
    }

    @Test
    void the_server_reads_the_hba_that_is_written() throws IOException {
        Path etc = folder.resolve("etc");
        ServerSettings settings =
                settings(
                        Map.of(
                                "config_dir",
                                etc.toString(),
                                "pg_hba",
                                List.of("local all all trust"),
                                "parameters",
                                Map.of("hba_file", "pg_hba.conf")));
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));
        Parameters parameters = parameters(settings, PG15, MemberRole.PRIMARY, null);

        new ConfigFileWriter(files).writeConf(parameters, null, PG15);

        assertThat(new ConfigFileWriter(files).writeHba(settings.hba.base(), parameters)).isTrue();
        assertThat(files.written("hba_file")).isEqualTo(etc.resolve("pg_hba.conf").toString());
    }

    @Test
    void recovery_settings_have_the_names_of_the_version() {
        Map<String, String> given =
                Map.of(
                        "trigger_file", "/t",
                        "standby_mode", "on",
                        "pause_at_recovery_target", "off",
                        "restore_comand", "oops",
                        "recovery_target_name", "here");
        assertThat(RecoverySettings.pointInTime(given, PgVersion.parse("11")).parameters())
                .isEqualTo(
                        Map.of(
                                "trigger_file", "/t",
                                "standby_mode", "on",
                                "recovery_target_action", "promote",
                                "recovery_target_name", "here"));
        assertThat(RecoverySettings.pointInTime(given, PG15).parameters())
                .isEqualTo(
                        Map.of(
                                "promote_trigger_file", "/t",
                                "recovery_target_action", "promote",
                                "recovery_target_name", "here"));
        assertThat(RecoverySettings.pointInTime(given, PgVersion.parse("17")).parameters())
                .containsOnlyKeys("recovery_target_action", "recovery_target_name");
    }

    @Test
    void separate_files_obey_the_umask_and_are_never_widened(@TempDir Path etc) throws IOException {
        ServerSettings settings = settings(Map.of("config_dir", etc.toString()));
        ConfigFiles files = new ConfigFiles(() -> settings, new DataDirectory(folder));
        Parameters parameters = parameters(settings, PG15, MemberRole.PRIMARY, null);
        new ConfigFileWriter(files).writeConf(parameters, null, PG15);
        assertThat(Files.getPosixFilePermissions(files.conf()))
                .isSubsetOf(Files.getPosixFilePermissions(Files.createFile(etc.resolve("any"))));
        new ConfigFileWriter(files).writeHba(List.of("local all all peer"), parameters);
        assertThat(mode(files.hba())).endsWith("---");

        Files.setPosixFilePermissions(files.conf(), DurableFiles.OWNER_ONLY);
        assertThat(new ConfigFileWriter(files).writeConf(parameters, null, PG15)).isFalse();
        assertThat(
                        new ConfigFileWriter(files)
                                .writeConf(parameters, new RecoverySettings(Map.of(), ""), PG15))
                .isTrue();
        assertThat(mode(files.conf())).isEqualTo("rw-------");

        Files.setPosixFilePermissions(files.conf(), PosixFilePermissions.fromString("r--------"));
        assertThat(new ConfigFileWriter(files).writeConf(parameters, null, PG15)).isTrue();
        assertThat(mode(files.conf())).isEqualTo("r--------");

        for (String secret :
                List.of(
                        "host=a sslpassword=b",
                        "REPO1_CIPHER_PASS=b get",
                        "SECRET='b' get",
                        "get --repo1-s3-key=b",
                        "get --password b",
                        "curl https://a:b@archive/%f")) {
            Files.setPosixFilePermissions(
                    files.conf(), PosixFilePermissions.fromString("rw-r--r--"));
            new ConfigFileWriter(files)
                    .writeConf(
                            parameters,
                            new RecoverySettings(Map.of("primary_conninfo", secret), ""),
                            PG15);
            assertThat(mode(files.conf())).as(secret).isEqualTo("rw-r-----");
        }
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql.base.conf", "postgresql.conf"})
    void a_clone_keeps_the_settings_and_file_modes_of_its_source(
            String name, @TempDir Path source, @TempDir Path etc) throws IOException {
        List<String> kept =
                List.of(
                        "include_dir = 'conf.d'",
                        "include_dir 'site.d'",
                        "include 'tuning.conf'",
                        "log_directory = '/missing/log'",
                        "work_mem = 5MB");
        Files.createDirectory(source.resolve("conf.d"));
        Files.createFile(Files.createDirectory(source.resolve("site.d")).resolve("archive.conf"));
        Files.writeString(
                source.resolve(name),
                "data_directory = '/source' # comment\n" + String.join("\n", kept));
        Files.setPosixFilePermissions(source.resolve(name), DurableFiles.OWNER_ONLY);
        DataDirectory data = new DataDirectory(folder);

        new ConfigFileWriter(
                        new ConfigFiles(
                                () -> settings(Map.of("config_dir", source.toString())), data))
                .saveBackups();
        new ConfigFileWriter(
                        new ConfigFiles(() -> settings(Map.of("config_dir", etc.toString())), data))
                .restoreBackups();

        assertThat(Files.readAllLines(etc.resolve(name)))
                .startsWith("data_directory = '" + folder + "'")
                .containsSequence(kept);
        assertThat(mode(etc.resolve(name))).isEqualTo("rw-------");
        assertThat(etc.resolve("conf.d")).isDirectory();
        assertThat(etc.resolve("site.d")).as("so that the start fails").doesNotExist();
    }
}
