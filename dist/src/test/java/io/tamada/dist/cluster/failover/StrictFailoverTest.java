package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.policy.Rule;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Sql;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which standbys confirm the commits of a new primary in strict synchronous mode.
@Tag("integration")
@Tag("full")
class StrictFailoverTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private ClusterBuilder strict() throws IOException {
        return clusters.onEtcd(folder)
                .timings(new Timings(10, 1, 4))
                .dynamic("{synchronous_mode: quorum, synchronous_mode_strict: true}");
    }

    /// The statement ends with its server at the latest.
    private static Future<String> inBackground(Member member, String statement) {
        FutureTask<String> task =
                new FutureTask<>(() -> {
                    try (Connection connection = member.connect("postgres")) {
                        connection.setNetworkTimeout(Runnable::run, 0);
                        return Sql.query(connection, statement);
                    }
                });
        Thread.ofVirtual().start(task);
        return task;
    }

    @ParameterizedTest
    @ValueSource(strings = {"{use_pg_rewind: false}", "{bin_name: {pg_rewind: /bin/false}}"})
    void a_former_primary_that_is_not_rewound_confirms_nothing(String rewind) throws Exception {
        Cluster cluster = strict().members(2).settings("postgresql: " + rewind).start();
        cluster.awaitSynchronousStandby();
        Member former = cluster.awaitPrimary();
        Member next = cluster.standbys().getFirst();
        former.query("CREATE TABLE t (i int)");
        Freezer.freeze(
                ProcessHandle.of(
                                Long.parseLong(
                                        former.query(
                                                "SELECT pid FROM pg_stat_replication WHERE state = 'streaming'")))
                        .orElseThrow());
        former.query(
                "SET synchronous_commit = local; INSERT INTO t SELECT generate_series(1, 10000)");
        former.killHost();
        cluster.awaitPrimaryAmong(List.of(next));
        Future<String> commit = inBackground(next, "INSERT INTO t VALUES (0)");

        former.start();
        Verdicts.await(next, ClusterHealth.State.UNAVAILABLE, "data_diverged", "commits_waiting");
        Eventually.await("reads", () -> former.query("SELECT count(*) FROM t").equals("10000"));
        assertThat(former.query("SHOW primary_conninfo")).isEmpty();
        assertThat(commit).isNotDone();

        cluster.ctl("reinit", Cluster.SCOPE, former.name(), "--force");
        assertThat(commit).succeedsWithin(Cluster.TIMEOUT);
    }

    @Test
    void a_delayed_standby_without_its_watchdog_is_not_relied_on() throws Exception {
        Cluster cluster = strict().start();
        Member primary = cluster.awaitPrimary();
        List<Member> standbys = cluster.standbys();
        Member unfit = standbys.getLast();
        unfit.edit(
                "{watchdog: {mode: required, device: '%s', safety_margin: 1}, postgresql: {recovery_conf: {recovery_min_apply_delay: 1h}}}"
                        .formatted(folder.resolve("no-watchdog")));
        unfit.rest().post("/reload", Map.of());

        Eventually.await(
                "one voter",
                Cluster.TIMEOUT,
                () -> cluster.synchronousStandbys().equals(List.of(standbys.getFirst())));
        Eventually.await(
                "the verdict",
                Cluster.TIMEOUT,
                () ->
                        primary.rest()
                                .read("/verdict")
                                .contains(
                                        "would block commits until %s has replayed its WAL: recovery_min_apply_delay is 1h"
                                                .formatted(unfit)));
    }

    /// Recovery looks for a newer timeline when it is promoted, and fails if `restore_command`
    /// exits with more than 125.
    @Test
    void a_winner_that_crashes_in_its_promotion_gives_way() throws Exception {
        Cluster cluster = strict().start();
        Eventually.await("two voters", () -> cluster.synchronousStandbys().size() == 2);
        Member primary = cluster.awaitPrimary();
        Member winner = cluster.standbys().getFirst();
        Path script =
                Files.writeString(
                        folder.resolve("restore"),
                        """
                        case $1 in */RECOVERYHISTORY) ;; *) exit 1 ;; esac
                        mv "$0.elected" "$0.crashed" 2>/dev/null && exit 200
                        exit 1
                        """);
        winner.edit(
                "postgresql: {pre_promote: 'touch %1$s.elected', recovery_conf: {restore_command: 'sh %1$s %%p'}}"
                        .formatted(script));
        winner.rest().post("/reload", Map.of());
        Eventually.await(
                "the reload",
                () -> winner.query("SHOW restore_command").contains(script.toString()));

        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            writes.awaitMore(3);
            Cluster.askForSwitchover(primary, winner);
            Eventually.await(
                    "it gives way",
                    Cluster.TIMEOUT,
                    () -> winner.log().contains("[rule=" + Rule.PROMOTION_STALLED.label()));
            cluster.awaitPrimaryAmong(cluster.membersExcept(winner));
            writes.awaitMore(3);
            assertThat(writes.lost()).isEmpty();
        }
        winner.killHost();
    }
}
