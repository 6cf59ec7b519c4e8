package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.sql.SessionLogin;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A running server differs from its configuration, although no order has failed.
@Tag("integration")
class ServerChecksTest extends ServerFixture {

    private final ManualTime time = new ManualTime();
    private final Map<ServerParts, ServerChecks> allChecks = new HashMap<>();

    private ServerChecks checks(ServerParts instance) {
        return allChecks.computeIfAbsent(
                instance,
                of ->
                        new ServerChecks(
                                new Background(time),
                                () -> of.settings,
                                of.files,
                                of.logins,
                                of.sql,
                                List::of));
    }

    /// Returns the messages once exactly these codes are reported.
    private String await(TestServer server, ServerParts instance, String... codes) {
        server.await(
                List.of(codes).toString(),
                seen -> {
                    time.advance(Duration.ofMinutes(1));
                    checks(instance).update(seen, ClusterSettings.DEFAULT, null);
                    checks(instance).maintain();
                    return checks(instance).findings().stream()
                            .map(problem -> problem.code().id())
                            .toList()
                            .equals(List.of(codes));
                });
        return checks(instance).findings().stream().map(Finding::message).toList().toString();
    }

    private static String append(Path file, String lines) throws IOException {
        String before = Files.readString(file);
        Files.writeString(file, lines, StandardOpenOption.APPEND);
        return before;
    }

    @Test
    @Tag("full")
    void a_slot_whose_plugin_is_not_allowed_is_reported() {
        Map<String, Object> settings = new HashMap<>(UnpackedServer.settings("18"));
        settings.put("parameters", parameters(Map.of("wal_level", "logical")));
        TestServer server = server("one", settings);
        server.bootstrap();
        server.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        server.sql("SELECT pg_create_logical_replication_slot('other', 'pgoutput')");
        ServerParts instance = server.site();

        server.sql("ALTER SYSTEM SET output_plugin_libraries = wal2json, pgoutput");
        server.sql("SELECT pg_reload_conf()");
        assertThat(await(server, instance, "output_plugin_not_allowed"))
                .contains("slot feed", "does not list test_decoding");

        server.sql("ALTER ROLE repl SET output_plugin_libraries = test_decoding");
        await(server, instance);
    }

    @Test
    void the_trust_rules_of_initdb_are_reported_unless_the_user_has_named_them()
            throws IOException {
        TestServer server = server("one");
        server.section.remove("pg_hba");
        server.bootstrapSection.put("initdb", List.of("auth=trust"));
        server.restartAgent();
        server.bootstrap();
        ServerParts named = server.site();
        String rules = Files.readString(named.files.hba());

        server.bootstrapSection.remove("initdb");
        assertThat(await(server, server.site(), "local_users_trusted")).contains("pg_hba.conf");
        assertThat(named.files.hba()).hasContent(rules);

        await(server, named);
    }

