package io.tamada.dist.cluster.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Compares the calls of user scripts under Patroni and under Tamada. One script that records its
/// calls serves as every callback, hook and method, while both clusters go through the same events.
@Tag("integration")
@Tag("full")
@Timeout(600)
class PatroniScriptsTest {
    /// As a bootstrap method it leaves PostgreSQL running, as Spilo's do.
    private static final String SCRIPT =
            """
            #!/bin/sh
            here=${0%/*}
            echo "$*" >>"$here/calls"
            { echo "$1 in $(pwd)"; env | sed -n "s/^\\([A-Za-z_]*\\)=.*/$1 has \\1/p"; } >>"$here/contexts"
            for option; do case $option in --datadir=*) data=${option#*=} ;; --connstring=*) source=${option#*=} ;; esac; done
            case $1 in
                bootstrap) BIN/initdb -N -k -U postgres -A trust "$data" && BIN/pg_ctl -D "$data" -l "$here/own.log" -o "-h 127.0.0.1 -p PORT -k $here" start ;;
                replica) BIN/pg_basebackup -c fast -D "$data" -d "$source" ;;
            esac
            """;

    private static final String SETTINGS =
            """
            bootstrap: {method: own, own: {command: SCRIPT bootstrap, option: a b}, post_bootstrap: SCRIPT post_bootstrap}
            postgresql:
              create_replica_methods: [own]
              own: {command: SCRIPT replica, option: true}
              pre_promote: SCRIPT pre_promote
              before_stop: SCRIPT before_stop
              callbacks: {on_start: SCRIPT, on_stop: SCRIPT, on_restart: SCRIPT, on_reload: SCRIPT, on_role_change: SCRIPT}
            """;

    private static final Duration QUIET = Duration.ofSeconds(4);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// @param calls by the step and the member
    /// @param contexts the working directories and the names of the variables
    private record Life(Map<String, List<String>> calls, Set<String> contexts) {}

    @Test
    void scripts_are_called_as_by_patroni_except_for_the_documented_differences() throws Exception {
        Life patroni = live("patroni", Programs.patroni());
        Life tamada = live("tamada", Programs.tamada());

        assertThat(patroni.calls().remove("by hand pg2")).isEmpty();
        assertThat(tamada.calls().remove("by hand pg2"))
                .containsExactly("on_role_change demoted demo", "on_role_change primary demo");
        assertThat(comparable(tamada.calls()))
                .contains("pre_promote", "post_bootstrap", "on_restart", "--role=replica")
                .isEqualTo(
                        comparable(patroni.calls()).replace("on_stop demoted", "on_stop primary"));

        // The first three come from the launcher of the unpacked Patroni.
        patroni.contexts()
                .removeIf(line ->
                        line.matches(
                                ".* has (LC_ALL|LD_LIBRARY_PATH|PYTHON.*|PATRONI_.*|TAMADA_.*)"));
        tamada.contexts()
                .removeIf(line ->
                        line.matches(".* has (LC_ALL|LD_LIBRARY_PATH|PYTHON.*|STARTED_BY_TAMADA)"));
        assertThat(tamada.contexts())
                .contains("on_start has KUBERNETES_OF_THE_SITE")
                .isEqualTo(patroni.contexts());
    }

    /// Removes the connection options that differ. Patroni 4 has no keepalives.
    private static String comparable(Map<String, List<String>> calls) {
        return calls.toString()
                .replaceAll(
                        " (application_name=tamada|(connect_timeout|keepalives_\\w+|tcp_user_timeout)=\\d+)",
                        "");
    }

