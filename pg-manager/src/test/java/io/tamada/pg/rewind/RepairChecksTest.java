package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.testkit.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The checks that keep a rewind or a clone of a former primary from failing halfway, or from
/// replacing the host's own files.
@Tag("integration")
class RepairChecksTest extends ServerFixture {

    private TestServer old;
    private TestServer leader;

    @BeforeEach
    void begin() {
        old = server("one");
        leader = server("two");
        old.bootstrap();
    }

    private void diverge() {
        leader.cloneAndStart(old);
        leader.apply(new PostgresOrder.Follow(Upstream.none(), false));
        if (Integer.parseInt(leader.sql("SHOW server_version_num")) < 130_000) {
            leader.succeed(new PostgresTask.Restart(Upstream.none(), TestServer.PATIENCE));
        }
        leader.await("detached", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        leader.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        leader.apply(new PostgresOrder.StartCheckpoint());
        leader.await("checkpoint", s -> s instanceof LocalPostgres.Primary p && p.checkpointed());
        leader.sql("SELECT pg_create_physical_replication_slot('one', true)");
        old.sql("CREATE TABLE public.lost AS SELECT 7 AS x");
    }

    private PostgresTask rewind() {
        return new PostgresTask.Rewind(leader.upstream());
    }

    private PostgresTask reinitialize() {
        return new PostgresTask.Reinitialize(leader.upstream(), false);
    }

    private void follows() {
        old.succeed(new PostgresTask.StartStandby(leader.upstream(), false, TestServer.PATIENCE));
        old.awaitStreaming();
        assertThat(old.sql("SELECT to_regclass('public.lost') IS NULL")).isEqualTo("t");
    }

    private TaskResult.Failed refused(PostgresTask task, String cause) {
        long server = old.postmasterPid();
        TaskResult result = old.run(task);
        assertThat(result).isInstanceOf(TaskResult.Failed.class).asString().contains(cause);
        assertThat(old.postmasterPid()).isEqualTo(server);
        assertThat(old.sql("SELECT x FROM public.lost")).isEqualTo("7");
        return (TaskResult.Failed) result;
    }

    private static void use(TestServer server, String key, Object value) {
        server.section.put(key, value);
        server.manager.settings(server.settings());
        server.configure(Map.of());
    }

    private static Path write(Path file, String content, String mode) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.setPosixFilePermissions(
                Files.writeString(file, content), PosixFilePermissions.fromString(mode));
    }

    private void giveEachItsFiles() throws IOException {
        for (TestServer server : List.of(old, leader)) {
            String name = server.name.value();
            write(server.data().resolve("server.crt"), name, "rw-r--r--");
            write(server.data().resolve("server.key"), name, "r--------");
            write(server.data().resolve("of_the_data.key"), name, "rw-------");
        }
        write(old.data().resolve("tls/ca"), "one", "rw-------");
        Files.createSymbolicLink(
                old.data().resolve("revoked"), write(folder.resolve("crl"), "one", "rw-------"));
        old.sql("ALTER SYSTEM SET ssl_ca_file = 'tls/ca'");
        old.sql("ALTER SYSTEM SET ssl_crl_file = 'revoked'");
    }

    private void hasItsFiles() throws IOException {
        for (String name : List.of("server.crt", "server.key", "tls/ca", "revoked")) {
            assertThat(old.data().resolve(name)).hasContent("one");
        }
        assertThat(old.data().resolve("revoked")).isSymbolicLink();
        assertThat(old.data().resolve("of_the_data.key")).hasContent("two");
        assertThat(Files.getPosixFilePermissions(old.data().resolve("server.key")))
                .isEqualTo(PosixFilePermissions.fromString("r--------"));
        assertThat(Files.getPosixFilePermissions(old.data().resolve("server.crt")))
                .isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(folder.resolve("one.host-files")).doesNotExist();
    }

    @Test
    void a_rewind_keeps_the_certificates_of_the_host() throws IOException {
        diverge();
        giveEachItsFiles();
        old.succeed(rewind());
        hasItsFiles();
        follows();
    }

