package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.testkit.Eventually;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Every surface gives the same verdict on a real cluster.
@Tag("integration")
class VerdictTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void aStandbyThatIsNeverPromotedAndThenLost() throws Exception {
        Cluster cluster =
                clusters.in(folder)
                        .names("Db-")
                        .members(2)
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .start();
        Member primary = cluster.awaitPrimary();
        Member standby = cluster.standbys().getFirst();
        ClusterClient client =
                clusters.closing(ClusterClient.fromConfig(primary.configuration()).open());
        assertThat(Verdicts.awaitRecovery(cluster).at("failover", "candidate").text())
                .isEqualTo(standby.name());

        standby.edit("tags: {nosync: true}");
        standby.rest().post("/reload", Map.of());
        cluster.configure(Map.of("synchronous_mode", true));
        Verdicts.await(standby, State.DEGRADED, "no_failover_candidate", "too_few_sync_standbys");
        Eventually.await(
                "the client agrees",
                () -> client.health().failover().obstacle().contains("not a synchronous standby"));
        Software.Result doctor = cluster.control("", "doctor");
        assertThat(doctor.out()).contains("health: degraded", "no member can take over");
        assertThat(doctor.code()).isEqualTo(1);

        assertThat(client.removeMember(standby.name()).message())
                .contains("409", "is still a member");
        standby.stop();
        Verdicts.await(primary, State.DEGRADED, "member_missing");
        Eventually.await(
                "the client knows its name",
                () -> client.health().missing().contains(standby.name()));
        assertThat(cluster.ctl("list"))
                .contains(
                        "Health: degraded, 1 of 2 members healthy", standby.name() + ": is missing")
                .doesNotContain("| " + standby.name());
        assertThat(primary.rest().get("/metrics").body())
                .containsPattern("tamada_cluster_health\\{[^}]*} 1\\n");

        assertThat(cluster.ctl("remove-member", Cluster.SCOPE, standby.name(), "--force"))
                .startsWith("Success");
        assertThat(client.health().missing()).isEmpty();
        Eventually.await(
                "its slot is dropped",
                () -> primary.query("SELECT count(*) FROM pg_replication_slots").equals("0"));
        assertThat(client.removeMember(standby.name()).message()).contains("404");
    }
}
