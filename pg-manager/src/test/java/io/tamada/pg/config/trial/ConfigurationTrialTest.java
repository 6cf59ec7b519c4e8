package io.tamada.pg.config.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ConfigurationCheck;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which settings are installed on a real server when some of them are invalid.
@Tag("integration")
class ConfigurationTrialTest extends ServerFixture {

    private static final PostgresTask RESTART = new PostgresTask.Restart(null, TestServer.PATIENCE);
    private static final PostgresTask START = new PostgresTask.StartPrimary(TestServer.PATIENCE);

    private TestServer running(Map<String, ?> more) {
        TestServer one = server("one", more);
        one.section.put("parameters", parameters(Map.of("work_mem", "5MB")));
        one.manager.settings(one.settings());
        one.bootstrap();
        one.configure(Map.of());
        // This starts the periodic work.
        assertThat(one.look().running()).isNotNull();
        return one;
    }

    private void change(TestServer server, Map<String, ?> parameters) {
        Map<String, Object> all = parameters(Map.of());
        all.putAll(parameters);
        server.section.put("parameters", all);
        server.manager.settings(server.settings());
        server.configure(Map.of());
    }

    private static List<String> alarms(TestServer server, String code) {
        return server.manager.currentProblems().stream()
                .filter(p -> p.code().id().equals(code))
                .map(Finding::message)
                .toList();
    }

    private static Set<String> pending(TestServer server) {
        return server.primary().server().pendingRestart().reasons().keySet();
    }

    private static String failure(TaskResult result) {
        assertThat(result).isInstanceOf(TaskResult.Failed.class);
        return ((TaskResult.Failed) result).problem();
    }

