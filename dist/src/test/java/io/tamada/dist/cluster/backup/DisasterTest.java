package io.tamada.dist.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.YamlText;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Follows `docs/recovery.md` to repair failures from which a cluster cannot recover by itself.
@Tag("integration")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("full")
class DisasterTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// Three members on the embedded DCS, with the dynamic configuration of the sample.
    private Cluster sample() throws Exception {
        return started(sampleSettings().build());
    }

    private ClusterBuilder sampleSettings() throws IOException {
        ConfigDocument sample =
                YamlText.parse(
                        Files.readString(Path.of("src/main/dist/examples/three-members.yml")));
        return clusters.in(folder)
                .dynamic(YamlText.format(sample.section("bootstrap").section("dcs")));
    }

    private static Cluster started(Cluster cluster) throws Exception {
        cluster.start();
        cluster.awaitHealthy();
        cluster.awaitSynchronousStandby();
        cluster.awaitPrimary().query("CREATE TABLE kept AS SELECT 1 AS n");
        return cluster;
    }

    @Test
    void a_member_with_remains_of_its_data_is_reinitialized() throws Exception {
        Cluster cluster = sample();
        Member member = cluster.standbys().getFirst();
        member.stop();
        Files.delete(member.data().resolve("global/pg_control"));

        Procedure way =
                new Procedure("recovery.md", "One member lost its data")
                        .where("node3", member.name());
        way.runNext("start", member);
        Eventually.await("the alarm", PATIENCE, () -> cluster.ctl("list").contains("reinit"));
        way.runNext("reinit", member);
        way.ends();

        Verdicts.awaitRecovery(cluster);
        assertThat(count(member)).isEqualTo("1");
    }

    @Test
    void the_former_primary_is_promoted_by_hand_without_the_dcs() throws Exception {
        Cluster cluster = sample();
        Member former = cluster.awaitPrimary();
        List<Member> others = cluster.standbys();
        others.forEach(Member::killHost);
        Eventually.await(
                "it is read-only",
                PATIENCE,
                () -> former.query("SELECT pg_is_in_recovery()").equals("t"));

        Procedure way =
                new Procedure("recovery.md", "The DCS is down and writes must resume")
                        .where("/usr/lib/postgresql/17/bin", Programs.postgres());
        for (String step : List.of("stop", "start", "promote", "ALTER SYSTEM")) {
            way.runNext(step, former);
        }
        way.ends();
        former.query("INSERT INTO kept VALUES (2)");

        former.start();
        for (Member other : others) {
            other.start();
        }
        Verdicts.awaitRecovery(cluster);
        assertThat(count(cluster.awaitPrimary())).isEqualTo("2");
    }

    @Test
    void the_cluster_recovers_from_the_permanent_loss_of_two_of_three_hosts() throws Exception {
        Cluster cluster = sample();
        Member left = cluster.standbys().getFirst();
        changeConfiguration(cluster);
        Eventually.await("the row is there", () -> count(left).equals("1"));
        List<Member> lost = new ArrayList<>(cluster.members());
        lost.remove(left);
        for (Member member : lost) {
            member.killHost();
            Files.move(member.folder(), folder.resolve("lost-" + member.name()));
            Files.createDirectory(member.folder());
            Files.copy(
                    folder.resolve("lost-" + member.name()).resolve("tamada.yml"),
                    member.configuration());
        }

        Verdicts.await(left, State.UNAVAILABLE, "dcs_unreachable");

        Procedure way = new Procedure("recovery.md", "The Raft majority is permanently lost");
        way.run("systemctl stop tamada", left);
        way.run("rm -r /var/lib/tamada/store", left);
        way.ends();
        Object votes = left.settings().at("raft", "partner_addrs");
        left.edit("raft: {partner_addrs: []}");
        left.start();
        // The other standby may have confirmed commits that this one lacks.
        Eventually.await("it refuses", PATIENCE, () -> left.log().contains("rule=dcs_outdated"));
        Programs.tamada()
                .control(
                        left, "", "failover", Cluster.SCOPE, "--candidate", left.name(), "--force");
        Eventually.await(
                "it leads", PATIENCE, () -> cluster.primary().filter(m -> m == left).isPresent());
        awaitConfiguration(cluster);

        left.edit("raft: {partner_addrs: %s}".formatted(votes));
        addOneAtATime(cluster, lost);
        assertThat(count(lost.getFirst())).isEqualTo("1");
    }

    private static void addOneAtATime(Cluster cluster, List<Member> members) throws Exception {
        for (Member member : members) {
            member.start();
            Eventually.await(
                    member.name() + " has a vote again",
                    PATIENCE,
                    () -> cluster.storeServers() == 2 + members.indexOf(member));
        }
        Verdicts.awaitRecovery(cluster);
    }

    @Test
    void the_cluster_recovers_after_the_embedded_dcs_loses_its_data() throws Exception {
        Cluster cluster = sample();
        changeConfiguration(cluster);
        Member[] all = primaryFirst(cluster);
        cluster.members().forEach(Member::killHost);

        Procedure way = new Procedure("recovery.md", "The DCS lost its data");
        way.runNext("stop", all);
        way.runNext("rm", all);
        way.runNext("start", all);
        way.ends();

        isWholeAsBefore(cluster);
    }

    @Test
    void no_commit_is_lost_when_a_restored_dcs_names_a_former_leader() throws Exception {
        Cluster cluster = sample();
        changeConfiguration(cluster);
        Member stale = cluster.awaitPrimary();
        cluster.members().forEach(Member::killHost);
        for (Member member : cluster.members()) {
            new Shell(member.folder(), Map.of()).run("cp", "-a", "store", "backup");
        }
        cluster.start();
        Verdicts.awaitRecovery(cluster);
        cluster.switchOver(
                cluster.awaitPrimary(),
                cluster.standbys().stream()
                        .filter(m -> !m.equals(stale))
                        .findFirst()
                        .orElseThrow());
        Verdicts.awaitRecovery(cluster);
        cluster.configure(Map.of("maximum_lag_on_failover", 54321));
        cluster.awaitPrimary().query("INSERT INTO kept VALUES (2)");

        cluster.members().forEach(Member::killHost);
        for (Member member : cluster.members()) {
            new Shell(member.folder(), Map.of()).run("sh", "-c", "rm -r store && mv backup store");
        }
        cluster.start();

        Verdicts.awaitRecovery(cluster);
        assertThat(count(cluster.awaitPrimary())).isEqualTo("2");
        assertThat(cluster.ctl("show-config")).contains("54321");
    }

    @Test
    void the_sample_is_restored_from_a_backup() throws Exception {
        Cluster cluster = started(archiving(sampleSettings()));
        createArchive(cluster);
        changeConfiguration(cluster);
        Member first = cluster.awaitPrimary();
        Member[] leaderLast = List.of(primaryFirst(cluster)).reversed().toArray(Member[]::new);
        String time = backUpAndDeleteTheRows(first);

        Procedure restore = restore(first);
        restore.runNext("stop", leaderLast);
        restore.passOver("tamadactl remove demo");
        restore.runNext("rm", leaderLast);
        restoreFromStepOne(restore, cluster, first, time);
    }

    private static Member[] primaryFirst(Cluster cluster) {
        return Stream.concat(Stream.of(cluster.awaitPrimary()), cluster.standbys().stream())
                .toArray(Member[]::new);
    }

    /// Three disasters in a row, so it needs more time than the others.
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void the_cluster_recovers_from_the_loss_of_the_dcs_data_and_then_of_all_data()
            throws Exception {
        EtcdServer store = clusters.etcd(folder);
        Cluster cluster = archiving(clusters.in(folder).members(2).dcs(Dcs.etcd(store.port())));
        cluster.start();
        cluster.awaitHealthy();
        createArchive(cluster);
        cluster.awaitPrimary().query("CREATE TABLE kept AS SELECT 1 AS n");
        changeConfiguration(cluster);
        theStoreIsEmpty(cluster, store);
        theStoreIsEmptyAndAllMachinesWereDown(cluster, store);
        allDataIsLost(cluster);
    }

    /// Gives each member a configuration of pgBackRest for its machine.
    private Cluster archiving(ClusterBuilder builder) throws IOException {
        Path program = Programs.unpacked("pgbackrest", "usr/bin/pgbackrest");
        Cluster cluster =
                builder.environment(
                                "PATH",
                                program.getParent() + File.pathSeparator + System.getenv("PATH"))
                        .parameters(
                                "archive_mode: on",
                                "archive_command: 'pgbackrest --stanza=demo archive-push %p'")
                        .build();
        for (Member member : cluster.members()) {
            Path settings = folder.resolve(member.name() + ".conf");
            member.environment().put("PGBACKREST_CONFIG", settings.toString());
            Files.writeString(
                    settings,
                    """
                    [global]
                    repo1-path=%1$s/repository
                    lock-path=%2$s/locks
                    spool-path=%2$s/spool
                    log-level-file=off
                    start-fast=y
                    [demo]
                    pg1-path=%2$s/data
                    pg1-port=%3$d
                    pg1-socket-path=%2$s
                    pg1-user=postgres
                    """
                            .formatted(folder, member.folder(), member.postgresPort()));
        }
        return cluster;
    }

    /// Until the stanza exists, archiving fails and raises alarms.
    private void createArchive(Cluster cluster) throws Exception {
        Member primary = cluster.awaitPrimary();
        pgbackrest(primary, "stanza-create");
        pgbackrest(primary, "check");
    }

    private void pgbackrest(Member member, String command) throws Exception {
        Map<String, String> environment =
                Map.of(
                        "PGBACKREST_CONFIG",
                        folder.resolve(member.name() + ".conf").toString(),
                        "PGPASSWORD",
                        Account.SUPERUSER.password());
        Path program = Programs.unpacked("pgbackrest", "usr/bin/pgbackrest");
        new Shell(folder, environment).run(program, "--stanza=demo", command);
    }

    private void theStoreIsEmpty(Cluster cluster, EtcdServer store) throws Exception {
        store.kill();
        loseDataOfStore();
        Verdicts.await(cluster.members().getFirst(), State.UNAVAILABLE, "dcs_unreachable");
        store.start().serving();
        isWholeAsBefore(cluster);
    }

    /// The former primary comes first, and the store later than it can wait for.
    private void theStoreIsEmptyAndAllMachinesWereDown(Cluster cluster, EtcdServer store)
            throws Exception {
        Member primary = cluster.awaitPrimary();
        Member other = cluster.standbys().getFirst();
        store.kill();
        loseDataOfStore();
        cluster.members().forEach(Member::killHost);
        primary.start();
        Eventually.await("it can be read", PATIENCE, () -> count(primary).equals("1"));
        store.start().serving();
        Eventually.await("it leads", PATIENCE, () -> primary.isPrimary());
        other.start();
        isWholeAsBefore(cluster);
    }

    private void loseDataOfStore() throws Exception {
        new Shell(folder, Map.of()).run("rm", "-r", folder.resolve("etcd/data"));
    }

    private static void isWholeAsBefore(Cluster cluster) throws Exception {
        Verdicts.awaitRecovery(cluster);
        awaitConfiguration(cluster);
        assertThat(count(cluster.awaitPrimary())).isEqualTo("1");
    }

    /// Returns when every member has saved the change.
    private static void changeConfiguration(Cluster cluster) throws IOException {
        cluster.configure(Map.of("maximum_lag_on_failover", 12345));
        for (Member member : cluster.members()) {
            Path saved = member.data().resolve("patroni.dynamic.json");
            Eventually.await(
                    member.name() + " has saved it",
                    PATIENCE,
                    () -> Files.readString(saved).contains("12345"));
        }
    }

    private static void awaitConfiguration(Cluster cluster) {
        Eventually.await(
                "the dynamic configuration is back",
                PATIENCE,
                () -> cluster.awaitPrimary().rest().read("/config").contains("12345"));
    }

    /// Returns the time just before the deletion.
    private String backUpAndDeleteTheRows(Member first) throws Exception {
        pgbackrest(first, "backup");
        first.query("INSERT INTO kept VALUES (2)");
        // pgBackRest knows to the second when a backup has ended.
        String time = first.query("SELECT clock_timestamp() FROM pg_sleep(1)");
        first.query("DELETE FROM kept");
        String last = first.query("SELECT pg_walfile_name(pg_switch_wal())");
        Eventually.await(
                "the archive has it all",
                PATIENCE,
                () ->
                        first.query("SELECT last_archived_wal FROM pg_stat_archiver")
                                        .compareTo(last)
                                >= 0);
        return time;
    }

    private Procedure restore(Member leader) throws IOException {
        return new Procedure("recovery.md", "Restore the whole cluster")
                .where(
                        "-- pgbackrest",
                        "-- env PGBACKREST_CONFIG=%s %s"
                                .formatted(
                                        folder.resolve(leader.name() + ".conf"),
                                        Programs.unpacked("pgbackrest", "usr/bin/pgbackrest")));
    }

    /// The rest of the procedure, once the agents are stopped and the DCS is empty.
    private void restoreFromStepOne(Procedure restore, Cluster cluster, Member first, String time)
            throws Exception {
        restore.runNext("mv", cluster.members().toArray(Member[]::new));
        String dynamic = restore.runNext("cat", first);
        first.edit("bootstrap: null");
        first.edit(
                restore.where("2026-01-31 12:00:00+00", time)
                        .where("DYNAMIC_CONFIGURATION", dynamic.strip())
                        .settings(first));
        restore.passOver("systemctl start tamada");
        first.start();
        if (first.settings().at("raft") == null) {
            Eventually.await(
                    "it is listed", PATIENCE, () -> cluster.ctl("list").contains(first.name()));
        }
        for (Member other : cluster.membersExcept(first)) {
            other.start();
        }
        Verdicts.awaitRecovery(cluster);
        assertThat(count(first)).as("the rows of that time").isEqualTo("2");
        first.edit("bootstrap: {method: null, restore: null}");
        restore.runNext("reload", first);
        restore.runNext("backup", first);
        restore.ends();

        awaitConfiguration(cluster);
        String timeline = first.query("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)");
        try (Stream<Path> archive = Files.walk(folder.resolve("repository/archive"))) {
            assertThat(archive).anyMatch(file -> file.endsWith(timeline + ".history"));
        }
    }

    private void allDataIsLost(Cluster cluster) throws Exception {
        Member first = cluster.awaitPrimary();
        Member other = cluster.standbys().getFirst();
        String time = backUpAndDeleteTheRows(first);

        Procedure restore = restore(first);
        restore.run("systemctl stop tamada", other, first);
        restore.answering("demo\nYes I am aware\n").run("tamadactl remove demo", first);
        restore.passOver("rm -r /var/lib/tamada/store");
        restoreFromStepOne(restore, cluster, first, time);
    }

    private static String count(Member member) throws Exception {
        return member.query("SELECT count(*) FROM kept");
    }
}
