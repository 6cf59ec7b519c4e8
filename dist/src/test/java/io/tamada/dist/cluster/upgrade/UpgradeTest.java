package io.tamada.dist.cluster.upgrade;

import static io.tamada.dist.cluster.fixture.UpgradeFixture.awaitVersion;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.digest;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.leftovers;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.programs;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.tableFile;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.UpgradeOptions;
import io.tamada.client.UpgradePlan;
import io.tamada.client.UpgradeStatus;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.AgentLogs;
import io.tamada.dist.cluster.fixture.Backends;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.dist.cluster.fixture.UpgradeFixture;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.PgBouncer;
import io.tamada.harness.PooledClient;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades real clusters with `tamadactl upgrade`.
@Tag("integration")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class UpgradeTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private UpgradeFixture start(int version, String dynamic, UpgradeFixture.Layout layout)
            throws Exception {
        Path old = version == 15 ? Programs.postgres() : programs(version);
        return new UpgradeFixture(
                Backends.on("etcd", clusters, folder)
                        .postgres(old)
                        .parameters("password_encryption: scram-sha-256")
                        .dynamic(dynamic),
                layout);
    }

    /// As on Debian, the configuration is outside the data directory. So is the WAL.
    private static void separate(Member member) throws IOException {
        Path conf = Files.createDirectory(member.folder().resolve("etc"));
        Files.writeString(
                Files.createDirectory(conf.resolve("conf.d")).resolve("own.conf"),
                "work_mem = 7MB\n");
        Files.writeString(
                conf.resolve("postgresql.base.conf"),
                "data_directory = '%s'\ninclude_dir = 'conf.d'\n".formatted(member.data()));
        member.edit(
                """
                bootstrap: {initdb: [data-checksums, {encoding: UTF8}, {locale: C}, {waldir: '%1$s'}]}
                postgresql: {config_dir: '%2$s', basebackup: {waldir: '%1$s'}}
                """
                        .formatted(member.folder().resolve("wal"), conf));
    }

    @Test
    void standbys_keep_their_table_files_and_no_commit_is_lost() throws Exception {
        upgradeAndFinish(start(15, "{}", UpgradeFixture.Layout.PLAIN), 17);
    }

    @Test
    @Tag("full")
    void a_logical_slot_that_is_not_carried_over_is_lost_also_after_a_rollback() throws Exception {
        UpgradeFixture fixture =
                start(
                        15,
                        "{postgresql: {parameters: {wal_level: logical}}, slots: {feed: {database: postgres, plugin: pgoutput}}}",
                        UpgradeFixture.Layout.PLAIN);
        String slots = "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'feed'";
        for (Member member : fixture.cluster.members()) {
            Eventually.await(
                    "the slot exists", Cluster.TIMEOUT, () -> member.query(slots).equals("1"));
        }
        fixture.cluster.awaitHealthy();

        fixture.command("--bin-dir", programs(17).toString());

        Eventually.await(
                "the slot is reported as lost",
                Cluster.TIMEOUT,
                () -> fixture.leader.rest().get("/patroni").body().contains("logical_slot_lost"));
        assertThat(fixture.leader.query(slots)).isEqualTo("0");

        assertThat(fixture.command("--rollback")).contains("logical slots are dropped");
        Member successor = fixture.cluster.awaitPrimary();
        assertThat(successor.query(slots)).isEqualTo("0");
        Eventually.await(
                "the slot is reported as lost again",
                Cluster.TIMEOUT,
                () -> successor.rest().get("/patroni").body().contains("logical_slot_lost"));
        assertThat(successor.query(slots)).isEqualTo("0");
    }

    @Test
    @Tag("full")
    void a_program_upgrades_without_a_way_back() throws Exception {
        UpgradeFixture fixture = start(15, "{}", UpgradeFixture.Layout.PLAIN);
        ClusterClient client =
                clusters.closing(ClusterClient.fromConfig(fixture.leader.configuration()).open());
        UpgradeOptions options = UpgradeOptions.to(programs(17).toString());
        String rows = digest(fixture.leader);

        assertThat(client.checkUpgrade(options.holding("pg2")).members())
                .containsEntry("pg2", UpgradePlan.Method.HOLD);
        assertThat(client.upgrade(options.withoutWayBack())).matches(OperationResult::isSuccess);
        awaitVersion(17, rows, fixture.cluster.members());

        assertThat(client.finishUpgrade()).matches(OperationResult::isSuccess);
        assertThat(client.upgradeStatus().orElseThrow().phase())
                .isEqualTo(UpgradeStatus.Phase.FINISHED);
    }

    @Test
    @Tag("full")
    void a_strictly_synchronous_cluster_with_debians_layout_goes_from_13_to18() throws Exception {
        UpgradeFixture fixture = start(13, "{}", UpgradeTest::separate);
        fixture.cluster.configure(
                Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        fixture.cluster.awaitSynchronousStandby();
        upgradeAndFinish(fixture, 18);
        assertThat(fixture.leader.data().resolve("pg_wal").toRealPath())
                .isEqualTo(fixture.leader.folder().resolve("wal"));
        awaitVersion(18, digest(fixture.cluster.awaitPrimary()), List.of(fixture.leader));
        assertThat(fixture.leader.query("SHOW work_mem")).isEqualTo("7MB");
    }

    @Test
    @Tag("full")
    void a_cluster_goes_from_18_to19_and_then_fails_over_and_rewinds() throws Exception {
        UpgradeFixture fixture =
                start(
                        18,
                        "{postgresql: {parameters: {max_locks_per_transaction: 100}}}",
                        UpgradeFixture.Layout.PLAIN);
        Cluster cluster = fixture.cluster;
        upgradeAndFinish(fixture, 19);
        for (Member member : cluster.members()) {
            if (member.agent().isEmpty()) {
                member.start();
            }
        }

        cluster.awaitHealthy();
        Member former = cluster.awaitPrimary();
        assertThat(former.query("SHOW max_locks_per_transaction")).isEqualTo("200");

        List<Member> others = cluster.membersExcept(former);
        others.forEach(Member::stop);
        former.query("CREATE TABLE diverged AS SELECT 1");
        former.killHost();
        for (Member other : others) {
            other.start();
        }
        cluster.awaitPrimaryAmong(others);
        former.start();
        cluster.awaitHealthy();
        assertThat(former.log()).contains("pg_rewind");
        assertThat(former.query("SELECT to_regclass('diverged') IS NULL")).isEqualTo("t");
    }

    private static void upgradeAndFinish(UpgradeFixture fixture, int version) throws Exception {
        Cluster cluster = fixture.cluster;
        Object linkedFile = tableFile(fixture.linked);
        Object heldFile = tableFile(fixture.held);
        String configuration = Files.readString(fixture.linked.configuration());
        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            writes.awaitMore(10);
            String output = fixture.upgrade(version, "--hold", "pg3");
            System.out.println(
                    output + writes.longestGapSince(writes.commits().getFirst().sentNanos()));
            assertThat(output)
                    .contains(
                            "pg2: keeps its table files",
                            "pg3: stops and keeps the old version",
                            "Upgraded to version " + version)
                    .doesNotContain("did not load");
            // The extension is the same in 18 and 19.
            assertThat(output.contains("ALTER EXTENSION amcheck UPDATE")).isEqualTo(version < 19);
            writes.awaitMore(10);
            assertThat(fixture.leader.query("SELECT count(*) FROM scratch")).isEqualTo("100");
            fixture.leader.query("UPDATE kept SET tags = tags || 'new=>1' WHERE id % 7 = 0");
            fixture.leader.query("VACUUM kept");
            String rows = digest(fixture.leader);
            awaitVersion(version, rows, List.of(fixture.linked));
            assertThat(fixture.held.postmaster()).isEmpty();

            // The configuration still names the old programs.
            fixture.linked.stop();
            fixture.linked.start();
            awaitVersion(version, rows, List.of(fixture.linked));
            assertThat(fixture.linked.configuration()).hasContent(configuration);

            assertThat(fixture.command("--finish")).contains("is finished");
            cluster.awaitHealthy();
            awaitVersion(version, rows, cluster.members());
            assertThat(tableFile(fixture.linked)).isEqualTo(linkedFile);
            assertThat(tableFile(fixture.held)).isEqualTo(heldFile);
            for (Member member : cluster.members()) {
                assertThat(leftovers(member)).isEmpty();
                assertThat(member.data().resolve("tamada.upgrade")).doesNotExist();
            }
            assertThat(cluster.control("", "doctor").out())
                    .contains("set postgresql.bin_dir to " + programs(version));

            List<Member> synchronous = cluster.synchronousStandbys();
            Member next = synchronous.isEmpty() ? fixture.linked : synchronous.getFirst();
            cluster.switchOver(fixture.leader, next);
            writes.awaitMore(10);
            assertThat(writes.lost()).isEmpty();
            assertThat(digest(next)).isEqualTo(rows);
            UpgradeFixture.assertIntact(next, version);
        }
    }

    @Test
    @Tag("full")
    void a_rollback_discards_the_new_commits_and_keeps_the_upgraded_data() throws Exception {
        UpgradeFixture fixture =
                start(15, "{synchronous_mode: true, failsafe_mode: true}", UpgradeTest::separate);
        Cluster cluster = fixture.cluster;
        // The old cluster has a later timeline than the new one.
        cluster.awaitSynchronousStandby();
        Member leader = cluster.synchronousStandbys().getFirst();
        cluster.switchOver(fixture.leader, leader);
        cluster.awaitHealthy();
        String rows = digest(leader);
        fixture.upgrade(17, "--hold", "pg1");
        leader.query("DELETE FROM kept WHERE id > 10");

        Shell.Result declined = cluster.control("n\n", "upgrade", "--rollback");
        assertThat(declined.out()).contains("DISCARDS everything written since");
        assertThat(leader.query("SELECT count(*) FROM kept")).isEqualTo("10");

        assertThat(fixture.command("--rollback")).contains("Rolled back to version 15");
        assertThat(cluster.awaitPrimary()).isEqualTo(fixture.leader);
        cluster.awaitHealthy();
        awaitVersion(15, rows, cluster.members());
        assertThat(leftovers(leader))
                .hasSize(3)
                .allMatch(name -> name.matches("(data|extra|wal)\\.upgraded-.*"));
        Path kept = leader.folder().resolve(leftovers(leader).getFirst());
        Process single =
                new ProcessBuilder(
                                programs(17).resolve("postgres").toString(),
                                "--single",
                                "-D",
                                kept.toString(),
                                "--config-file=/dev/null",
                                "postgres")
                        .redirectErrorStream(true)
                        .start();
        try (Writer in = single.outputWriter()) {
            in.write("SELECT count(*) FROM kept\n");
        }
        assertThat(new String(single.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("count = \"10\"");

        // Nothing stands in the way of another attempt.
        fixture.upgrade(17, "--no-hold");
        awaitVersion(17, rows, cluster.members());
        assertThat(cluster.control("", "upgrade", "--rollback", "--force").err())
                .contains("cannot be rolled back");
    }

    @Test
    @Tag("full")
    void a_failure_before_the_first_write_rolls_back_by_itself() throws Exception {
        UpgradeFixture fixture =
                start(15, "{postgresql: {post_upgrade: /bin/false}}", UpgradeTest::separate);
        String rows = digest(fixture.leader);
        Object file = tableFile(fixture.linked);
        try (AcknowledgedWrites writes = new AcknowledgedWrites(fixture.cluster.members())) {
            Shell.Result result =
                    fixture.cluster.control("y\n", "upgrade", "--bin-dir", programs(17).toString());
            assertThat(result.code()).as(result.toString()).isEqualTo(1);
            assertThat(result.out())
                    .contains(
                            "Rolled back to version 15",
                            "post_upgrade failed",
                            "accepted no writes");
            writes.awaitMore(10);
            assertThat(writes.lost()).isEmpty();
        }
        fixture.cluster.awaitHealthy();
        awaitVersion(15, rows, fixture.cluster.members());
        assertThat(tableFile(fixture.linked)).isEqualTo(file);
        for (Member member : fixture.cluster.members()) {
            assertThat(leftovers(member)).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void a_member_that_returns_with_the_old_data_never_leads() throws Exception {
        UpgradeFixture fixture = start(14, "{}", UpgradeFixture.Layout.PLAIN);
        String rows = digest(fixture.leader);
        fixture.held.stop();
        Eventually.await(
                "its key has expired", Cluster.TIMEOUT, () -> fixture.cluster.view().size() == 2);
        assertThat(fixture.upgrade(16, "--no-hold")).contains("pg3: it is absent");
        fixture.command("--finish");
        fixture.linked.stop();
        fixture.leader.stop();

        fixture.held.start();
        Eventually.await(
                "it waits",
                Cluster.TIMEOUT,
                () -> fixture.held.log().contains("waiting for a leader with the new version"));
        assertThat(fixture.held.postmaster()).isEmpty();

        fixture.leader.start();
        fixture.linked.start();
        fixture.cluster.awaitHealthy();
        awaitVersion(16, rows, fixture.cluster.members());
        Eventually.await(
                "the old data is deleted",
                Cluster.TIMEOUT,
                () -> leftovers(fixture.held).isEmpty());
    }

    @Test
    @Tag("full")
    void the_manuals_commands_only_delay_the_clients_of_pgbouncer() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .dynamic("{synchronous_mode: quorum, synchronous_mode_strict: true}")
                        .build();
        List<PgBouncer> poolers = new ArrayList<>();
        for (Member member : cluster.members()) {
            poolers.add(
                    clusters.closing(
                            new PgBouncer(
                                    Programs.unpacked("pgbouncer", "bin/pgbouncer"),
                                    member,
                                    "pause_timeout: 10")));
        }
        cluster.start();
        cluster.awaitHealthy();
        Member leader = cluster.awaitPrimary();
        for (PgBouncer pooler : poolers) {
            Eventually.await(
                    "the pooler reaches the primary",
                    Cluster.TIMEOUT,
                    () -> {
                        try (Connection connection = pooler.connect()) {
                            return connection.isValid(5);
                        }
                    });
        }
        List<PooledClient> clients =
                poolers.stream().map(pooler -> clusters.closing(new PooledClient(pooler))).toList();
        clients.forEach(PooledClient::awaitCommit);

        Procedure page =
                new Procedure("upgrades.md", "Upgrade PostgreSQL: major version")
                        .where("/usr/lib/postgresql/18/bin", programs(17));
        assertThat(page.runNext("--check", leader)).contains("from version 15 to 17");
        assertThat(page.answering("y\n").runNext("--bin-dir", leader))
                .contains("Upgraded to version 17");
        assertThat(page.runNext("--status", leader)).contains("held on the old version");
        assertThat(page.answering("y\n").runNext("--finish", leader)).contains("is finished");
        page.ends();

        cluster.awaitHealthy();
        clients.forEach(PooledClient::awaitCommit);
        assertThat(clients).allSatisfy(client -> assertThat(client.errors()).isEmpty());
        poolers.forEach(pooler -> awaitGreetsWith(pooler, 17));
        AgentLogs.assertNoAlarm(cluster);
    }

    /// An upgrade keeps the primary's address. After the rollback, a pool that has survived sets
    /// `scram_iterations`, which version 15 rejects.
    @Test
    @Tag("full")
    void a_current_pgbouncer_reports_the_version_after_an_upgrade_and_its_rollback()
            throws Exception {
        Cluster cluster = clusters.in(folder).members(2).build();
        List<PgBouncer> poolers = new ArrayList<>();
        for (Member member : cluster.members()) {
            poolers.add(
                    clusters.closing(
                            new PgBouncer(
                                    Programs.unpacked("pgbouncer-current", "bin/pgbouncer"),
                                    member,
                                    "pause_timeout: 10")));
        }
        cluster.start();
        cluster.awaitHealthy();
        poolers.forEach(pooler -> awaitGreetsWith(pooler, 15));

        assertThat(UpgradeFixture.command(cluster, "--bin-dir", programs(17).toString()))
                .contains("Upgraded to version 17");
        poolers.forEach(pooler -> awaitGreetsWith(pooler, 17));
        for (PgBouncer pooler : poolers) {
            assertThat(pooler.log()).containsOnlyOnce("RECONNECT command").doesNotContain("KILL");
        }

        assertThat(UpgradeFixture.command(cluster, "--rollback"))
                .contains("Rolled back to version 15");
        poolers.forEach(pooler -> awaitGreetsWith(pooler, 15));
    }

    /// The driver takes the version from the greeting.
    private static void awaitGreetsWith(PgBouncer pooler, int version) {
        Eventually.await(
                "the pooler reports version " + version,
                Cluster.TIMEOUT,
                () -> {
                    try (Connection connection = pooler.connect()) {
                        return connection.getMetaData().getDatabaseMajorVersion() == version;
                    }
                });
    }

    @Test
    @Tag("full")
    void a_slot_on_another_plugin_passes_the_check() throws Exception {
        UpgradeFixture fixture =
                start(
                        17,
                        "{ignore_slots: [{name: feed}], postgresql: {parameters: {wal_level: logical, output_plugin_libraries: 'pgoutput, \"$libdir/test_decoding\"'}}}",
                        UpgradeFixture.Layout.PLAIN);
        fixture.leader.query(
                "SELECT pg_create_logical_replication_slot('feed', '$libdir/test_decoding')");

        assertThat(
                        fixture.cluster
                                .control(
                                        "",
                                        "upgrade",
                                        "--bin-dir",
                                        programs(18).toString(),
                                        "--check")
                                .out())
                .contains("feed has no consumer")
                .doesNotContain("output_plugin_libraries");
    }

    private static void assertForceDoesNotOverrideTheSchemasTrial(UpgradeFixture fixture)
            throws Exception {
        String started = fixture.leader.startTime();

        Shell.Result result =
                fixture.cluster.control(
                        "", "upgrade", "--bin-dir", programs(17).toString(), "--force");

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.out()).contains("--ignore-schema-errors");
        assertThat(fixture.leader.startTime()).isEqualTo(started);
    }

    @Test
    @Tag("full")
    void the_check_reports_every_obstacle_and_changes_nothing() throws Exception {
        UpgradeFixture fixture =
                start(
                        15,
                        "{postgresql: {parameters: {wal_level: logical, archive_mode: 'on', archive_command: /bin/true}}}",
                        UpgradeFixture.Layout.PLAIN);
        fixture.leader.query("CREATE VIEW stale AS SELECT checkpoints_timed FROM pg_stat_bgwriter");
        assertForceDoesNotOverrideTheSchemasTrial(fixture);
        fixture.leader.query("CREATE EXTENSION adminpack; CREATE TABLE odd (p regproc)");
        fixture.cluster.configure(
                Map.of(
                        "slots",
                        Map.of(
                                "feed",
                                Map.of(
                                        "type",
                                        "logical",
                                        "database",
                                        "postgres",
                                        "plugin",
                                        "pgoutput"))));
        Eventually.await(
                "the slot exists",
                Cluster.TIMEOUT,
                () ->
                        fixture.leader
                                .query(
                                        "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'feed'")
                                .equals("1"));
        Files.writeString(
                fixture.linked.data().resolve("postgresql.base.conf"),
                "vacuum_defer_cleanup_age = 0\n",
                StandardOpenOption.APPEND);
        Files.createDirectory(UpgradeFixture.tablespace(fixture.held).resolve("PG_17_1"));
        fixture.linked.edit("postgresql: {authentication: {rewind: {password: wrong}}}");
        fixture.cluster.ctl("reload", "demo", "pg2", "--force");
        fixture.cluster.awaitHealthy();

        Shell.Result result =
                fixture.cluster.control(
                        "", "upgrade", "--bin-dir", programs(17).toString(), "--check");
        System.out.println(result.out());
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.out())
                .contains(
                        "pg1: extension adminpack is not installed",
                        "pg3: extension adminpack",
                        "public.odd.p",
                        "the schema did not load into version 17: column",
                        "checkpoints_timed",
                        "logical slot feed is not carried over",
                        "archive its WAL",
                        "pg2: version 17 does not start",
                        "vacuum_defer_cleanup_age",
                        "PG_17_1 already exists",
                        "pg2: it will be cloned");
        assertThat(fixture.cluster.control("", "upgrade", "--bin-dir", "/nowhere", "--force").out())
                .contains("pg1: /nowhere lacks", "pg3: /nowhere lacks", "nothing was changed");
        assertThat(fixture.command("--status")).contains("no major upgrade");
        for (Member member : fixture.cluster.members()) {
            assertThat(leftovers(member)).isEmpty();
        }
    }
}