    /// As in a directory of root, or for a file that is a mount point.
    @Test
    void a_file_that_cannot_be_renamed_is_put_back_in_place() throws IOException {
        diverge();
        giveEachItsFiles();
        write(leader.data().resolve("tls/ca"), "two", "rw-------");
        String script =
                "'%s/pg_rewind' \"$@\" && chmod u-w '%s/tls'"
                        .formatted(old.section.get("bin_dir"), old.data());
        use(old, "bin_name", Map.of("pg_rewind", Scripts.write(folder, "own", script).toString()));
        assertTimeoutPreemptively(TestServer.PATIENCE, () -> old.succeed(rewind()));
        hasItsFiles();
        follows();
    }

    @Test
    void a_clone_replaces_files_that_an_interrupted_rewind_of_another_program_has_emptied()
            throws IOException {
        diverge();
        write(old.data().resolve("server.crt"), "", "rw-------");
        write(leader.data().resolve("server.crt"), "two", "rw-------");
        old.succeed(reinitialize());
        assertThat(old.data().resolve("server.crt")).hasContent("two");
    }

    @Test
    void a_login_file_in_the_data_directory_prevents_a_clone_only_if_the_source_needs_it()
            throws Exception {
        Certificates authority = Certificates.authority(folder.resolve("pki"));
        Certificates.Signed signed = authority.sign("repl", "127.0.0.1");
        String pem = Files.readString(signed.certificate()) + Files.readString(signed.key());
        Path ofServer = write(folder.resolve("server.pem"), pem, "rw-------");
        old.sql("ALTER SYSTEM SET ssl_cert_file = '" + ofServer + "'");
        old.sql("ALTER SYSTEM SET ssl_key_file = '" + ofServer + "'");
        old.sql("ALTER SYSTEM SET ssl_ca_file = '" + authority.ca() + "'");
        old.sql("ALTER SYSTEM SET ssl = on");
        diverge();
        Path root = Files.copy(authority.ca(), old.data().resolve("root.crt"));
        replicateWith(Map.of("sslmode", "verify-ca", "sslrootcert", root.toString()));
        refused(reinitialize(), "needs " + root);

        Path own = write(old.data().resolve("login.pem"), pem, "rw-------");
        replicateWith(Map.of("sslcert", own.toString(), "sslkey", own.toString()));
        Path hba = leader.data().resolve("pg_hba.conf");
        String rules = Files.readString(hba);
        Files.writeString(
                hba,
                "hostssl replication all all cert\nhostnossl replication all all reject\n" + rules);
        leader.sql("SELECT pg_reload_conf()");
        refused(reinitialize(), "needs " + own);

        Files.writeString(hba, rules);
        leader.sql("SELECT pg_reload_conf()");
        old.succeed(reinitialize());
        assertThat(own).hasContent(pem);
    }

    private void replicateWith(Map<String, String> tls) {
        Map<Object, Object> roles =
                new HashMap<>(
                        (Map<?, ?>) Objects.requireNonNull(old.section.get("authentication")));
        Map<Object, Object> role = new HashMap<>(tls);
        role.putAll((Map<?, ?>) Objects.requireNonNull(roles.get("replication")));
        role.keySet()
                .removeIf(key ->
                        key.toString().startsWith("ssl") && !tls.containsKey(key.toString()));
        roles.put("replication", role);
        use(old, "authentication", roles);
    }

    @Test
    void certificates_survive_a_failed_clone_and_an_agent_restart() throws IOException {
        diverge();
        giveEachItsFiles();
        use(old, "create_replica_methods", List.of("false"));
        assertThat(old.run(reinitialize()).succeeded()).isFalse();
        assertThat(old.data()).isEmptyDirectory();

        old.section.remove("create_replica_methods");
        old.restartAgent();
        old.succeed(new PostgresTask.Clone(leader.upstream(), false));
        hasItsFiles();
        follows();
    }

