package io.tamada.dist.cluster.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Dcs;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs the same steps on a Patroni cluster and on a Tamada cluster. After each step, both must
/// reach the same DCS keys, REST responses and callbacks.
@Tag("integration")
@Tag("full")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class SameAsPatroniTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private final List<Site> sites = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // The test starts it.
    private EtcdServer etcd;

    /// @param far a second cluster of one member, for the steps with a standby cluster
    private record Site(
            String namespace,
            Software software,
            Cluster cluster,
            Member one,
            Member two,
            Member far) {}

    private interface Step {
        void run(Site site) throws Exception;
    }

    private Site site(String name, Software software) throws IOException {
        Cluster cluster = cluster(name).members(2).build();
        Member far = cluster(name + "-far").names("far").members(1).build().members().getFirst();
        Site site =
                new Site(
                        "/" + name,
                        software,
                        cluster,
                        cluster.members().getFirst(),
                        cluster.members().getLast(),
                        far);
        for (Member member : List.of(site.one(), site.two(), far)) {
            String command =
                    "\"sh -c 'echo $0 $@ >>%s'\""
                            .formatted(member.folder().resolve(ClusterSnapshot.CALLBACKS));
            for (String event :
                    List.of("on_start", "on_stop", "on_restart", "on_reload", "on_role_change")) {
                member.edit("{postgresql: {callbacks: {%s: %s}}}".formatted(event, command));
            }
        }
        return site;
    }

    private ClusterBuilder cluster(String name) {
        return clusters.in(folder.resolve(name))
                .dcs(Dcs.etcd(etcd.port()))
                .timings(new Timings(20, 1, 5))
                .settings("{namespace: /%s}".formatted(name));
    }

    private List<String> snapshot(Site site, boolean withDcs) throws Exception {
        List<String> lines =
                new ArrayList<>(
                        ClusterSnapshot.ofMembers(List.of(site.one(), site.two(), site.far())));
        if (withDcs) {
            lines.addAll(
                    ClusterSnapshot.ofDcs(
                            etcd,
                            site.namespace() + "/" + Cluster.SCOPE,
                            site.one().agent().isPresent() ? site.one() : site.two()));
        }
        return lines;
    }

    private void step(String name, Step step) throws Exception {
        for (Site site : sites) {
            step.run(site);
        }
        compare(name, true);
    }

    /// Notes what stays different and goes on, so that one run shows every difference.
    private void compare(String step, boolean withDcs) throws Exception {
        try {
            Eventually.await("no difference", () -> difference(withDcs).isEmpty());
        } catch (AssertionError e) {
            differences.add(step + ": " + difference(withDcs));
            System.out.println("DIFF " + differences.getLast());
        }
        for (Site site : sites) {
            for (Member member : List.of(site.one(), site.two(), site.far())) {
                Files.deleteIfExists(member.folder().resolve(ClusterSnapshot.CALLBACKS));
            }
        }
    }

    private List<String> difference(boolean withDcs) throws Exception {
        List<String> patroni = snapshot(sites.getFirst(), withDcs);
        List<String> tamada = snapshot(sites.getLast(), withDcs);
        return Stream.concat(
                        patroni.stream()
                                .filter(line -> !tamada.contains(line))
                                .map(line -> "Patroni: " + line),
                        tamada.stream()
                                .filter(line -> !patroni.contains(line))
                                .map(line -> "Tamada: " + line))
                .toList();
    }

    private static void awaitCheck(Member member, String path, int status) {
        Eventually.await(
                member + " answers " + path + " with " + status,
                Cluster.TIMEOUT,
                () -> member.rest().status(path) == status);
    }

    private static void awaitStreaming(Member member) {
        Eventually.await(
                member + " streams",
                Cluster.TIMEOUT,
                () -> member.query("SELECT status FROM pg_stat_wal_receiver").equals("streaming"));
    }

    private static void awaitStatus(Member member, String field, String value) {
        Eventually.await(
                member + " has " + field + " " + value,
                Cluster.TIMEOUT,
                () ->
                        JsonTree.of(member.rest().get("/patroni").body())
                                .at(field)
                                .text()
                                .equals(value));
    }

    /// Null deletes the setting.
    private static void configure(Member member, String key, @Nullable Object value)
            throws IOException {
        member.rest().configure(Collections.singletonMap(key, value));
    }

    private static void setNoFailover(Member member, boolean value) throws IOException {
        member.edit("{tags: {nofailover: %s}}".formatted(value));
        member.rest().post("/reload", Map.of());
        Eventually.await(
                "the tag",
                () -> member.rest().get("/cluster").body().contains("nofailover") == value);
    }

    private static Map<String, Object> source(Member member) {
        return Map.of("host", "127.0.0.1", "port", member.postgresPort());
    }

    @Test
    void the_same_events_give_the_same_state_as_with_patroni() throws Exception {
        bootstrap();
        reloadAndRestart();
        pauseAndCrash();
        changeTheLeader();
        slotsAndFailsafe();

        assertThat(differences).isEmpty();
    }

    @Test
    void a_standby_cluster_has_the_same_state_as_with_patroni() throws Exception {
        bootstrap();
        standbyCluster();

        assertThat(differences).isEmpty();
    }

    private void bootstrap() throws Exception {
        etcd = clusters.etcd(folder);
        sites.add(site("patroni", Programs.patroni()));
        sites.add(site("tamada", Programs.tamada()));

        step(
                "bootstrap",
                s -> {
                    s.one().start(s.software());
                    awaitCheck(s.one(), "/primary", 200);
                    s.two().start(s.software());
                    s.cluster().awaitHealthy();
                });
    }

    private void reloadAndRestart() throws Exception {
        step(
                "reload",
                s -> {
                    s.two().edit("{tags: {site: east}, postgresql: {parameters: {work_mem: 7MB}}}");
                    s.two().rest().post("/reload", Map.of());
                    if (!s.software().isPatroni()) {
                        assertThat(s.two().rest().json("/patroni").at("tags", "site").text())
                                .isEqualTo("east");
                    }
                    Eventually.await(
                            "the reload",
                            () ->
                                    s.two().query("SHOW work_mem").equals("7MB")
                                            && ClusterSnapshot.callbacks(s.two())
                                                    .contains("on_reload replica demo"));
                });
        step(
                "a parameter that needs a restart",
                s -> {
                    configure(
                            s.one(),
                            "postgresql",
                            Map.of("parameters", Map.of("max_connections", 60)));
                    s.cluster()
                            .members()
                            .forEach(member -> awaitStatus(member, "pending_restart", "true"));
                });
        step(
                "restart",
                s -> {
                    for (Member member : List.of(s.two(), s.one())) {
                        assertThat(member.rest().post("/restart", Map.of()).statusCode())
                                .isEqualTo(200);
                    }
                    awaitStreaming(s.two());
                });
        step(
                "synchronous mode",
                s -> {
                    configure(s.one(), "synchronous_mode", true);
                    awaitCheck(s.two(), "/sync", 200);
                });
        step(
                "asynchronous mode",
                s -> {
                    configure(s.one(), "synchronous_mode", null);
                    awaitCheck(s.two(), "/async", 200);
                });
    }

    private void pauseAndCrash() throws Exception {
        step(
                "pause",
                s -> {
                    configure(s.one(), "pause", true);
                    s.cluster().members().forEach(member -> awaitStatus(member, "pause", "true"));
                });
        step(
                "a crash in pause",
                s -> {
                    s.two().killPostmaster();
                    awaitStatus(s.two(), "state", "stopped");
                });
        step(
                "resume",
                s -> {
                    configure(s.one(), "pause", null);
                    awaitStreaming(s.two());
                });
        step(
                "a crash of the primary",
                s -> {
                    String started = s.one().startTime();
                    s.one().killPostmaster();
                    Eventually.await("the restart", () -> !s.one().startTime().equals(started));
                    awaitStreaming(s.two());
                });
    }

    private void changeTheLeader() throws Exception {
        step(
                "switchover",
                s -> {
                    s.cluster().switchOver(s.one(), s.two());
                    s.cluster().awaitHealthy();
                });
        step(
                "failover",
                s -> {
                    s.two().killHost();
                    awaitCheck(s.one(), "/primary", 200);
                });
        step(
                "the lost member returns",
                s -> {
                    s.two().start();
                    s.cluster().awaitHealthy();
                });
    }

    private void slotsAndFailsafe() throws Exception {
        step(
                "permanent slots",
                s -> {
                    configure(
                            s.one(),
                            "slots",
                            Map.of(
                                    "backup",
                                    Map.of("type", "physical"),
                                    s.two().name(),
                                    Map.of("type", "physical")));
                    configure(s.one(), "member_slots_ttl", 2);
                    Eventually.await(
                            "the slot",
                            () ->
                                    s.two()
                                            .query(
                                                    "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'backup'")
                                            .equals("1"));
                });
        step(
                "failsafe mode",
                s -> {
                    configure(s.one(), "failsafe_mode", true);
                    Eventually.await(
                            "the list",
                            () -> s.two().rest().get("/failsafe").body().contains(s.two().name()));
                });
        etcd.freeze(true);
        sites.forEach(s -> awaitStatus(s.one(), "failsafe_mode_is_active", "true"));
        compare("the loss of the DCS", false);
        etcd.freeze(false);
        step(
                "the return of the DCS",
                s -> {
                    awaitStatus(s.one(), "failsafe_mode_is_active", "null");
                    s.cluster().awaitHealthy();
                });
        // A separate step: a member whose key expired in the outage must first rejoin /failsafe,
        // which is no longer updated once the mode is off.
        step("failsafe mode off", s -> configure(s.one(), "failsafe_mode", null));
    }

    private void standbyCluster() throws Exception {
        step(
                "the bootstrap of a standby cluster",
                s -> {
                    s.far()
                            .edit(
                                    ConfigDocument.of(
                                            Map.of(
                                                    "bootstrap",
                                                    Map.of(
                                                            "dcs",
                                                            Map.of(
                                                                    "standby_cluster",
                                                                    source(s.one()))))));
                    s.far().start(s.software());
                    awaitCheck(s.far(), "/standby-leader", 200);
                    awaitStreaming(s.far());
                });
        step("a member that must not lead", s -> setNoFailover(s.two(), true));
        // With a second candidate, either could win Patroni's race after the demotion.
        step(
                "the demotion of the cluster",
                s -> {
                    configure(s.one(), "standby_cluster", source(s.far()));
                    Eventually.await(
                            "the shutdown of the primary",
                            () -> s.one().query("SELECT pg_is_in_recovery()").equals("t"));
                    configure(s.far(), "standby_cluster", null);
                    awaitCheck(s.far(), "/primary", 200);
                    s.cluster().members().forEach(member -> awaitStatus(member, "timeline", "2"));
                });
        step("it may lead again", s -> setNoFailover(s.two(), false));
        step(
                "a switchover in the standby cluster",
                s -> {
                    s.one()
                            .rest()
                            .post(
                                    "/switchover",
                                    Map.of("leader", s.one().name(), "candidate", s.two().name()));
                    awaitCheck(s.two(), "/standby-leader", 200);
                    awaitStreaming(s.one());
                });
        step(
                "the promotion of the cluster",
                s -> {
                    configure(s.two(), "standby_cluster", null);
                    s.cluster().awaitHealthy();
                });
    }
}
