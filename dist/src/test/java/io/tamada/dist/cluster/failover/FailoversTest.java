package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// One primary after another is killed while replication is stalled. Synchronous replication loses
/// no acknowledged commit; asynchronous replication does, which shows that the test can fail.
@Tag("integration")
@Timeout(600)
class FailoversTest {

    /// More with `-Dfailovers=20`.
    private static final int FAILOVERS = Integer.getInteger("failovers", 5);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    @Tag("smoke")
    void acknowledged_rows_survive_one_failover() throws Exception {
        assertThat(rowsLostInFailovers("on", 1)).isEmpty();
    }

    @Test
    void acknowledged_rows_survive() throws Exception {
        assertThat(rowsLostInFailovers("on", FAILOVERS)).isEmpty();
    }

    @Test
    @Tag("full")
    void acknowledged_rows_survive_with_quorum_commit() throws Exception {
        assertThat(rowsLostInFailovers("quorum", FAILOVERS)).isEmpty();
    }

    @Test
    @Tag("full")
    void asynchronous_replication_loses_the_rows_that_were_not_sent() throws Exception {
        assertThat(rowsLostInFailovers("off", 1)).isNotEmpty();
    }

    private Set<Long> rowsLostInFailovers(String mode, int wanted) throws Exception {
        Cluster cluster = clusters.in(folder).start();
        cluster.configure(Map.of("synchronous_mode", mode, "primary_start_timeout", 0));
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            int failovers = 0;
            while (failovers < wanted) {
                if (!mode.equals("off")) {
                    cluster.awaitSynchronousStandby();
                }
                Member primary = cluster.awaitPrimary();
                Eventually.await(
                        "the verdict on commits",
                        () ->
                                Boolean.valueOf(mode.equals("off"))
                                        .equals(
                                                Verdicts.awaitRecovery(cluster)
                                                        .at("failover", "may_lose_commits")
                                                        .value()));
                writes.awaitMore(1);
                // The first one stays away, so that the verdict during the fault can be asserted.
                boolean hostLost = failovers == 0;
                killAheadOfItsStandbys(
                        primary, writes, hostLost ? Member::killHost : Member::killPostmaster);
                writes.awaitMore(6);
                if (hostLost) {
                    Verdicts.await(cluster.awaitPrimary(), State.DEGRADED, "member_missing");
                    String commits =
                            mode.equals("off")
                                    ? "whether commits were lost is unknown"
                                    : "no commits were lost";
                    Eventually.await(
                            "the failover is described",
                            () -> {
                                assertThat(cluster.ctl("list"))
                                        .containsPattern(
                                                "Health: degraded. .* is missing since .* took over at .*; writes were stopped for \\d+ s, and "
                                                        + commits);
                                return true;
                            });
                    primary.start();
                }
                // Killing the source of a running rewind would force a new base backup, which
                // lacks the WAL that another member may still need.
                cluster.awaitHealthy();
                // The killed primary recovers by itself when the others answer it too late.
                failovers += cluster.awaitPrimary().equals(primary) ? 0 : 1;
            }
            Verdicts.awaitRecovery(cluster);
        }
        return writes.lost();
    }

    /// Kills the server when it has commits that no standby has received.
    private static void killAheadOfItsStandbys(
            Member primary, AcknowledgedWrites writes, Consumer<Member> kill) {
        List<ProcessHandle> senders = walSenders(primary);
        senders.forEach(Freezer::freeze);
        // The first of them may have been sent before the freeze.
        int unsent = writes.count() + 2;
        String waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
        Eventually.await(
                "a commit waits for a standby, or is acknowledged without one",
                () -> writes.count() >= unsent || !primary.query(waiting).equals("0"));
        kill.accept(primary);
        senders.forEach(ProcessHandle::destroyForcibly);
    }

    private static List<ProcessHandle> walSenders(Member primary) {
        String sql =
                "SELECT string_agg(pid::text, ' ') FROM pg_stat_replication"
                        + " WHERE state = 'streaming' HAVING count(*) = 2";
        return Eventually.value(
                "both standbys stream from " + primary,
                Eventually.LIMIT,
                () ->
                        Stream.of(primary.query(sql).split(" "))
                                .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
                                .toList());
    }
}
