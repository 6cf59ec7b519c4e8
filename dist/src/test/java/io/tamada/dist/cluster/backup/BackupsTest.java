package io.tamada.dist.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Page;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.AgentLogs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Follows `docs/backups.md` with the real programs, and restores after changes of the leader.
@Tag("integration")
@Tag("full")
class BackupsTest {

    private static final String PAGE = "backups.md";
    private static final String TOOLS = "reference/backups.md";
    private static final String ARCHIVE = "Archive with pgBackRest";
    private static final String STREAM = "Stream to Barman";
    private static final String INSERT = "INSERT INTO orders VALUES (1)";

    @TempDir private Path folder;

    @RegisterExtension private final Clusters clusters = new Clusters();

    private Procedure section(String heading) throws IOException {
        return section(PAGE, heading);
    }

    private Procedure section(String page, String heading) throws IOException {
        return new Procedure(page, heading)
                .where("/var/lib/postgresql/drill", folder.resolve("drill"));
    }

    private Procedure pgBackRest(String heading, Member host) throws IOException {
        return pgBackRest(PAGE, heading, host);
    }

    private Procedure pgBackRest(String page, String heading, Member host) throws IOException {
        return section(page, heading)
                .where(
                        "pgbackrest --stanza",
                        "%s --config=%s/pgbackrest.conf --stanza"
                                .formatted(
                                        Programs.unpacked("pgbackrest", "usr/bin/pgbackrest"),
                                        host.folder()))
                .where("localhost:8008", host.restAddress());
    }

    private void install(Member host) throws IOException {
        Files.writeString(
                host.folder().resolve("pgbackrest.conf"),
                section(ARCHIVE)
                        .where("/mnt/backups", folder.resolve("repo"))
                        .where("/var/run/postgresql", host.folder())
                        .where("5432", host.postgresPort())
                        .where(
                                "[global]",
                                "[global]\nlog-level-file=off\ncompress-type=lz4\nrepo1-bundle=y\nlock-path=%1$s/lock\nspool-path=%1$s/spool"
                                        .formatted(host.folder()))
                        .ini(host));
        host.edit(pgBackRest(ARCHIVE, host).settings(host));
    }

    private String rowsInTheCopy(Member host) throws Exception {
        Procedure open = section("Open the copy");
        open.runNext("start", host);
        try {
            open.runNext("pg_isready", host);
            return open.runNext("psql", host).strip();
        } finally {
            section("Open the copy").runLast("stop", host);
        }
    }

    private static String switchWal(Member primary) throws SQLException {
        return primary.query("SELECT pg_walfile_name(pg_switch_wal())");
    }

    private static void awaitRows(Member member, String count) {
        Eventually.await(
                count + " rows on " + member,
                () -> member.query("SELECT count(*) FROM orders").equals(count));
    }

    @Test
    void pgbackrest_restores_after_a_failover_during_an_outage_of_the_repository()
            throws Exception {
        Cluster cluster = clusters.pair(folder).build();
        for (Member member : cluster.members()) {
            install(member);
        }
        cluster.start();
        cluster.awaitHealthy();
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        Procedure setUp = pgBackRest(ARCHIVE, old);
        setUp.runNext("stanza-create", old);
        setUp.runNext("check", old);
        setUp.ends();
        old.query("CREATE TABLE orders (id int)");
        for (Member member : cluster.members()) {
            pgBackRest("Scheduled backups", member).runNext("backup", member);
        }

        AgentLogs.assertNoAlarm(cluster);

        Path away = Files.move(folder.resolve("repo"), folder.resolve("away"));
        for (int i = 0; i < 3; i++) {
            old.query(INSERT);
            switchWal(old);
        }
        old.query(INSERT);
        awaitRows(next, "4");
        old.killHost();
        cluster.awaitPrimaryAmong(List.of(next));
        old.start();
        Verdicts.await(next, State.DEGRADED, "wal_not_archived");
        String target = next.query("SELECT now()::text");
        next.query(INSERT);
        Files.move(away, folder.resolve("repo"));
        String last = switchWal(next);
        Eventually.await(
                "the last segment",
                () -> Files.exists(next.data().resolve("pg_wal/archive_status/" + last + ".done")));
        Verdicts.awaitRecovery(cluster);

        pgBackRest("Restore drill", next).runNext("restore", next);
        assertThat(rowsInTheCopy(next)).isEqualTo("5");

        old.stop();
        next.stop();
        Cluster earlier =
                clusters.in(Files.createDirectory(folder.resolve("earlier"))).members(1).build();
        Member first = earlier.members().getFirst();
        install(first);
        first.edit(
                pgBackRest("recovery.md", "Restore the whole cluster", first)
                        .where("2026-01-31 12:00:00+00", target)
                        .where("DYNAMIC_CONFIGURATION", "{}")
                        .settings(first));
        earlier.start();
        awaitRows(earlier.awaitPrimary(), "4");
    }

