package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Members leave a cluster on the embedded DCS, under synchronous writes.
@Tag("integration")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MemberRemovalTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void a_stopped_and_a_lost_synchronous_standby_are_removed_with_their_voters() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .dynamic("{synchronous_mode: true, failsafe_mode: true}")
                        .start();
        cluster.awaitSynchronousStandby();
        Member primary = cluster.awaitPrimary();
        ClusterClient client =
                clusters.closing(ClusterClient.fromConfig(primary.configuration()).open());
        assertThat(client.awaitHealthy(Cluster.TIMEOUT)).matches(OperationResult::isSuccess);
        Member first = cluster.synchronousStandbys().getFirst();
        Member other = cluster.asynchronousStandbys().getFirst();

        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            assertThat(client.removeMember(primary.name()).reason()).isEqualTo(Reason.IS_LEADER);
            assertThat(client.removeMember(first.name()).reason()).isEqualTo(Reason.MEMBER_RUNNING);
            first.stop();
            assertRemoved(client, first, primary);
            assertThat(client.removeMember(other.name()).reason()).isEqualTo(Reason.MEMBER_NEEDED);

            first.start();
            assertThat(client.awaitHealthy(Cluster.TIMEOUT)).matches(OperationResult::isSuccess);
            assertThat(client.storeServers()).hasSize(3);
            Member lost = cluster.synchronousStandbys().getFirst();
            lost.killHost();
            Eventually.await(
                    "its key has expired", Cluster.TIMEOUT, () -> client.members().size() == 2);
            assertRemoved(client, lost, primary);

            writes.awaitMore(10);
            assertThat(writes.lost()).isEmpty();
        }
    }

    private static void assertRemoved(ClusterClient client, Member member, Member primary) {
        assertThat(client.removeMember(member.name()))
                .matches(result -> result.reason() == Reason.OK);

        ClusterView view = client.snapshot().view();
        MemberName name = MemberName.of(member.name());
        assertThat(view.members()).doesNotContainKey(name);
        assertThat(view.sync().value().standbys()).doesNotContain(name);
        assertThat(view.failsafe().value().members()).doesNotContainKey(name);
        assertThat(client.storeServers()).hasSize(2).allMatch(voter -> voter.heard());
        assertThat(client.health().missing()).isEmpty();
        Eventually.await(
                "its slot is dropped",
                () -> primary.query("SELECT count(*) FROM pg_replication_slots").equals("1"));
        assertThat(client.removeMember(member.name()).reason()).isEqualTo(Reason.ALREADY_DONE);
    }
}
