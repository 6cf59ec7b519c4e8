package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The primary's agent freezes while a client keeps writing to that server alone.
@Tag("integration")
class FencingTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void the_lease_guard_stops_the_server_before_another_member_leads() throws Exception {
        Cluster cluster = cluster("required");
        Member old = cluster.awaitPrimary();
        AcknowledgedWrites writes = new AcknowledgedWrites(List.of(old));
        long successorLeads;
        try (writes) {
            successorLeads = freezeUntilAnotherLeads(cluster, old, writes);
            Eventually.await("the old server is stopped", () -> old.serverProcesses().isEmpty());
        }
        Verdicts.await(
                cluster.membersExcept(old).getFirst(),
                State.DEGRADED,
                "member_missing",
                "no_failover_candidate");
        assertThat(writes.commits()).noneMatch(commit -> commit.sentNanos() - successorLeads > 0);
    }

    /// Shows that the test above can fail.
    @Test
    @Tag("full")
    void without_the_lease_guard_there_is_split_brain() throws Exception {
        Cluster cluster = cluster("off");
        Member old = cluster.awaitPrimary();
        try (AcknowledgedWrites writes = new AcknowledgedWrites(List.of(old))) {
            long successorLeads = freezeUntilAnotherLeads(cluster, old, writes);
            writes.awaitMore(2);
            assertThat(writes.commits().getLast().sentNanos()).isGreaterThan(successorLeads);
        }
    }

    private Cluster cluster(String leaseGuard) throws Exception {
        return clusters.pair(folder).settings("lease_guard: " + leaseGuard).start();
    }

    /// @return when the other member was first seen with the leader key
    private long freezeUntilAnotherLeads(Cluster cluster, Member old, AcknowledgedWrites writes) {
        writes.awaitMore(1);
        ProcessHandle agent = old.agent().orElseThrow();
        Freezer.freeze(agent);
        clusters.closing(() -> Freezer.thaw(agent));
        Member successor = cluster.membersExcept(old).getFirst();
        Eventually.await(
                successor + " has the leader key", () -> successor.rest().status("/leader") == 200);
        return new SystemTime().nanos();
    }
}