    /// Cancels a rewind, and returns the wrapper that it leaves, which runs `pg_rewind` once it is
    /// continued.
    private OsProcess cancelRewind() throws IOException, InterruptedException {
        Path pid = folder.resolve("pid");
        String script =
                """
                cp "$PGPASSFILE" '%1$s.pgpass'; PGPASSFILE='%1$s.pgpass'
                if ! test -e '%1$s'; then echo $$ >'%1$s.new'; mv '%1$s.new' '%1$s'; kill -STOP $$; fi
                exec '%2$s/pg_rewind' "$@"\
                """
                        .formatted(pid, old.section.get("bin_dir"));
        use(old, "bin_name", Map.of("pg_rewind", Scripts.write(folder, "held", script).toString()));
        Thread task = Thread.ofPlatform().start(() -> old.run(rewind()));
        TestServer.awaitTrue("the rewind", () -> Files.exists(pid));
        OsProcess program =
                Objects.requireNonNull(OsProcess.of(Long.parseLong(Files.readString(pid).strip())));
        task.interrupt();
        task.join();
        assertThat(program.isAlive()).isTrue();
        return program;
    }

    @Test
    void certificates_are_restored_after_a_rewind_that_finished_without_its_agent()
            throws Exception {
        diverge();
        giveEachItsFiles();
        OsProcess program = cancelRewind();
        old.restartAgent();
        TestServer.awaitTrue("its end", () -> !program.signal(Signal.CONT) || !program.isAlive());
        assertThat(old.data().resolve("server.key")).hasContent("two");
        follows();
        hasItsFiles();
    }

    @Test
    void a_certificate_that_was_renewed_in_the_meantime_stays() throws Exception {
        diverge();
        giveEachItsFiles();
        OsProcess program = cancelRewind();
        TestServer.awaitTrue("its end", () -> !program.signal(Signal.CONT) || !program.isAlive());
        Path renewed = write(old.data().resolve("server.crt"), "renewed", "rw-r--r--");
        old.restartAgent();
        follows();
        assertThat(renewed).hasContent("renewed");
        assertThat(old.data().resolve("server.key")).hasContent("one");
    }

    @Test
    void a_renewed_certificate_survives_the_next_rewind() throws Exception {
        diverge();
        giveEachItsFiles();
        OsProcess program = cancelRewind();
        TestServer.awaitTrue("its end", () -> !program.signal(Signal.KILL) || !program.isAlive());
        Path renewed = write(old.data().resolve("server.crt"), "renewed", "rw-r--r--");
        old.succeed(rewind());
        assertThat(renewed).hasContent("renewed");
    }

    @Test
    void a_stalled_rewind_is_killed_only_if_its_source_is_gone_and_replaced() throws Exception {
        diverge();
        TestServer third = server("three");
        third.cloneAndStart(leader);
        OsProcess program = cancelRewind();
        OsProcess postmaster = Objects.requireNonNull(OsProcess.of(leader.postmasterPid()));
        try {
            PostgresTask fromThird = new PostgresTask.Rewind(third.upstream());
            assertThat(old.run(fromThird)).asString().contains("still writing");
            postmaster.signal(Signal.STOP);
            assertThat(old.run(rewind())).asString().contains("still writing");

            third.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
            third.sql("CHECKPOINT");
            // This is what the policy does under a new leader.
            var _ = old.manager.divergenceFrom(third.upstream(), old.soon());
            old.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
            assertThat(program.isAlive()).isFalse();
            old.succeed(fromThird);
        } finally {
            postmaster.signal(Signal.CONT);
            program.signal(Signal.KILL);
        }
    }

    @Test
    void files_that_the_source_cannot_send_are_found_beforehand() throws IOException {
        diverge();
        Path unreadable = write(leader.data().resolve("saved/pg_hba.conf"), "x", "---------");

        assertThat(refused(rewind(), "saved/pg_hba.conf").retry()).isTrue();
        Files.delete(unreadable);

        old.succeed(rewind());
        follows();
    }

