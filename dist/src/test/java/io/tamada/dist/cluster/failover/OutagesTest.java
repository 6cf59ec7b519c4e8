package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Sql;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import io.tamada.testkit.internal.TcpProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The agent causes no outage and ends those that it can. Where a person is needed, `why` and
/// `doctor` name the cause and the next step.
@Tag("integration")
@Tag("full")
class OutagesTest {

    private static final String QUICK = "{primary_start_timeout: 10}";
    private static final Duration LONGER_THAN_THE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private static void awaitExplanation(Cluster cluster, String cause, String nextStep)
            throws Exception {
        awaitWhy(cluster, cause, nextStep);
        assertDoctorReports(cluster, cause);
    }

    private static void awaitWhy(Cluster cluster, String cause, String nextStep) {
        Eventually.await(
                "'why' begins with: " + cause,
                LIMIT,
                () -> {
                    String head =
                            cluster.control("", "why")
                                    .out()
                                    .lines()
                                    .limit(3)
                                    .collect(Collectors.joining("\n"));
                    return head.contains(cause) && head.contains(nextStep);
                });
    }

    private static Shell.Result assertDoctorReports(Cluster cluster, String cause)
            throws Exception {
        Shell.Result doctor = cluster.control("", "doctor");
        assertThat(doctor.out().replaceAll("\\s+", " ")).contains(cause);
        assertThat(doctor.code()).isNotZero();
        return doctor;
    }

    private static ProcessHandle process(Member member, String type) throws SQLException {
        String pid =
                member.query(
                        "SELECT pid FROM pg_stat_activity WHERE backend_type = '" + type + "'");
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    private static void staysPrimary(Member primary) {
        ProcessHandle postmaster = primary.postmaster().orElseThrow();
        Eventually.holdsFor("the postmaster stays", LONGER_THAN_THE_TIMEOUT, postmaster::isAlive);
        Eventually.await("it leads", primary::isPrimary);
    }

    private static void awaitNoAlarm(Member member) {
        Eventually.await(
                "the alarm ends",
                () ->
                        member.rest()
                                .get("/metrics")
                                .body()
                                .matches("(?s).*\\ntamada_alarm\\{[^}]*} 0\\n.*"));
    }

    @Test
    void a_changed_password_stops_nothing_and_a_reload_repairs_it() throws Exception {
        Cluster cluster = clusters.pair(folder).dynamic(QUICK).start();
        Member primary = cluster.awaitPrimary();
        try (Connection admin = primary.connect("postgres")) {
            Sql.query(admin, "ALTER ROLE postgres PASSWORD 'changed'");
            Sql.query(
                    admin,
                    "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name LIKE 'Tamada%'");
        }

        awaitExplanation(cluster, "cannot log in", "reload the agent");
        staysPrimary(primary);
        Verdicts.await(primary, State.DEGRADED, "login_refused");

        for (Member member : cluster.members()) {
            member.edit("{postgresql: {authentication: {superuser: {password: changed}}}}");
            member.rest().post("/reload", Map.of());
        }
        awaitNoAlarm(primary);
        assertThat(primary.rest().status("/health")).isEqualTo(200);
        Verdicts.awaitRecovery(cluster);
    }

    @Test
    void a_full_primary_releases_a_lost_synchronous_standby() throws Exception {
        Cluster cluster =
                clusters.pair(folder).dynamic(QUICK).dynamic("{synchronous_mode: true}").start();
        cluster.awaitSynchronousStandby();
        Member primary = cluster.awaitPrimary();
        List<Connection> clients = new ArrayList<>();
        Eventually.await(
                "every connection is taken",
                () -> {
                    try {
                        clients.add(clusters.closing(primary.connect("postgres")));
                        return false;
                    } catch (SQLException e) {
                        return "53300".equals(e.getSQLState());
                    }
                });

        cluster.membersExcept(primary).getFirst().killHost();

        Sql.query(clients.getFirst(), "CREATE TABLE public.t (x int)");
        Eventually.await(
                "the alarm",
                () -> {
                    try {
                        // The agent's own check may have held the last one for a moment.
                        clusters.closing(primary.connect("postgres"));
                        return false;
                    } catch (SQLException e) {
                        return primary.rest().get("/patroni").body().contains("connection slots");
                    }
                });
        awaitExplanation(cluster, "all connection slots", "increase max_connections");
        Verdicts.await(primary, State.DEGRADED, "no_free_connection", "no_failover_candidate");
    }

    @Test
    void a_hung_postmaster_is_replaced() throws Exception {
        Cluster cluster = clusters.pair(folder).dynamic("{primary_start_timeout: 30}").start();
        Member primary = cluster.awaitPrimary();

        Freezer.freeze(primary.postmaster().orElseThrow());

        awaitExplanation(cluster, "accepts no new connections", "wait up to primary_start_timeout");
        cluster.awaitPrimaryAmong(cluster.membersExcept(primary));
        Verdicts.awaitRecovery(cluster);
    }

    @Test
    void a_primary_that_pgbench_saturates_stays_the_leader() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .members(2)
                        .timings(new Timings(30, 2, 10))
                        .dynamic(QUICK)
                        .start();
        Member primary = cluster.awaitPrimary();
        Path script =
                Files.writeString(
                        folder.resolve("load.sql"),
                        "SELECT count(*) FROM generate_series(1, 200000);");
        ProcessBuilder pgbench =
                new ProcessBuilder(
                        Programs.postgres().resolve("pgbench").toString(),
                        "-n",
                        "-C",
                        "-c",
                        "40",
                        "-j",
                        "8",
                        "-T",
                        "120",
                        "-f",
                        script.toString(),
                        "-h",
                        primary.folder().toString(),
                        "-p",
                        Integer.toString(primary.postgresPort()),
                        "-U",
                        Account.SUPERUSER.user(),
                        "postgres");
        pgbench.environment().put("PGPASSWORD", Account.SUPERUSER.password());
        Process load =
                pgbench.redirectErrorStream(true)
                        .redirectOutput(folder.resolve("pgbench.log").toFile())
                        .start();
        try {
            staysPrimary(primary);
            assertThat(load.isAlive()).as(Files.readString(folder.resolve("pgbench.log"))).isTrue();
        } finally {
            load.destroy();
        }
    }