    @Test
    void failing_settings_are_rejected_and_the_others_take_effect() throws IOException {
        severalMistakesAtOnce(running(Map.of()));
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"9.6", "10", "11", "12", "13", "14", "16", "17", "18", "19"})
    void failing_settings_are_rejected_on_every_version(String major) throws IOException {
        Map<String, Object> settings = new HashMap<>(UnpackedServer.settings(major));
        severalMistakesAtOnce(running(settings));
    }

    @Test
    @Tag("full")
    void host_names_get_their_certificates_and_a_missing_one_is_rejected() throws Exception {
        TestServer one = running(new HashMap<>(UnpackedServer.settings("19")));
        Path file = one.data().resolve("pg_hosts.conf");
        Path key = Certificates.authority(one.data().resolve("tls")).sign("db", "localhost").key();
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Map<String, String> tls = Map.of("ssl", "on", "ssl_sni", "on");
        one.section.put("pg_hosts", List.of("other.example tls/db.crt tls/db.key"));
        one.section.put("pg_hosts_primary", List.of("* tls/db.crt tls/db.key"));
        change(one, tls);

        assertThat(alarms(one, "configuration_rejected")).isEmpty();
        assertThat(pending(one)).isEmpty();
        assertThat(file).content().contains("* tls/db.crt tls/db.key").doesNotContain("other");
        one.succeed(RESTART);
        assertThat(one.sql("SHOW ssl")).isEqualTo("on");
        assertThat(one.data().resolve("pg_hosts.conf.backup")).hasSameTextualContentAs(file);

        one.section.put("pg_hosts_primary", List.of("* none.crt none.key"));
        change(one, tls);
        assertThat(alarms(one, "configuration_rejected"))
                .singleElement()
                .asString()
                .contains("postgresql.pg_hosts", "none.crt");
        assertThat(file).content().contains("* tls/db.crt");
    }

    private void severalMistakesAtOnce(TestServer one) throws IOException {
        long server = one.postmasterPid();
        String rules = Files.readString(one.data().resolve("pg_hba.conf"));
        one.section.put(
                "pg_hba",
                List.of(
                        "host all all 127.0.0.1/32 md5",
                        "host replication all 127.0.0.1/32 md6 ldapbindpasswd=hidden"));
        one.section.put("pg_ident", List.of("map only_two"));
        one.section.put("custom_conf", "none.conf");
        change(
                one,
                Map.of(
                        "max_connections",
                        30,
                        "superuser_reserved_connections",
                        40,
                        "ssl",
                        "on",
                        "ssl_cert_file",
                        "none.crt",
                        "session_preload_libraries",
                        "no_such_library",
                        "work_mem",
                        "lots",
                        "deadlock_timeout",
                        "7s"));

        assertThat(alarms(one, "configuration_rejected"))
                .hasSize(6)
                .anySatisfy(a ->
                        assertThat(a).startsWith("postgresql.custom_conf:").contains("none.conf"))
                .anySatisfy(a ->
                        assertThat(a)
                                .contains(
                                        "parameters.max_connections",
                                        "parameters.superuser_reserved_connections",
                                        "must be less than"))
                .anySatisfy(a ->
                        assertThat(a).startsWith("postgresql.parameters.ssl,").contains("none.crt"))
                .anySatisfy(a ->
                        assertThat(a)
                                .startsWith("postgresql.pg_hba:")
                                .contains("line 2: host replication", "\"md6\"")
                                .doesNotContain("hidden"))
                .anySatisfy(a ->
                        assertThat(a).startsWith("postgresql.pg_ident:").contains("missing entry"))
                .anySatisfy(a ->
                        assertThat(a)
                                .startsWith("postgresql.parameters.session_preload_libraries:")
                                .contains("no_such_library"));
        assertThat(one.sql("SHOW deadlock_timeout")).isEqualTo("7s");
        assertThat(one.sql("SHOW work_mem")).isEqualTo("5MB");
        assertThat(one.data().resolve("pg_hba.conf")).hasContent(rules);
        assertThat(pending(one)).contains("max_connections");
        assertThat(failure(one.run(RESTART))).contains("restart refused", "max_connections");
        assertThat(one.postmasterPid()).isEqualTo(server);

        one.succeed(FAST);
        one.restartAgent();
        one.succeed(START);
        assertThat(one.sql("SHOW max_connections")).isEqualTo("100");
        assertThat(one.sql("SHOW work_mem")).isEqualTo("5MB");
        assertThat(alarms(one, "configuration_rejected")).hasSize(6);
    }

    @Test
    void a_start_that_fails_falls_back_and_stays_synchronous() {
        TestServer one = running(Map.of());
        Map<String, Object> strict =
                Map.of("synchronous_mode", true, "synchronous_mode_strict", true);
        Map<String, Object> wanted =
                parameters(Map.of("work_mem", "6MB", "synchronous_commit", "remote_apply"));
        wanted.put("shared_buffers", "7TB");
        wanted.put("huge_pages", "on");
        one.section.put("parameters", wanted);
        one.manager.settings(one.settings());
        one.configure(strict);
        assertThat(one.apply(new PostgresOrder.SetSynchronousStandbys("\"two\"")))
                .isEqualTo(OrderResult.DONE);
        assertThat(one.problems()).isEmpty();

        assertThat(failure(one.run(RESTART))).contains("previous configuration", "shared memory");

        Runnable hasFallenBack =
                () -> {
                    assertThat(one.sql("SHOW shared_buffers")).isEqualTo("16MB");
                    assertThat(one.sql("SHOW work_mem")).isEqualTo("6MB");
                    assertThat(one.sql("SHOW synchronous_commit")).isEqualTo("remote_apply");
                    assertThat(one.sql("SHOW synchronous_standby_names")).isEqualTo("\"two\"");
                    assertThat(alarms(one, "configuration_fallback"))
                            .singleElement()
                            .asString()
                            .contains("shared_buffers", "shared memory");
                    assertThat(pending(one)).contains("shared_buffers");
                    assertThat(one.data().resolve("postgresql.conf"))
                            .content()
                            .doesNotContain("7TB");
                };
        hasFallenBack.run();
        one.restartAgent();
        one.configure(strict);
        hasFallenBack.run();

        change(one, Map.of());
        assertThat(one.problems()).isEmpty();
        assertThat(pending(one)).isEmpty();
    }

    @Test
    @Tag("full")
    void a_server_that_another_agent_started_falls_back_to_its_running_values() throws IOException {
        TestServer one = running(Map.of());
        Files.delete(one.data().resolve("postgresql.started.json"));
        one.restartAgent();
        change(one, Map.of("shared_buffers", "7TB", "huge_pages", "on"));
        one.succeed(FAST);
        one.restartAgent();

        one.succeed(START);

        assertThat(one.sql("SHOW shared_buffers")).isEqualTo("16MB");
        assertThat(alarms(one, "configuration_fallback")).hasSize(1);
    }

    @Test
    @Tag("full")
    void a_failure_with_another_cause_leaves_no_fallback() throws IOException {
        TestServer one = running(Map.of());
        change(one, Map.of("shared_buffers", "20MB"));
        one.succeed(FAST);
        Path wal = one.data().resolve("pg_wal");
        Files.move(wal, folder.resolve("wal"));

        assertThat(failure(one.run(START))).contains("pg_wal");
        assertThat(((LocalPostgres.Stopped) one.look()).lastFailure()).contains("pg_wal");

        Files.move(folder.resolve("wal"), wal);
        one.succeed(START);
        assertThat(one.sql("SHOW shared_buffers")).isEqualTo("20MB");
        assertThat(one.problems()).isEmpty();
    }

    @Test
    @Tag("full")
    void rules_that_lock_out_the_agent_or_replication_are_rejected() {
        TestServer one = running(Map.of());
        String replication = "host replication all 127.0.0.1/32 md5";
        String others = "host all all 127.0.0.1/32 md5";
        Map.of(
                        List.of(others), "lock out replication (user repl): no entry matches",
                        List.of(others, "host replication all 10.9.9.0/24 md5"),
                                "lock out replication (user repl from 127.0.0.1)",
                        List.of("host all super all reject", others, replication),
                                "'host all super all reject' rejects it",
                        List.of("hostssl all all all md5", replication), "TLS is off")
                .forEach((rules, reason) -> {
                    one.section.put("pg_hba", rules);
                    change(one, Map.of());
                    assertThat(alarms(one, "configuration_rejected"))
                            .singleElement()
                            .asString()
                            .contains(reason);
                    assertThat(one.data().resolve("pg_hba.conf"))
                            .content()
                            .contains("local all all md5");
                });

        one.section.put("pg_hba", List.of(others));
        one.section.put("trial_start", false);
        change(one, Map.of());
        assertThat(one.problems()).isEmpty();
        assertThat(one.data().resolve("pg_hba.conf")).content().doesNotContain("replication");
    }

    @Test
    void the_agents_socket_is_protected_while_the_server_is_stopped_too() {
        TestServer one = running(Map.of("use_unix_socket", true));
        String replication = "host replication all 127.0.0.1/32 md5";
        one.succeed(FAST);
        one.section.put("pg_hba", List.of("host all all all md5", replication));
        one.restartAgent();
        one.succeed(START);

        assertThat(alarms(one, "configuration_rejected"))
                .singleElement()
                .asString()
                .contains("lock out the agent (user super on the Unix-domain socket)");
        assertThat(one.data().resolve("pg_hba.conf")).content().contains("local all all md5");

        one.section.put("pg_hba", List.of("local all all md5", replication));
        change(one, Map.of());
        assertThat(one.problems()).isEmpty();
        change(one, Map.of("unix_socket_directories", ""));
        assertThat(alarms(one, "configuration_rejected"))
                .singleElement()
                .asString()
                .contains(
                        "unix_socket_directories",
                        "lock out the agent (user super from localhost)");
    }

    @Test
    void a_passed_check_is_not_reused_for_another_change_or_a_reload() throws Exception {
        TestServer one = running(Map.of());
        Path included = Files.writeString(folder.resolve("own.conf"), "");
        one.section.put("custom_conf", included.toString());
        assertThat(one.manager.check(one.settings(), ClusterSettings.DEFAULT).rejected()).isEmpty();

        change(one, Map.of("work_mem", "5MB", "shared_preload_libraries", "missing"));
        assertThat(alarms(one, "configuration_rejected"))
                .singleElement()
                .asString()
                .contains("missing");

        change(one, Map.of("work_mem", "5MB"));
        assertThat(one.manager.check(one.settings(), ClusterSettings.DEFAULT).rejected()).isEmpty();
        Files.delete(included);
        one.manager.readFilesAgain();
        TestServer.awaitTrue("the alarm", () -> !alarms(one, "restart_would_fail").isEmpty());
    }

    @Test
    void a_restart_that_alter_system_makes_pending_keeps_a_manual_edit() throws IOException {
        TestServer one = running(Map.of());
        Path hba = one.data().resolve("pg_hba.conf");
        String banned = "host all intruder all reject\n" + Files.readString(hba);
        Files.writeString(hba, banned);

        one.sql("ALTER SYSTEM SET max_files_per_process = 500");
        one.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue("a pending restart", () -> !pending(one).isEmpty());
        assertThat(pending(one)).containsExactly("max_files_per_process");
        assertThat(hba).hasContent(banned);

        one.sql("ALTER SYSTEM RESET max_files_per_process");
        TestServer.awaitTrue("the end of the pending restart", () -> pending(one).isEmpty());
        assertThat(hba).hasContent(banned);
    }

    @Test
    @Tag("full")
    void a_restart_is_no_longer_pending_when_the_change_is_taken_back() {
        TestServer one = running(Map.of());
        change(one, Map.of("max_files_per_process", 500));
        assertThat(pending(one)).containsExactly("max_files_per_process");
        change(one, Map.of());
        assertThat(pending(one)).isEmpty();

        one.sql("ALTER SYSTEM SET max_files_per_process = 500");
        one.manager.readFilesAgain();
        one.configure(Map.of());
        assertThat(pending(one)).containsExactly("max_files_per_process");
        one.sql("ALTER SYSTEM RESET max_files_per_process");
        TestServer.awaitTrue("the end of the pending restart", () -> pending(one).isEmpty());
    }

    @Test
    @Tag("full")
    void a_mistake_for_another_role_is_reported_and_a_rejection_ends_with_its_cause()
            throws IOException {
        TestServer one = running(Map.of());
        Path library = folder.resolve("later.so");
        one.section.put(
                "parameters_replica", Map.of("shared_preload_libraries", library.toString()));
        change(one, Map.of());
        assertThat(alarms(one, "configuration_rejected"))
                .singleElement()
                .asString()
                .contains("later.so");

        Files.createSymbolicLink(
                library,
                Path.of(
                        one.sql("SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'"),
                        "plpgsql.so"));

        TestServer.awaitTrue("another trial", () -> one.problems().isEmpty());
    }

    @Test
    @Tag("full")
    void a_trial_that_hangs_or_cannot_run_rejects_nothing() throws Exception {
        Path mode = Files.writeString(folder.resolve("mode"), "");
        Path postgres =
                Scripts.write(
                        folder,
                        "postgres",
                        """
                        case "$*" in *tamada-trial-*)
                          while grep -q hang '%s'; do sleep 0.05; done
                          echo 'FATAL:  this build needs its key file' >&2; exit 1 ;;
                        esac
                        exec '%s/postgres' "$@"
                        """
                                .formatted(mode, UnpackedServer.ofThisMachine()));
        TestServer one =
                running(
                        Map.of(
                                "bin_dir",
                                UnpackedServer.ofThisMachine().toString(),
                                "bin_name",
                                Map.of("postgres", postgres.toString())));
        Files.writeString(mode, "hang");
        one.section.put("parameters", parameters(Map.of("work_mem", "7MB")));
        one.manager.settings(one.settings());

        ClusterSettings synchronous =
                ClusterSettings.of(ConfigDocument.of(Map.of("synchronous_mode", true)));
        assertThat(one.manager.apply(new PostgresOrder.Configure(synchronous), one.soon()))
                .isEqualTo(OrderResult.DONE);
        assertThat(one.apply(new PostgresOrder.SetSynchronousStandbys("\"two\"")))
                .isEqualTo(OrderResult.DONE);
        assertThat(one.sql("SHOW synchronous_standby_names")).isEqualTo("\"two\"");
        assertThat(one.sql("SHOW work_mem")).isEqualTo("5MB");
        assertThat(one.manager.pendingRestart(synchronous)).isEmpty();

        Files.writeString(mode, "");
        assertThat(one.manager.awaitConfigured(one.soon())).isTrue();
        Eventually.await(
                "it is installed", () -> one.manager.pendingRestart(synchronous).isPresent());
        assertThat(one.manager.pendingRestart(ClusterSettings.DEFAULT)).isEmpty();
        assertThat(one.sql("SHOW work_mem")).isEqualTo("7MB");
        assertThat(one.problems()).isEmpty();
        one.succeed(RESTART);
    }

    @Test
    @Tag("full")
    void a_trial_leaves_the_files_of_the_running_server_alone() throws Exception {
        Path pid = folder.resolve("external.pid");
        Map<String, Object> own =
                Map.of(
                        "external_pid_file",
                        pid.toString(),
                        "shared_preload_libraries",
                        "pg_stat_statements",
                        "logging_collector",
                        "on",
                        "log_directory",
                        folder.resolve("logs").toString(),
                        "log_filename",
                        "server.log");
        TestServer one = running(Map.of());
        Files.writeString(
                one.data().resolve("postgresql.base.conf"),
                "data_directory = '" + one.data() + "'\n");
        change(one, own);
        one.succeed(RESTART);
        one.sql("CREATE EXTENSION pg_stat_statements SCHEMA public");
        one.sql("SELECT 'before the trial' AS marker");
        String log = Files.readString(folder.resolve("logs/server.log"));
        String conf = Files.readString(one.data().resolve("postgresql.conf"));
        Map<String, Object> candidate = parameters(own);
        candidate.putAll(
                Map.of("shared_buffers", "32MB", "pg_stat_statements.track", "everything"));
        one.section.put("parameters", candidate);

        ConfigurationCheck check = one.manager.check(one.settings(), ClusterSettings.DEFAULT);

        assertThat(check.restart().reasons()).containsOnlyKeys("shared_buffers");
        assertThat(check.rejected())
                .singleElement()
                .asString()
                .contains("pg_stat_statements.track", "everything");
        assertThat(check.warnings()).isEmpty();
        assertThat(pid).content().isEqualToIgnoringWhitespace(Long.toString(one.postmasterPid()));
        assertThat(folder.resolve("logs/server.log")).hasContent(log);
        assertThat(one.data().resolve("postgresql.conf")).hasContent(conf);
        assertThat(
                        one.sql(
                                "SELECT count(*) FROM public.pg_stat_statements WHERE query LIKE '%AS marker'"))
                .isEqualTo("1");
    }

    @Test
    void invalid_values_are_not_written() throws InterruptedException {
        refusedValues(Map.of());
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"9.6", "10", "11", "12", "14", "16", "17", "18", "19"})
    void invalid_values_are_not_written_on_other_versions(String major)
            throws InterruptedException {
        refusedValues(UnpackedServer.settings(major));
    }

    private void refusedValues(Map<String, ?> version) throws InterruptedException {
        TestServer one = server("one", version);
        Map<String, Object> parameters = new HashMap<>();
        parameters.put("work_mem", "1kB");
        parameters.put("wal_sync_method", "often");
        parameters.put("jit", "perhaps");
        parameters.put("statement_timeout", "5 parsecs");
        parameters.put("shared_buffers", "99999999TB");
        parameters.put("log_min_messages", "everything");
        parameters.put("max_prepared_transactions", 300_000);
        parameters.put("lc_messages", "Klingon");
        parameters.put("no_such", "1");
        parameters.put("archive_command", "two\nlines");
        parameters.put("my.own", "it's fine");
        parameters.put("zero_damaged_pages", "off");
        parameters.put("deadlock_timeout", "2min");
        one.section.put("parameters", parameters);
        ServerSettings settings = one.site().settings;
        Binaries binaries = new Binaries(() -> settings);
        Parameters wanted =
                Parameters.of(
                        settings,
                        new Parameters.RuntimeInputs(
                                binaries.version(new CommandRunner()),
                                MemberRole.PRIMARY,
                                "\"two\"",
                                false,
                                null));

        List<String> problems = new ArrayList<>();
        Map<String, String> taken =
                new ParameterTrial(binaries).valid(wanted.values(), Map.of(), problems);

        assertThat(taken)
                .containsEntry("work_mem", "64")
                .containsEntry("max_prepared_transactions", "262143")
                .containsEntry("my.own", "it's fine")
                .containsEntry("archive_command", "two\nlines")
                .containsEntry("deadlock_timeout", "2min")
                .containsEntry("zero_damaged_pages", "off")
                .containsEntry("synchronous_standby_names", "\"two\"")
                .doesNotContainKeys(
                        "wal_sync_method",
                        "jit",
                        "statement_timeout",
                        "shared_buffers",
                        "log_min_messages",
                        "lc_messages",
                        "no_such");
        assertThat(problems)
                .hasSize(9)
                .anyMatch(
                        p -> p.contains("parameters.work_mem: '1kB' is outside the valid range 64"))
                .anyMatch(p ->
                        p.contains(
                                "parameters.wal_sync_method: 'often' is not allowed (Available values: "))
                .anyMatch(p ->
                        p.contains(
                                "parameters.statement_timeout: '5 parsecs' is not allowed (Valid units"))
                .anyMatch(p ->
                        p.contains(
                                "parameters.no_such: unrecognized configuration parameter: ignored"));
    }

    @Test
    @Tag("full")
    void binaries_of_another_version_can_try_the_configuration() throws InterruptedException {
        Path programs = Path.of(String.valueOf(UnpackedServer.settings("18").get("bin_dir")));
        ServerSettings other = running(Map.of()).site().settings.withBinDir(programs);
        PgVersion version = new Binaries(() -> other).version(new CommandRunner());
        ServerConfig plain = new ServerConfig(Map.of(), null, null, null, null);

        assertThat(TrialStart.run(other, version, plain, true))
                .isInstanceOf(TrialOutcome.Passed.class);
        assertThat(
                        TrialStart.run(
                                other,
                                version,
                                plain.with(Map.of("shared_preload_libraries", "adminpack")),
                                true))
                .isInstanceOfSatisfying(
                        TrialOutcome.Failed.class,
                        failed ->
                                assertThat(failed.reason())
                                        .contains("could not access file \"adminpack\""));
    }

    private static List<String> checked(TestServer server) throws InterruptedException {
        return server.manager
                .check(server.settings(), ClusterSettings.of(ConfigDocument.of(Map.of())))
                .rejected();
    }

    @Test
    void a_recovery_command_that_cannot_run_is_rejected() throws InterruptedException {
        TestServer one = running(Map.of());
        one.section.put(
                "recovery_conf",
                Map.of(
                        "restore_command",
                        "env A=secret pgbackrst %f %p",
                        "recovery_end_command",
                        "tuoch done"));
        assertThat(checked(one).toString())
                .contains("restore_command", "recovery_end_command")
                .doesNotContain("secret");
        one.succeed(FAST);
        one.restartAgent();
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        assertThat(alarms(one, "configuration_rejected")).hasSize(2);
        for (String command : List.of("cp 'archive/%f' %p", "cpy archive/%f %p")) {
            one.section.put("recovery_conf", Map.of("restore_command", command));
            change(one, Map.of());
            assertThat(RestoreGate.unwrap(one.sql("SHOW restore_command")))
                    .isEqualTo("cp 'archive/%f' %p");
        }
    }

    @Test
    @Tag("full")
    void a_library_that_ends_every_session_is_rejected() {
        TestServer one = running(Map.of());
        change(one, Map.of("local_preload_libraries", "$libdir/auto_explain"));
        assertThat(alarms(one, "configuration_rejected").toString())
                .contains("no client could log in");
        change(one, Map.of("session_preload_libraries", "auto_explain, pg_stat_statements"));
        assertThat(one.sql("SHOW session_preload_libraries")).contains("auto_explain");
    }

    @Test
    void the_check_rejects_settings_that_would_stop_commits_or_archiving()
            throws InterruptedException {
        TestServer one = running(Map.of());
        one.section.put(
                "parameters",
                parameters(
                        Map.of(
                                "synchronous_standby_names",
                                "ANY 1 (node2)",
                                "archive_command",
                                "pgbackrst %p")));
        assertThat(checked(one).toString()).contains("every commit would wait", "archive_command");
    }

    /// No `hostssl` entry shows that TLS is needed.
    @Test
    void tls_stays_on_for_a_login_that_requires_it() throws Exception {
        Certificates.Signed own =
                Certificates.authority(folder.resolve("pki")).sign("server", "127.0.0.1");
        Files.setPosixFilePermissions(own.key(), PosixFilePermissions.fromString("rw-------"));
        Map<String, String> login =
                Map.of("username", "super", "password", "secret", "sslmode", "require");
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "authentication",
                                Map.of(
                                        "superuser",
                                        login,
                                        "replication",
                                        Map.of("username", "repl", "password", "secret")),
                                "parameters",
                                Map.of(
                                        "unix_socket_directories",
                                        folder.toString(),
                                        "ssl",
                                        "on",
                                        "ssl_cert_file",
                                        own.certificate().toString(),
                                        "ssl_key_file",
                                        own.key().toString())));
        one.bootstrap();

        one.section.put("parameters", Map.of("unix_socket_directories", folder.toString()));
        change(one, Map.of());

        assertThat(alarms(one, "configuration_rejected"))
                .singleElement()
                .asString()
                .contains("its sslmode is require, but TLS is off");
        assertThat(one.sql("SHOW ssl")).isEqualTo("on");
    }
}