    /// A base backup skips the link, although SQL functions follow it.
    @Test
    void files_behind_a_link_on_the_source_do_not_prevent_a_clone() throws IOException {
        diverge();
        write(folder.resolve("volume/private"), "x", "---------");
        write(folder.resolve("volume/" + "x".repeat(100)), "x", "rw-------");
        Files.createSymbolicLink(leader.data().resolve("logs"), folder.resolve("volume"));

        old.succeed(reinitialize());

        follows();
    }

    /// The delay comes before the first response, like the lookup of `log_hostname`.
    private void slowDownLogins() {
        leader.sql("ALTER SYSTEM SET pre_auth_delay = 6");
        leader.sql("SELECT pg_reload_conf()");
    }

    @Test
    void a_divergence_check_continues_a_slow_login_in_the_background() throws Exception {
        diverge();
        slowDownLogins();

        old.await("a comparison that ends early", _ -> compare() instanceof Divergence.Undecided);
        old.await("the result", _ -> compare() instanceof Divergence.Diverged);
    }

    private Divergence compare() {
        try {
            return old.manager.divergenceFrom(leader.upstream(), old.soon());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @Tag("full")
    void a_rewind_waits_for_slow_logins() {
        diverge();
        slowDownLogins();

        old.succeed(rewind());

        assertThat(old.data().resolve("backup_label")).content().contains("pg_rewind");
    }

    @Test
    void a_base_backup_that_would_fail_leaves_the_data_or_gives_way_to_the_next_method()
            throws IOException {
        diverge();
        Path locked = write(old.data().resolve("locked/file"), "x", "rw-------").getParent();
        Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString("r-x------"));
        refused(reinitialize(), "cannot be emptied");
        Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString("rwx------"));

        use(old, "basebackup", Map.of("slot", "absent"));
        refused(reinitialize(), "has no slot absent");

        String script =
                "exec '%s/pg_basebackup' -c fast -X stream -D \"${3#*=}\" -d \"${4#*=}\""
                        .formatted(old.section.get("bin_dir"));
        old.section.put("own", Map.of("command", Scripts.write(folder, "own", script).toString()));
        use(old, "create_replica_methods", List.of("basebackup", "own"));
        old.succeed(reinitialize());
        follows();
    }

    @Test
    void a_tablespace_that_this_host_cannot_get_is_found_beforehand() throws IOException {
        diverge();
        Path space = Files.createDirectory(folder.resolve("space"));
        leader.sql("CREATE TABLESPACE space LOCATION '" + space + "'");
        // Both servers are on one host, so the location is taken.
        assertThat(refused(rewind(), "new tablespace").retry()).isTrue();
        use(old, "remove_data_directory_on_rewind_failure", true);
        assertThat(refused(rewind(), "new tablespace").retry()).isFalse();

        Path closed = Files.createDirectory(folder.resolve("closed"));
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("r-x------"));
        use(old, "basebackup", Map.of("tablespace-mapping", space + "=" + closed.resolve("space")));
        refused(reinitialize(), "cannot write to");
        use(old, "basebackup", Map.of("tablespace-mapping", space + "=" + folder.resolve("own")));
        old.succeed(reinitialize());
        follows();
    }

    @Test
    void a_tablespace_inside_the_data_directory_is_never_destroyed() throws IOException {
        Path inside = Files.createDirectory(old.data().resolve("extra"));
        Path outside = folder.resolve("extra");
        old.sql("CREATE TABLESPACE extra LOCATION '" + inside + "'");
        old.sql("CREATE TABLE public.t TABLESPACE extra AS SELECT 7 AS x");
        use(leader, "basebackup", Map.of("tablespace-mapping", inside + "=" + outside));
        diverge();

        refused(rewind(), "inside the data directory");
        refused(reinitialize(), "inside the data directory");

        // The source does not send this directory any more.
        FileTrees.delete(leader.data().resolve("extra"));
        old.succeed(reinitialize());
        follows();
        assertThat(old.sql("SELECT x FROM public.t")).isEqualTo("7");
    }
}