    private Life live(String name, Software software) throws Exception {
        Path home = Files.createDirectory(folder.resolve(name));
        Life life = new Life(new LinkedHashMap<>(), new TreeSet<>());
        Cluster cluster =
                clusters.in(home, software)
                        .members(2)
                        .dcs(Dcs.etcd(clusters.etcd(home).port()))
                        .timings(new Timings(30, 1, 10))
                        .environment("PATRONI_OF_THE_SITE", "1")
                        .environment("KUBERNETES_OF_THE_SITE", "1")
                        .build();
        for (Member member : cluster.members()) {
            Path script =
                    Files.writeString(
                            member.folder().resolve("script"),
                            SCRIPT.replace("BIN", Programs.postgres().toString())
                                    .replace("PORT", Integer.toString(member.postgresPort())));
            assertThat(script.toFile().setExecutable(true)).isTrue();
            Files.createFile(member.folder().resolve("calls"));
            member.edit(SETTINGS.replace("SCRIPT", script.toString()));
        }
        Member first = cluster.members().getFirst();
        Member second = cluster.members().getLast();

        first.start();
        cluster.awaitPrimary();
        second.start();
        note(life, cluster, "creation", first, second);
        cluster.configure(Map.of("postgresql", Map.of("parameters", Map.of("work_mem", "5MB"))));
        note(life, cluster, "change", first, second);
        cluster.ctl("reload", Cluster.SCOPE, "--force");
        note(life, cluster, "reload", first, second);
        for (Member member : cluster.members()) {
            cluster.ctl("restart", Cluster.SCOPE, member.name(), "--force");
            note(life, cluster, "restart of " + member.name(), member);
        }
        cluster.switchOver(first, second);
        note(life, cluster, "switchover", first, second);
        second.killPostmaster();
        note(life, cluster, "crash", second);
        cluster.ctl("reinit", Cluster.SCOPE, first.name(), "--force");
        note(life, cluster, "reinit", first);
        first.killAgent();
        first.start();
        note(life, cluster, "new agent", first);
        restartByHand(cluster, second);
        note(life, cluster, "by hand");
        second.stop();
        cluster.awaitPrimaryAmong(List.of(first));
        second.start();
        note(life, cluster, "shutdown", first, second);

        for (Member member : cluster.members()) {
            life.contexts().addAll(general(cluster, member.folder().resolve("contexts")));
        }
        cluster.close();
        return life;
    }

    private static void restartByHand(Cluster cluster, Member primary) throws Exception {
        Shell shell = new Shell(primary.folder(), Map.of());
        List<Object> pgCtl =
                List.of(
                        Programs.postgres().resolve("pg_ctl"),
                        "-D",
                        primary.data(),
                        "-l",
                        "by-hand.log");
        cluster.ctl("pause", "--wait");
        shell.run(pgCtl, "stop");
        Eventually.await("the release of the lease", () -> primary.rest().status("/leader") == 503);
        shell.run(pgCtl, "start");
        cluster.awaitHealthy();
        cluster.ctl("resume", "--wait");
    }

    /// A step is over when the cluster has been healthy, and no script has run, for some cycles.
    ///
    /// @param affected the members that must run a script first. Until they react, the DCS can
    ///   still show the healthy state from before the step, such as the key of a killed agent.
    private static void note(Life life, Cluster cluster, String step, Member... affected)
            throws IOException {
        for (Member member : affected) {
            Eventually.await(
                    "a script of " + member.name() + " in " + step,
                    Cluster.TIMEOUT,
                    () -> Files.size(member.folder().resolve("calls")) > 0);
        }
        Eventually.await(
                "the end of " + step,
                Cluster.TIMEOUT,
                () -> {
                    cluster.awaitHealthy();
                    long length = length(cluster);
                    Eventually.holdsFor(
                            "quiet", QUIET, () -> length(cluster) == length && cluster.isHealthy());
                    return true;
                });
        for (Member member : cluster.members()) {
            Path calls = member.folder().resolve("calls");
            life.calls().put(step + " " + member.name(), general(cluster, calls));
            Files.writeString(calls, "");
        }
    }

    private static long length(Cluster cluster) {
        return cluster.members().stream()
                .mapToLong(member -> member.folder().resolve("calls").toFile().length())
                .sum();
    }

    /// Returns the lines without what differs between any two clusters.
    private static List<String> general(Cluster cluster, Path file) throws IOException {
        String text = Files.readString(file);
        for (Member member : cluster.members()) {
            text =
                    text.replace(member.folder().toString(), member.name())
                            .replace(Integer.toString(member.postgresPort()), member.name());
        }
        return text.lines().toList();
    }
}