    @Test
    void a_smart_shutdown_is_completed_and_the_primary_restarted() throws Exception {
        Cluster cluster = clusters.in(folder).members(1).start();
        Member primary = cluster.awaitPrimary();
        String started = primary.startTime();
        Connection idle = primary.connect("postgres");
        clusters.closing(() -> idle.abort(Runnable::run));

        primary.postmaster().orElseThrow().destroy();

        Eventually.await("the restart", () -> !primary.startTime().equals(started));
    }

    @Test
    void a_logical_consumer_that_confirms_nothing_does_not_block_the_switchover() throws Exception {
        Cluster cluster =
                clusters.pair(folder)
                        .parameters("wal_level: logical", "wal_sender_timeout: 0")
                        .dynamic("{ignore_slots: [{name: feed}]}")
                        .start();
        Member primary = cluster.awaitPrimary();
        primary.query("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')");
        ProcessBuilder reader =
                new ProcessBuilder(
                        Programs.postgres().resolve("pg_recvlogical").toString(),
                        "--start",
                        "-n",
                        "-S",
                        "feed",
                        "-f",
                        "/dev/null",
                        "-h",
                        primary.folder().toString(),
                        "-p",
                        Integer.toString(primary.postgresPort()),
                        "-U",
                        Account.SUPERUSER.user(),
                        "-d",
                        "postgres");
        reader.environment().put("PGPASSWORD", Account.SUPERUSER.password());
        Process consumer = reader.start();
        clusters.closing(consumer::destroyForcibly);
        Eventually.await(
                "the consumer",
                () ->
                        primary.query(
                                        "SELECT active FROM pg_replication_slots WHERE slot_name = 'feed'")
                                .equals("t"));
        Freezer.freeze(consumer.toHandle());
        primary.query("CREATE TABLE public.t AS SELECT 1 AS x");
        Member next = cluster.membersExcept(primary).getFirst();

        Cluster.askForSwitchover(primary, next);

        cluster.awaitPrimaryAmong(List.of(next));
        assertThat(next.query("SELECT x FROM public.t")).isEqualTo("1");
        Eventually.await(
                "the note",
                LIMIT,
                () ->
                        primary.log()
                                .contains(
                                        "Note: the consumers of logical slots [feed] blocked the last shutdown"));
    }

    @Test
    void a_stalled_checkpoint_after_the_promotion_is_reported_and_runs_once() throws Exception {
        Cluster cluster = clusters.pair(folder).start();
        Member primary = cluster.awaitPrimary();
        Member next = cluster.membersExcept(primary).getFirst();
        Freezer.freeze(process(next, "checkpointer"));

        Cluster.askForSwitchover(primary, next);

        awaitExplanation(
                cluster,
                "the checkpoint after the promotion is making no progress",
                "check the checkpointer");
        assertThat(next.query("SELECT count(*) FROM pg_stat_activity WHERE query = 'CHECKPOINT'"))
                .isEqualTo("1");
    }

    @Test
    void a_stalled_promotion_gives_way_in_synchronous_mode() throws Exception {
        Cluster cluster = clusters.pair(folder).dynamic("{synchronous_mode: true}").start();
        cluster.awaitSynchronousStandby();
        Member primary = cluster.awaitPrimary();
        Member next = cluster.membersExcept(primary).getFirst();
        primary.query("CREATE TABLE public.t AS SELECT 1 AS x");
        Freezer.freeze(process(next, "startup"));

        Cluster.askForSwitchover(primary, next);

        // The alarm ends when the promotion gives way, so neither tool waits for the other.
        String cause = "'promote' makes no progress";
        Eventually.await(
                "the alarm",
                LIMIT,
                () -> next.rest().get("/verdict").body().contains("no_progress"));
        FutureTask<Shell.Result> doctor =
                new FutureTask<>(() -> assertDoctorReports(cluster, cause));
        Thread.startVirtualThread(doctor);
        awaitWhy(cluster, cause, "check the logs");
        doctor.get();
        cluster.awaitPrimaryAmong(List.of(primary));
        cluster.awaitHealthy();
        assertThat(primary.query("SELECT x FROM public.t")).isEqualTo("1");
    }