    @Test
    void a_setting_that_is_not_in_effect_is_reported_while_that_lasts() throws IOException {
        notInEffect(Map.of());
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"10", "18", "19"})
    void a_setting_that_is_not_in_effect_is_reported_on_other_versions(String major)
            throws IOException {
        notInEffect(UnpackedServer.settings(major));
    }

    private void notInEffect(Map<String, ?> version) throws IOException {
        TestServer server = server("one", version);
        server.section.put(
                "parameters", parameters(Map.of("work_mem", "8MB", "temp_buffers", "16MB")));
        server.restartAgent();
        server.bootstrap();
        ServerParts instance = server.site();

        // Neither the same value in another unit, nor a pending restart, nor an unusable hostssl
        // line.
        server.sql("ALTER SYSTEM SET temp_buffers = '16384kB'");
        server.sql("ALTER SYSTEM SET max_files_per_process = 500");
        server.sql("ALTER SYSTEM SET work_mem = '9MB'");
        append(instance.files.hba(), "hostssl all all 10.0.0.0/8 md5\n");
        server.sql("SELECT pg_reload_conf()");
        assertThat(await(server, instance, "parameter_overridden"))
                .contains("work_mem", "postgresql.auto.conf");
        server.sql("ALTER SYSTEM RESET work_mem");
        server.sql("SELECT pg_reload_conf()");

        String rules = append(instance.files.hba(), "host all all 10.0.0.0/8 md6\n");
        assertThat(await(server, instance, "access_rules_not_loaded"))
                .contains("pg_hba.conf line 7", "md6");
        Files.writeString(instance.files.hba(), rules);
        await(server, instance);

        append(instance.files.hba(), "host all all all ident map=two hush\n");
        assertThat(await(server, instance, "access_rules_not_loaded"))
                .contains("pg_hba.conf line 7")
                .doesNotContain("hush");
        Files.writeString(instance.files.hba(), rules);

        Path base = server.data().resolve("postgresql.base.conf");
        String valid = append(base, "enable_sort = 'unterminated\n");
        assertThat(await(server, instance, "configuration_file_invalid"))
                .contains("postgresql.base.conf line", "syntax error");
        Files.writeString(base, valid);
        await(server, instance);
        instance.sql.close();
    }

    @Test
    @Tag("full")
    void a_standby_that_finds_no_free_wal_sender_is_reported_on_the_primary() throws Exception {
        TestServer server =
                server("one", Map.of("parameters", parameters(Map.of("max_wal_senders", 3))));
        server.bootstrap();
        server.sql("SELECT pg_create_physical_replication_slot('two')");
        ServerParts instance = server.site();
        Sql.Target sender =
                instance.logins
                        .target(
                                instance.logins.localAddress(false),
                                instance.settings.replication,
                                "postgres")
                        .replicating(Sql.Replication.PHYSICAL);

        try (Connection _ = Sql.open(sender);
                Connection _ = Sql.open(sender);
                Connection _ = Sql.open(sender)) {
            assertThat(await(server, instance, "wal_senders_exhausted"))
                    .contains("all 3", "max_wal_senders", "two");
        }
        await(server, instance);
        instance.sql.close();
    }

    @Test
    @Tag("full")
    void the_checks_also_work_on_the_oldest_version() {
        TestServer server = server("one", UnpackedServer.settings("9.6"));
        server.bootstrap();
        server.sql("ALTER SYSTEM SET wal_keep_segments = 77");
        server.sql("SELECT pg_reload_conf()");
        ServerParts instance = server.site();

        assertThat(await(server, instance, "parameter_overridden")).contains("wal_keep_segments");
        instance.sql.close();
    }

    private void awaitAsynchronous(TestServer server, ServerParts instance, String... scopes) {
        server.await(
                "asynchronous commit for " + List.of(scopes),
                seen -> {
                    time.advance(Duration.ofMinutes(1));
                    checks(instance).update(seen, ClusterSettings.DEFAULT, null);
                    checks(instance).maintain();
                    return List.of(scopes)
                            .equals(checks(instance).observations(false).asynchronousCommit());
                });
    }

    @Test
    void a_subscription_that_does_not_wait_for_the_standbys_is_reported_with_its_remedy() {
        TestServer server = server("one");
        TestServer standby = server("two");
        server.bootstrap(standby);
        ServerParts instance = server.site();
        server.sql(
                "CREATE SUBSCRIPTION \"Feed\" CONNECTION 'host=%s password=unused' PUBLICATION p WITH (connect = false)"
                        .formatted(folder.resolve("nowhere")));
        awaitAsynchronous(server, instance);
        server.sql("ALTER SUBSCRIPTION \"Feed\" ENABLE");
        awaitAsynchronous(server, instance, "a subscription");
        await(server, instance);

        set(server, "synchronous_standby_names = 'two'");
        await(server, instance, "subscription_not_synchronous");
        server.sql("ALTER SUBSCRIPTION \"Feed\" SET (synchronous_commit = 'local')");
        await(server, instance);
        awaitAsynchronous(server, instance, "a subscription");
        server.sql("ALTER SUBSCRIPTION \"Feed\" SET (synchronous_commit = 'off')");
        await(server, instance, "subscription_not_synchronous");

        String remedy = checks(instance).findings().getFirst().remedy();
        server.sql(remedy.substring(remedy.indexOf("ALTER"), remedy.indexOf(')') + 1));
        awaitAsynchronous(server, instance);
        instance.sql.close();
    }

    private static void set(TestServer server, String assignment) {
        server.sql("ALTER SYSTEM SET " + assignment);
        server.sql("SELECT pg_reload_conf()");
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"9.6", "18"})
    void retained_wal_and_blocked_commits_are_reported(String major) throws Exception {
        TestServer server = server("one", UnpackedServer.settings(major));
        server.section.put("parameters", parameters(Map.of("archive_mode", "on", "fsync", false)));
        server.restartAgent();
        server.bootstrap();
        ServerParts instance = server.site();
        set(server, "archive_command = 'false'");
        server.sql("SELECT pg_create_physical_replication_slot('forgotten', true)");
        for (int i = 0; i < 66; i++) {
            server.sql("SELECT txid_current(), pg_switch_wal()");
        }
        assertThat(await(server, instance, "archiving_failed", "slot_retains_wal"))
                .contains("fails at 0000", "forgotten");
        awaitAsynchronous(server, instance);
        assertThat(server.manager.facts().asynchronousDefaults()).isFalse();
        set(server, "archive_command = 'true'");
        server.sql("SELECT pg_drop_replication_slot('forgotten')");
        server.sql("ALTER ROLE repl SET synchronous_commit = off");
        set(server, "synchronous_standby_names = 'node2'");
        assertThat(await(server, instance, "commits_blocked")).contains("node2");
        // Commits wait only after the checkpointer has seen the setting.
        server.sql("CHECKPOINT");
        Thread commit =
                Thread.ofVirtual()
                        .start(() ->
                                server.sql("SET track_activities = off; CREATE TABLE public.t ()"));
        if (!major.equals("9.6")) {
            await(server, instance, "commits_blocked", "commits_waiting");
        }
        awaitAsynchronous(server, instance, "a role");
        assertThat(server.manager.facts().asynchronousDefaults()).isTrue();
        set(server, "synchronous_standby_names = ''");
        commit.join();
        await(server, instance);
        instance.sql.close();
    }

    @Test
    @Tag("full")
    void a_certificate_is_reported_until_its_successor_is_served() throws Exception {
        Certificates authority =
                Certificates.authority(Files.createDirectory(folder.resolve("tls")));
        Path pem = Files.copy(authority.signExpired("old").both(), folder.resolve("server.pem"));
        Files.setPosixFilePermissions(pem, DurableFiles.OWNER_ONLY);
        TestServer server =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "ssl",
                                                "on",
                                                "ssl_cert_file",
                                                pem.toString(),
                                                "ssl_key_file",
                                                pem.toString()))));
        server.bootstrap();
        Files.writeString(pem, Files.readString(authority.sign("new", "127.0.0.1").both()));
        server.await(
                "the alarm",
                _ -> server.problems().toString().contains("PostgreSQL presents expired"));
        server.sql("SELECT pg_reload_conf()");
        server.await("its end", _ -> server.problems().isEmpty());

        // The successor is valid for ten days.
        time.setWall(Instant.now().plus(Duration.ofDays(9).plusHours(6)));
        ServerParts instance = server.site();
        assertThat(await(server, instance, "certificate_expiring"))
                .contains("PostgreSQL presents expires at");
        instance.sql.close();
    }

    @Test
    @Tag("full")
    void an_expired_ca_for_clients_is_reported() throws Exception {
        Certificates authority =
                Certificates.authority(Files.createDirectory(folder.resolve("tls")));
        Path pem = authority.sign("server", "127.0.0.1").both();
        Files.setPosixFilePermissions(pem, DurableFiles.OWNER_ONLY);
        Path expired = authority.signExpired("clients").certificate();
        Map<String, Object> tls =
                Map.of(
                        "ssl",
                        "on",
                        "ssl_cert_file",
                        pem.toString(),
                        "ssl_key_file",
                        pem.toString(),
                        "ssl_ca_file",
                        expired.toString());
        TestServer server = server("one", Map.of("parameters", parameters(tls)));
        server.bootstrap();
        server.await(
                "the alarm",
                _ ->
                        server.problems()
                                .toString()
                                .contains("a CA certificate in " + expired + " expired"));
    }

    @Test
    void the_agent_repeats_its_refused_password_only_after_the_role_has_changed() throws Exception {
        TestServer server = server("one");
        server.bootstrap();
        ServerParts instance = server.site();
        String stored =
                String.valueOf(
                        instance.sql.one("SELECT rolpassword FROM pg_authid WHERE rolname = user"));
        ConnectionCheck check =
                new ConnectionCheck(
                        new Background(time),
                        instance.postmaster,
                        instance.logins,
                        instance.sql,
                        new ChangeNotifier());
        OsProcess process = Objects.requireNonNull(instance.postmaster.find()).process();
        BooleanSupplier isRefused =
                () -> {
                    time.advance(Duration.ofSeconds(3));
                    check.update(process, ClusterSettings.DEFAULT, true);
                    check.maintain();
                    return check.failure() != null;
                };

        instance.sql.execute("ALTER ROLE CURRENT_USER PASSWORD 'another'");
        long end = time.nanos() + Duration.ofMinutes(1).toNanos();
        TestServer.awaitTrue(
                "a minute of refusal", () -> isRefused.getAsBoolean() && time.nanos() > end);
        assertThat(logLines(server, "password authentication failed")).isEqualTo(1);

        instance.sql.execute("ALTER ROLE CURRENT_USER PASSWORD " + Sql.literal(stored));
        TestServer.awaitTrue("the login", () -> !isRefused.getAsBoolean());
        instance.sql.close();
    }

    @Test
    void an_agent_without_a_session_sends_a_refused_password_less_and_less_often()
            throws Exception {
        TestServer server = server("one");
        server.bootstrap();
        ServerParts instance = server.site();
        String stored =
                String.valueOf(
                        instance.sql.one("SELECT rolpassword FROM pg_authid WHERE rolname = user"));
        instance.sql.execute("ALTER ROLE CURRENT_USER PASSWORD 'another'");
        SessionLogin login = new SessionLogin(time);

        for (int cycle = 0; cycle < 60; cycle++) {
            assertThatThrownBy(() -> login.open(instance.logins.local(), "first"))
                    .hasMessageContaining("password authentication failed");
            time.advance(Duration.ofSeconds(10));
        }
        assertThat(logLines(server, "password authentication failed")).isBetween(10L, 15L);

        instance.sql.execute("ALTER ROLE CURRENT_USER PASSWORD " + Sql.literal(stored));
        login.open(instance.logins.local(), "reloaded").close();
        instance.sql.close();
    }

    @Test
    void a_restart_is_pending_after_alter_system_and_a_reload() {
        TestServer server = server("one");
        server.bootstrap();

        assertThat(server.look().running()).isNotNull();

        set(server, "max_files_per_process = 777");

        server.await(
                "the pending restart",
                seen ->
                        seen instanceof LocalPostgres.Primary primary
                                && primary.server()
                                        .pendingRestart()
                                        .reasons()
                                        .containsKey("max_files_per_process"));
    }

    @Test
    void a_primary_publishes_its_last_archived_segment() {
        TestServer server =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "archive_mode",
                                                "on",
                                                "archive_command",
                                                "test -f %p"))));
        server.bootstrap();
        ServerParts instance = server.site();
        String segment =
                server.sql("SELECT pg_walfile_name(pg_current_wal_lsn()) FROM txid_current()");
        server.sql("SELECT pg_switch_wal()");

        server.await(
                "the segment",
                seen -> {
                    time.advance(Duration.ofMinutes(1));
                    checks(instance).update(seen, ClusterSettings.DEFAULT, null);
                    checks(instance).maintain();
                    return segment.equals(checks(instance).observations(false).lastArchivedWal());
                });

        server.sql("ALTER SYSTEM SET archive_command = '/bin/true'");
        server.sql("SELECT pg_reload_conf()");
        server.await(
                "no segment of a command that discards the WAL",
                seen -> {
                    time.advance(Duration.ofMinutes(1));
                    checks(instance).update(seen, ClusterSettings.DEFAULT, null);
                    checks(instance).maintain();
                    return checks(instance).observations(false).lastArchivedWal() == null;
                });
        instance.sql.close();
    }

    @Test
    void a_new_primary_knows_at_once_whether_commits_are_synchronous() {
        TestServer server = server("one");
        server.bootstrap();
        var _ = server.primary();

        assertThat(server.manager.observations().asynchronousCommit()).isEmpty();
    }

    @Test
    void a_check_that_cannot_run_is_not_taken_for_a_good_result() {
        TestServer server = server("one");
        server.bootstrap();
        server.sql("ALTER FUNCTION pg_size_bytes RENAME TO hidden");
        ServerParts instance = server.site();
        assertThat(await(server, instance, "check_failed")).contains("slot_retains_wal");
        assertThat(checks(instance).observations(false).checked())
                .contains("archiving_failed")
                .doesNotContain("slot_retains_wal");
        instance.sql.close();
    }

    @Test
    void a_reload_triggers_an_early_connection_check() throws IOException {
        TestServer server = server("one");
        server.bootstrap();
        server.manager.close();
        server.manager = new PostgresManager(server.settings(), time);
        var _ = server.primary();
        Files.writeString(server.site().files.hba(), "host all all all reject\n");
        server.sql("SELECT pg_reload_conf()");
        time.advance(Duration.ofSeconds(3));
        server.awaitConnections(ServerHealth.Cause.LOGIN_REFUSED);
    }

    private void awaitReadOnly(TestServer server, ServerParts instance, String... scopes) {
        server.await(
                "read-only for " + List.of(scopes),
                seen -> {
                    time.advance(Duration.ofMinutes(1));
                    checks(instance).update(seen, ClusterSettings.DEFAULT, null);
                    checks(instance).maintain();
                    return List.of(scopes).equals(checks(instance).observations(false).readOnly());
                });
    }

    @Test
    void a_primary_that_refuses_writes_is_reported() {
        refusesWrites(Map.of());
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"9.6", "19"})
    void a_primary_of_another_version_that_refuses_writes_is_reported(String major) {
        refusesWrites(UnpackedServer.settings(major));
    }

    private void refusesWrites(Map<String, ?> version) {
        TestServer server = server("one", version);
        server.section.put("parameters", parameters(Map.of("autovacuum", false)));
        server.restartAgent();
        server.bootstrap();
        ServerParts instance = server.site();
        String on = " SET default_transaction_read_only = on";

        server.sql("ALTER SYSTEM" + on);
        assertThat(await(server, instance, "primary_read_only")).contains("postgresql.auto.conf");
        server.sql("ALTER SYSTEM RESET ALL");
        server.sql("ALTER DATABASE template1" + on);
        awaitReadOnly(server, instance, "a database", "the server");
        server.sql("SELECT pg_reload_conf()");
        awaitReadOnly(server, instance, "a database");
        await(server, instance);

        server.sql("ALTER ROLE repl" + on);
        server.sql("ALTER DATABASE template1 RESET ALL");
        awaitReadOnly(server, instance);
        server.sql("ALTER DATABASE template1 OWNER TO repl");
        awaitReadOnly(server, instance, "the owner of a database");

        server.sql(
                "UPDATE pg_database SET datfrozenxid = (txid_current() + 4294967296 - 2120000000)::text::xid WHERE datname = 'template0'");
        await(server, instance, "wraparound_near");

        server.sql("ALTER ROLE ALL" + on);
        assertThat(await(server, instance, "wraparound_near", "primary_read_only"))
                .contains("ALTER ROLE ALL");
        instance.sql.close();
    }

    @Test
    void a_primary_that_is_configured_to_be_read_only_raises_no_alarm() {
        TestServer server =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(Map.of("default_transaction_read_only", "on"))));
        server.bootstrap();
        ServerParts instance = server.site();

        awaitReadOnly(server, instance, "the server");
        time.advance(Duration.ofMinutes(1));
        assertThat(checks(instance).findings()).isEmpty();
        instance.sql.close();
    }

    @Test
    void a_locale_that_the_host_lacks_is_reported() throws SQLException {
        lacksLocale(Map.of());
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"9.6", "13", "19"})
    void a_locale_that_the_host_lacks_is_reported_on_other_versions(String major)
            throws SQLException {
        lacksLocale(UnpackedServer.settings(major));
    }

    /// The catalogs are edited to be those of data from another host.
    private void lacksLocale(Map<String, ?> version) throws SQLException {
        TestServer server = server("one", version);
        server.bootstrap();
        ServerParts instance = server.site();
        server.sql("CREATE DATABASE shop");
        try (Connection shop = server.manager.connect("shop", TestServer.PATIENCE)) {
            Sql.execute(
                    shop,
                    """
                    CREATE COLLATION public.used (locale = 'C'); CREATE COLLATION public.unused (locale = 'C');
                    CREATE TABLE public.orders (name text COLLATE public.used);
                    UPDATE pg_collation SET collcollate = 'xx_' || collname, collctype = 'xx_' || collname WHERE collname LIKE '%used'\
                    """);
            assertThat(await(server, instance, "locale_missing")).contains("xx_used");
            Sql.execute(shop, "DROP TABLE public.orders");
            checks(instance).reloaded();
            await(server, instance);
        }

        server.sql("UPDATE pg_database SET datctype = 'xx_XX.UTF-8' WHERE datname = 'shop'");
        assertThatThrownBy(() -> server.manager.connect("shop", TestServer.PATIENCE))
                .hasMessageContaining("locale");
        assertThat(await(server, instance, "locale_missing"))
                .contains("xx_XX.UTF-8")
                .doesNotContain("shop");
        server.sql("DROP DATABASE shop");
        await(server, instance);
        instance.sql.close();
    }

    @Test
    void each_database_gets_one_login_after_a_start_or_a_reload() throws Exception {
        TestServer server = server("one");
        server.bootstrap();
        ServerParts instance = server.site();
        server.sql("CREATE DATABASE shop");
        server.sql("CREATE DATABASE closed");
        server.sql("ALTER SYSTEM SET log_connections = on");
        Path hba = instance.files.hba();
        Files.writeString(
                hba,
                "local closed all reject\nhost closed all all reject\n" + Files.readString(hba));
        server.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue(
                "the files are loaded", () -> server.sql("SHOW log_connections").equals("on"));
        LocaleCheck check = new LocaleCheck();

        for (int minutes = 0; minutes < 120; minutes += 2) {
            var _ = instance.sql.one("SELECT txid_current()");
            check.run(checked(instance, 0));
            time.advance(Duration.ofMinutes(2));
        }
        assertThat(logLines(server, "database=shop")).isEqualTo(1);
        long refusals = logLines(server, "database \"closed\"");
        assertThat(refusals).as("one login, with and without TLS").isBetween(1L, 2L);

        check.run(checked(instance, 1));
        assertThat(logLines(server, "database=shop")).isEqualTo(2);
        assertThat(logLines(server, "database \"closed\"")).isEqualTo(2 * refusals);
        instance.sql.close();
    }

    private CheckedServer checked(ServerParts of, int reloads) {
        return new CheckedServer(
                of.settings,
                of.files,
                of.logins,
                of.sql,
                0,
                true,
                false,
                false,
                reloads,
                time.wall());
    }

    private static long logLines(TestServer server, String text) throws IOException {
        return Files.readAllLines(server.serverLog()).stream()
                .filter(line -> line.contains(text))
                .count();
    }

    @Test
    void another_collation_version_is_reported_until_it_is_refreshed() throws SQLException {
        TestServer server = server("one");
        server.bootstrap();
        assumeTrue(
                Integer.parseInt(server.sql("SHOW server_version_num")) >= 150_000
                        && server.sql(
                                        "SELECT count(*) FROM pg_collation WHERE collname = 'und-x-icu'")
                                .equals("1"),
                "needs PostgreSQL 15 with ICU");
        ServerParts instance = server.site();
        server.sql(
                "CREATE DATABASE shop TEMPLATE template0 ENCODING UTF8 LOCALE_PROVIDER icu ICU_LOCALE 'it' COLLATION_VERSION '1.2'");
        assertThat(await(server, instance, "collation_version_differs"))
                .contains("a database", "version 1.2 of the locale it");

        try (Connection shop = server.manager.connect("shop", TestServer.PATIENCE)) {
            Sql.execute(shop, "ALTER DATABASE shop REFRESH COLLATION VERSION");
            await(server, instance);
            Sql.execute(
                    shop,
                    """
                    CREATE COLLATION public.german (provider = icu, locale = 'de', version = '3.4');
                    CREATE TABLE public.orders (name text COLLATE public.german)\
                    """);
            checks(instance).reloaded();
            assertThat(await(server, instance, "collation_version_differs"))
                    .contains("a collation", "version 3.4 of the locale de");
            Sql.execute(shop, "ALTER COLLATION public.german REFRESH VERSION");
            checks(instance).reloaded();
            await(server, instance);
        }
        instance.sql.close();
    }
}