    private Procedure barman(String heading) throws IOException {
        return section(TOOLS, heading)
                .where(
                        "barman ",
                        "%s -c %s/barman.conf "
                                .formatted(Programs.unpacked("barman", "bin/barman"), folder));
    }

    /// Runs Barman's periodic job until it has archived the primary's WAL.
    private void awaitBarman(Member primary) throws SQLException {
        String last = switchWal(primary);
        Path file = folder.resolve("barman/demo/wals/" + last.substring(0, 16) + "/" + last);
        Eventually.await(
                "Barman has " + last,
                () -> {
                    barman(STREAM).runNext("cron", primary);
                    return Files.exists(file);
                });
    }

    @Test
    void barman_restores_after_a_refused_switchover_and_a_failover() throws Exception {
        Path allowed = folder.resolve("allowed");
        Cluster cluster =
                clusters.pair(folder)
                        .dynamic(new Page(TOOLS).settings(STREAM))
                        .settings(
                                "postgresql: {pg_hba: [local all all md5, host all all all md5, host replication all all md5], pre_promote: 'sh -c \"! mkdir %s\"'}"
                                        .formatted(allowed))
                        .start();
        Member old = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        Files.writeString(
                folder.resolve("barman.conf"),
                "[barman]\nbarman_user = %s\nbarman_home = %s\nlog_file = %s/barman.log\nimmediate_checkpoint = on\n"
                                .formatted(
                                        System.getProperty("user.name"),
                                        Files.createDirectory(folder.resolve("barman")),
                                        folder)
                        + section(TOOLS, STREAM)
                                .where("10.0.0.1,10.0.0.2,10.0.0.3", "127.0.0.1,127.0.0.1")
                                .where("5432", old.postgresPort() + "," + next.postgresPort())
                                .where("user=barman", "user=postgres")
                                .ini(old));
        Procedure setUp = barman(STREAM);
        setUp.runNext("cron", old);
        Eventually.await(
                "Barman streams",
                () ->
                        old.query(
                                        "SELECT active FROM pg_replication_slots WHERE slot_name = 'barman'")
                                .equals("t"));
        old.query("CREATE TABLE orders (id int)");
        setUp.runNext("switch-wal", old);
        setUp.runNext("backup", old);
        setUp.ends();

        // The hook fails the first time.
        Shell.Result refused =
                cluster.control(
                        "",
                        "switchover",
                        Cluster.SCOPE,
                        "--leader",
                        old.name(),
                        "--candidate",
                        next.name(),
                        "--force");
        assertThat(refused.out()).doesNotContain("Successfully");
        assertThat(allowed).exists();
        cluster.awaitPrimaryAmong(List.of(old));
        old.query(INSERT);
        assertThat(switchWal(old)).as("no timeline number is skipped").startsWith("00000002");
        old.query(INSERT);
        awaitBarman(old);
        Verdicts.awaitRecovery(cluster);
        awaitRows(next, "2");
        old.killHost();
        cluster.awaitPrimaryAmong(List.of(next));
        next.query(INSERT);
        awaitBarman(next);

        barman("Restore from Barman").runNext("recover", next);
        assertThat(rowsInTheCopy(next)).isEqualTo("3");
    }
}