    @Test
    void a_standby_that_can_not_log_in_to_replicate_says_so() throws Exception {
        Cluster cluster = clusters.pair(folder).start();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        primary.query("ALTER ROLE " + Account.REPLICATION.user() + " NOLOGIN");
        primary.query("SELECT pg_terminate_backend(pid) FROM pg_stat_replication");

        awaitExplanation(
                cluster, "receives no WAL from " + primary.name(), "is not permitted to log in");

        Verdicts.await(primary, State.DEGRADED, "standby_without_wal", "no_failover_candidate");
        assertThat(cluster.ctl("list")).contains("receives no WAL");
        assertThat(standby.rest().get("/metrics").body())
                .containsPattern("tamada_standby_without_wal\\{[^}]*} 1");
        primary.query("CREATE TABLE unseen ()");
        Eventually.await("no reads", () -> standby.rest().status("/replica") == 503);
        primary.query("ALTER ROLE " + Account.REPLICATION.user() + " LOGIN");
        awaitNoAlarm(standby);
        Eventually.await("reads", () -> standby.rest().status("/replica") == 200);
        Verdicts.awaitRecovery(cluster);
    }

    @Test
    void a_standby_leader_is_rewound_when_its_source_fails_over_behind_one_address()
            throws Exception {
        Cluster main =
                clusters.in(folder.resolve("main"))
                        .members(2)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .start();
        Member primary = main.awaitPrimary();
        Member next = main.standbys().getFirst();
        TcpProxy address = clusters.closing(new TcpProxy(primary.postgresPort()));
        Cluster far =
                clusters.in(folder.resolve("far"))
                        .names("far")
                        .members(1)
                        .dynamic(
                                "{standby_cluster: {host: 127.0.0.1, port: %d}}"
                                        .formatted(address.port()))
                        .build();
        Member leader = far.members().getFirst();
        leader.start();
        Eventually.await(
                "the standby cluster",
                LIMIT,
                () ->
                        leader.rest().status("/standby-leader") == 200
                                && leader.query("SELECT status FROM pg_stat_wal_receiver")
                                        .equals("streaming"));
        Freezer.freeze(
                ProcessHandle.of(
                                Long.parseLong(
                                        primary.query(
                                                "SELECT pid FROM pg_stat_replication WHERE application_name = '"
                                                        + next.name()
                                                        + "'")))
                        .orElseThrow());
        primary.query("CREATE TABLE public.lost AS SELECT 1 AS x");
        Eventually.await(
                "the rows far away", () -> leader.query("SELECT x FROM public.lost").equals("1"));

        primary.killHost();
        main.awaitPrimaryAmong(List.of(next));
        address.forwardTo(next.postgresPort());
        next.query("CREATE TABLE public.kept AS SELECT 7 AS x");

        Eventually.await(
                "it follows again",
                LIMIT,
                () -> leader.query("SELECT x FROM public.kept").equals("7"));
    }

    @Test
    void without_the_dcs_slots_advance_and_a_reload_is_applied() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        Cluster cluster =
                clusters.in(folder)
                        .members(2)
                        .dcs(Dcs.etcd(etcd.port()))
                        .timings(new Timings(10, 1, 3))
                        .dynamic("{failsafe_mode: true, slots: {backup: {type: physical}}}")
                        .start();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        String position = "SELECT restart_lsn FROM pg_replication_slots WHERE slot_name = 'backup'";
        Eventually.await(
                "the failsafe list",
                () ->
                        primary.rest().get("/failsafe").body().contains(standby.name())
                                && !standby.query(position).isEmpty());

        etcd.freeze(true);
        Eventually.await(
                "the consent",
                () -> primary.rest().get("/patroni").body().contains("failsafe_mode_is_active"));
        primary.query("CREATE TABLE public.t AS SELECT 1 AS x");
        String advanced =
                primary.query(
                        "SELECT end_lsn FROM pg_replication_slot_advance('backup', pg_current_wal_lsn())");
        for (Member member : cluster.members()) {
            member.edit("{postgresql: {parameters: {work_mem: 7MB}}}");
            member.rest().post("/reload", Map.of());
            Eventually.await("the reload", () -> member.query("SHOW work_mem").equals("7MB"));
        }

        Eventually.await("the slot on the standby", () -> standby.query(position).equals(advanced));
        Eventually.await(
                "the alarm",
                () ->
                        primary.rest()
                                .get("/patroni")
                                .body()
                                .contains("restore the connection to the DCS"));
        etcd.freeze(false);
    }
}
