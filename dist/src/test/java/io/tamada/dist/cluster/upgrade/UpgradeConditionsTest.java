package io.tamada.dist.cluster.upgrade;

import static io.tamada.dist.cluster.fixture.UpgradeFixture.command;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.programs;
import static io.tamada.dist.cluster.fixture.UpgradeFixture.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.MountNamespace;
import io.tamada.harness.Cluster;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// What a major upgrade checks on the real servers and volumes, before and after.
@Tag("integration")
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class UpgradeConditionsTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void the_archiver_catches_up_while_clients_are_served() throws Exception {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        Path block = folder.resolve("block");
        Path calls = folder.resolve("calls");
        Path archiver =
                script(
                        folder.resolve("archiver"),
                        "while [ -e %s ]; do sleep 0.1; done; touch %s/$1"
                                .formatted(block, archive));
        Path hook =
                script(
                        folder.resolve("hook"),
                        "echo $1 $2 $UPGRADE_SYSTEM_ID $UPGRADE_ID >>" + calls);
        Cluster cluster =
                clusters.in(folder)
                        .members(1)
                        .parameters("archive_mode: 'on'", "archive_command: '" + archiver + " %f'")
                        .dynamic("postgresql: {post_upgrade: '%s'}".formatted(hook))
                        .start();
        Member leader = cluster.awaitPrimary();
        leader.query(
                "CREATE TABLE \"Whole t\" (i int) PARTITION BY LIST (i); CREATE TABLE part PARTITION OF \"Whole t\" DEFAULT");
        Files.createFile(block);
        List<String> segments = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            leader.query("INSERT INTO part VALUES (1)");
            segments.add(leader.query("SELECT pg_walfile_name(pg_switch_wal())"));
        }
        FutureTask<String> upgrade =
                new FutureTask<>(
                        () -> command(cluster, "--bin-dir", programs(17).toString(), "--no-hold"));
        Thread.startVirtualThread(upgrade);
        Eventually.await(
                "it waits for the archiver",
                Cluster.TIMEOUT.multipliedBy(2),
                () -> leader.log().contains("Waiting for the archiver"));
        leader.query("INSERT INTO part VALUES (2)");
        segments.add(leader.query("SELECT pg_walfile_name(pg_current_wal_lsn())"));
        Files.delete(block);

        assertThat(upgrade.get()).contains("WAL files behind", "Upgraded to version 17");
        assertThat(segments).allSatisfy(segment -> assertThat(archive.resolve(segment)).exists());
        assertThat(leader.folder().resolve("data.upgrade/old/pg_wal")).isEmptyDirectory();
        assertThat(leader.query("SELECT count(*) FROM pg_stats WHERE tablename = 'Whole t'"))
                .isEqualTo("1");
        assertThat(calls)
                .content()
                .matches(
                        "upgrade 17 "
                                + leader.query("SELECT system_identifier FROM pg_control_system()")
                                + " \\w+\n");
    }

    @Test
    void the_check_reads_the_mounts_and_the_servers_own_settings() throws Exception {
        MountNamespace mounts = clusters.closing(new MountNamespace());
        Cluster cluster =
                clusters.in(folder)
                        .hosts(List.of(Host.LOOPBACK, mounts.host(), Host.LOOPBACK))
                        .parameters("max_wal_size: 2000TB")
                        .build();
        Member mounted = cluster.member("pg2");
        mounted.edit("tags: {nofailover: true}");
        cluster.start();
        cluster.awaitHealthy();
        Member leader = cluster.awaitPrimary();
        Member held =
                cluster.standbys().stream()
                        .filter(member -> !member.equals(mounted))
                        .findFirst()
                        .orElseThrow();
        Path wal = mounted.data().resolve("pg_wal");
        mounts.run("mount --bind %1$s %1$s".formatted(wal));
        leader.query("ALTER SYSTEM SET synchronous_standby_names = '" + held + "'");
        leader.query("SELECT pg_reload_conf()");
        Path spool =
                Path.of(
                        held.data() + ".unarchived",
                        leader.query("SELECT system_identifier FROM pg_control_system()"));
        String segment = "000000010000000000000001";
        Files.createFile(
                Files.createDirectories(spool.resolve("archive_status"))
                        .resolve(segment + ".ready"));
        Files.createFile(spool.resolve(segment));
        Shell.Result result =
                cluster.control("", "upgrade", "--bin-dir", programs(17).toString(), "--check");
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.out())
                .contains(
                        wal + " is a mount point",
                        "commits would wait",
                        "1 WAL files from before a change of roles",
                        "including max_wal_size",
                        "no failover until --finish");
    }
}
