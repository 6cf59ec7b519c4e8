package io.tamada.dist.cluster.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Makes the same calls on a cluster of real Patroni and on one of Tamada under Patroni's names.
/// Standard output, exit codes and responses must be equal, or the migration page must say why not.
/// [Caller#call] has the notation.
@Tag("integration")
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class PatroniInterfaceTest {

    /// How long a read may differ, because the members publish their state at their own pace.
    private static final Duration SETTLING = Duration.ofSeconds(15);

    private static final String COMMANDS_THAT_READ =
            """
            list
            list -f tsv
            list -f json
            list demo -e -t -f yaml
            topology
            history
            show-config
            dsn
            """;

    private static final String ROUTES_THAT_READ =
            """
            / /primary /master /read-write /leader /standby-leader /standby_leader /replica /replica?lag=1GB \
            /replica?tag_rack=a /read-only /sync /synchronous /async /asynchronous /quorum /read-only-sync \
            /read-only-quorum /health /liveness /readiness /patroni /cluster /history /config /metrics\
            """;

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private final ExecutorService sides = clusters.closing(Executors.newFixedThreadPool(2));
    private final List<Caller> callers = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private String state = "";

    private interface Step {
        void run(Caller caller) throws Exception;
    }

    @Test
    void every_call_has_the_same_result_as_with_patroni() throws Exception {
        start();
        healthy();
        leaderChanges();
        withAPendingRestart();
        withAnAlarm();
        paused();
        asAStandbyCluster();
        withAMemberUnreachable();
        leaderless();

        assertThat(differences).isEmpty();
    }

    private void start() throws Exception {
        EtcdServer etcd = clusters.etcd(folder);
        HttpClient http =
                clusters.closing(
                        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
        Path compat = Programs.agent().resolveSibling("../compat").normalize();
        for (Software software : List.of(Programs.patroni(), Software.patroni(compat))) {
            String name = "side" + callers.size();
            Cluster cluster =
                    clusters.in(folder.resolve(name), software)
                            .members(2)
                            .dcs(Dcs.etcd(etcd.port()))
                            // The key of a killed agent must outlast the calls.
                            .timings(new Timings(600, 1, 10))
                            .settings("{namespace: /%s}".formatted(name))
                            // `query` connects to the published address.
                            .superuserOverTcp()
                            .environment("TZ", "UTC")
                            .environment("EDITOR", "true")
                            .build();
            callers.add(new Caller(cluster, software, http));
        }
        reach(
                "healthy",
                c -> {
                    c.two().edit("{tags: {rack: a, clonefrom: true}}");
                    c.one().start();
                    c.cluster().awaitPrimary();
                    c.two().start();
                    c.cluster().awaitHealthy();
                    // Only for the tool: Patroni would pass it on to pg_basebackup.
                    c.one().environment().put("PGPASSWORD", Account.SUPERUSER.password());
                });
    }

    private void healthy() throws Exception {
        reads();
        same(
                """
                list -f yml -f pretty -e
                list demo nobody -w 0
                list nobody -f json
                list -f xml
                frobnicate
                version
                version demo
                version demo pg2
                dsn -r replica
                dsn -m pg9
                dsn -r replica -m pg1
                query -U postgres -c _select_1_a,_null_b,_'x'_c,_true_d
                query -U postgres -r replica --format json -c _select_1_a,_null_b,_array[1]_c
                query -U postgres -m pg2 --format yaml -c _select_1_a,_'on'_b
                query -U postgres --format pretty -c _select_1_a,_'x'_b
                query -U postgres --delimiter ; -c _select_1/0
                query -U postgres --format json -c _select_1/0
                query -U postgres --format yaml -c _select_1/0
                query -U postgres --format pretty -c _select_1/0
                query -U postgres -r standby-leader -c _select_1
                query
                reload demo < y
                reload demo pg2 pg9 --force --force
                reload demo pg9 --force
                reload nobody --force
                restart demo < now|n
                restart demo --pending < |y|
                restart demo --pending --force
                restart demo pg2 --pg-version 9.5.2 --force
                restart demo pg2 --pg-version 9 --force
                restart demo pg2 --timeout never --force
                restart demo pg2 --scheduled 2001-01-01T12:00+00:00 --force
                restart demo pg2 --scheduled soon --force
                flush demo restart < y
                flush demo switchover
                reinit demo pg1 --force
                reinit demo --force
                reinit demo < pg2|maybe|n
                resume
                promote-cluster
                demote-cluster
                demote-cluster --port 1 < n
                remove demo < other
                remove demo -f json < demo|yes
                remove demo < demo|Yes I am aware|pg2
                edit-config
                edit-config -s ttl=600 -q
                edit-config -s nonsense
                edit-config -s retry_timeout=9 -p work_mem=5MB < n
                edit-config -s synchronous_node_count=0 -p log_checkpoints=on -p a.b=c < y
                edit-config --apply - < primary_stop_timeout: -1
                edit-config --apply - --force < primary_stop_timeout: -1
                edit-config -s primary_stop_timeout=null -p a.b=null -q --force
                PATCH pg1/config {"synchronous_node_count": null, "master_stop_timeout": -1}
                PATCH pg2/config {"master_stop_timeout": null}
                PATCH @pg1/config {"ttl": 30}
                POST pg1/reload
                POST pg1/sigterm
                POST pg1/restart {"role": "replica"}
                POST pg1/restart {"role": "other"}
                POST pg1/restart {"restart_pending": true}
                POST pg1/restart {"postgres_version": "9"}
                POST pg1/restart {"schedule": "2050-01-01T12:00"}
                POST pg1/restart {"colour": 1}
                DELETE pg1/restart
                DELETE pg1/switchover
                POST pg1/reinitialize
                POST pg1/switchover {"candidate": "pg2"}
                POST pg1/switchover {"leader": "pg2"}
                POST pg1/switchover {"leader": "pg1", "candidate": "pg1"}
                POST pg1/switchover {"leader": "pg1", "candidate": "pg9"}
                POST pg1/switchover {"leader": "pg1", "scheduled_at": "soon"}
                POST pg1/failover {"leader": "pg1"}
                POST pg1/failover {"candidate": "pg2", "scheduled_at": "2050-01-01T12:00Z"}
                POST pg1/citus {"type": "after_promote", "group": 1, "leader": "pg1"}
                POST pg1/mpp {"type": "after_promote", "group": 1, "leader": "pg1"}
                """);
        sameBut(
                "an HTML page",
                seen -> seen.substring(0, 3),
                """
                PATCH pg1/config {}
                PUT pg1/config not JSON
                POST pg1/switchover
                GET pg1/failsafe
                POST pg1/failsafe {"name": "pg2", "conn_url": "postgres://a", "api_url": "http://a"}
                """);
        differs("An unknown REST path", "GET pg1/nothing");
        differs("A statement without rows", "query -U postgres -c _reset_all");
        differs("A missing cluster name", "reload --force");
        differs(
                "A value that is no number",
                "PATCH pg1/config {\"primary_race_backoff\": \"soon\"}");
        same("PATCH pg1/config {\"primary_race_backoff\": null}");
        differs("`restart_pending: false`", "POST pg2/restart {\"restart_pending\": false}");
        settle();
        same("reinit demo pg2 --force --wait");
        settle();
    }

    private void leaderChanges() throws Exception {
        state = "with leader changes";
        same(
                """
                switchover --leader pg2
                switchover --candidate pg1 --force
                switchover < pg1|pg2|now|n
                switchover < ||2050-01-01T12:00+02:00|y
                list
                GET pg2/cluster
                flush demo switchover
                failover --force
                failover < pg2|n
                """);
        // The table at the end shows the members in the middle of their changes.
        UnaryOperator<String> withoutLastTable =
                seen -> seen.replaceFirst("(?s)(\"\n)\\+ .*\n", "$1");
        sameBut("The table after", withoutLastTable, "switchover --force");
        settle();
        sameBut("The table after", withoutLastTable, "failover < pg1|y");
        settle();
        sameSoon("history\nhistory -f tsv\nhistory -f json\nhistory -f yaml\nGET pg1/history");
    }

    private void withAPendingRestart() throws Exception {
        same("edit-config -p max_connections=60 -p max_wal_senders=12 --force");
        reach("with a pending restart", c -> awaitOnAll(c, "max_wal_senders"));
        same("restart demo pg2 < 2050-01-01T12:00+00:00|y|99.1");
        same("restart demo pg2 --pending --scheduled 2050-01-01T13:00+00:00 < y|");
        reads();
        same("flush demo pg2 restart --force");
        for (Member member : tamada().cluster().members().reversed()) {
            same("restart demo %s --pending --force".formatted(member));
            assertThat(tamada().call("list -f json"))
                    .as("what list shows right after the restart")
                    .doesNotContainPattern(
                            "\"%s\"[^}]*(Pending|restarting|stop)".formatted(member));
            settle();
        }
    }

    private void withAnAlarm() throws Exception {
        same("edit-config -p work_mem=plenty -q --force");
        Eventually.await(
                "an alarm", () -> tamada().one().rest().get("/patroni").body().contains("plenty"));
        state = "with an alarm";
        reads();
        same("reload demo --force\nedit-config -p work_mem=null -q --force");
    }

    private void paused() throws Exception {
        same("pause --wait");
        reach("paused", c -> awaitOnAll(c, "\"pause\""));
        reads();
        same(
                """
                pause
                switchover --force
                switchover --candidate pg2 --scheduled 2050-01-01T12:00Z --force
                restart demo --scheduled 2050-01-01T12:00Z --force
                POST pg1/restart {"schedule": "2050-01-01T12:00Z"}
                remove demo < no
                resume --wait
                """);
    }

    private void asAStandbyCluster() throws Exception {
        // With a second candidate, either could win Patroni's race after the demotion.
        reach(
                "as a standby cluster",
                c -> {
                    c.two().edit("{tags: {nofailover: true}}");
                    c.two().rest().post("/reload", Map.of());
                    Eventually.await(
                            "the tag",
                            () -> c.one().rest().get("/cluster").body().contains("nofailover"));
                });
        UnaryOperator<String> withoutProgress =
                seen ->
                        seen.replaceAll("DAY TIME:SECONDS cluster is unlocked.*\n", "")
                                .replaceFirst("(?s)(moted\n)\\+ .*\n", "$1");
        sameBut("Progress lines", withoutProgress, "demote-cluster --restore-command false < y");
        sameSoon("list\nGET pg1/standby-leader");
        sameBut("Progress lines", withoutProgress, "promote-cluster --force");
        settle();
    }

    private void withAMemberUnreachable() throws Exception {
        reach("with a member unreachable", c -> c.two().killAgent());
        sameSoon(COMMANDS_THAT_READ);
        same(
                """
                reload demo --force
                restart demo pg2 --force
                reinit demo pg2 --force
                switchover --force
                POST pg1/switchover {"leader": "pg1"}
                pause
                resume
                """);
        sameBut(
                "The reason after",
                seen -> seen.replaceFirst("(failed to get version: ).*", "$1"),
                "version demo");
        reach("healthy again", c -> c.two().start());
        settle();
    }

    private void leaderless() throws Exception {
        reach("leaderless", c -> c.one().stop());
        sameSoon(COMMANDS_THAT_READ);
        routes("pg2");
        same(
                """
                switchover --force
                failover --candidate pg2 --force
                reinit demo pg2 --force
                restart demo -r primary --force
                promote-cluster --force
                query -c _select_1
                POST pg2/failover {"candidate": "pg2"}
                """);
        reach("stopped", c -> c.two().stop());
        sameSoon("list");
        same(
                "remove demo < demo|Yes I am aware\nlist\nshow-config\nhistory\nedit-config -s ttl=30");
    }

    // ---- states

    private Caller tamada() {
        return callers.getLast();
    }

    private void reach(String name, Step step) throws Exception {
        state = name;
        List<Future<Boolean>> running = new ArrayList<>();
        for (Caller caller : callers) {
            running.add(
                    sides.submit(() -> {
                        step.run(caller);
                        return true;
                    }));
        }
        for (Future<Boolean> one : running) {
            assertThat(one.get()).isTrue();
        }
    }

    private void settle() throws Exception {
        reach(state, c -> c.cluster().awaitHealthy());
        sameSoon("GET pg1/cluster\nlist -f json");
    }

    private static void awaitOnAll(Caller caller, String text) {
        for (Member member : caller.cluster().members()) {
            Eventually.await(text, () -> member.rest().get("/patroni").body().contains(text));
        }
    }

    // ---- comparisons

    private void reads() throws Exception {
        sameSoon(COMMANDS_THAT_READ);
        routes("pg1");
        routes("pg2");
    }

    private void routes(String member) throws Exception {
        for (String path : ROUTES_THAT_READ.split(" ", -1)) {
            sameSoon("GET " + member + path);
        }
        for (String path : List.of("/", "/replica", "/health")) {
            sameSoon("HEAD " + member + path + "\nOPTIONS " + member + path);
        }
    }

    /// For calls that change nothing, and can be repeated.
    private void sameSoon(String calls) throws Exception {
        for (String call : calls.lines().toList()) {
            try {
                Eventually.await(call, SETTLING, () -> areEqual(both(call)));
            } catch (AssertionError e) {
                same(call);
            }
        }
    }

    private void same(String calls) throws Exception {
        compare(calls, UnaryOperator.identity());
    }

    /// @param subject of the difference on the migration page
    /// @param without removes that difference
    private void sameBut(String subject, UnaryOperator<String> without, String calls)
            throws Exception {
        requireExplanation(subject);
        compare(calls, without);
    }

    private void differs(String subject, String call) throws Exception {
        requireExplanation(subject);
        if (areEqual(both(call))) {
            differences.add("no longer a difference: " + subject);
        }
    }

    private void requireExplanation(String subject) throws IOException {
        String pages =
                Files.readString(Path.of("../docs/migration.md"))
                        + Files.readString(Path.of("../docs/reference/patroni.md"));
        if (!pages.contains(subject)) {
            differences.add("not in the manual: " + subject);
        }
    }

    private void compare(String calls, UnaryOperator<String> filter) throws Exception {
        for (String call : calls.lines().toList()) {
            List<String> seen = both(call).stream().map(filter).toList();
            if (!areEqual(seen)) {
                differences.add(
                        "%s: %s\n-- Patroni\n%s\n-- Tamada\n%s\n"
                                .formatted(state, call, seen.getFirst(), seen.getLast()));
                System.out.println("DIFF " + differences.getLast());
            }
        }
    }

    private static boolean areEqual(List<String> seen) {
        return seen.getFirst().equals(seen.getLast());
    }

    private List<String> both(String call) throws Exception {
        Future<String> patroni = sides.submit(() -> callers.getFirst().call(call));
        String tamada = tamada().call(call);
        return List.of(patroni.get(), tamada);
    }
}
