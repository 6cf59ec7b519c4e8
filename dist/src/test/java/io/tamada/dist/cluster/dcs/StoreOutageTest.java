package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Procedure;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.harness.Timings;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In failsafe mode, the DCS is frozen, and members are then lost one after the other.
@Tag("integration")
@Tag("full")
class StoreOutageTest {

    private static final Timings TIMINGS = new Timings(10, 1, 3);
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// @param enough how many of the two others the primary needs
    @ParameterizedTest
    @CsvSource({"on, 2", "quorum, 1"})
    @Timeout(600)
    void a_primary_keeps_running_while_enough_members_confirm_it(String mode, int enough)
            throws Exception {
        EtcdServer store = clusters.etcd(folder);
        Cluster cluster = cluster(store, mode);
        Member primary = cluster.awaitPrimary();
        List<Member> others = new ArrayList<>(cluster.standbys());
        AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members());
        try (writes) {
            // Who has just started consents to nothing yet: it may have forgotten what forbids it.
            staysPrimary(primary);
            store.freeze(true);
            staysPrimary(primary);
            Verdicts.await(primary, State.DEGRADED, "dcs_unreachable", "failsafe_active");
            while (others.size() > enough) {
                others.removeFirst().killHost();
                staysPrimary(primary);
            }
            others.removeFirst().killHost();
            Eventually.await(
                    "the primary gives up without enough of the others",
                    PATIENCE,
                    () -> primary.rest().status("/primary") == 503);
            Verdicts.await(primary, State.UNAVAILABLE, "dcs_unreachable", "member_unreachable");

            store.freeze(false);
            for (Member member : cluster.members()) {
                // The others were never lost: a second agent would take the first one's place here.
                if (member != primary && !others.contains(member)) {
                    member.start();
                }
            }
            writes.awaitMore(6);
            Verdicts.awaitRecovery(cluster);
        }
        cluster.awaitPrimary();
        assertThat(writes.lost()).isEmpty();
    }

    /// The one that is left can't know whether the others go on without the store. Who reads the
    /// page about it tells it.
    @Test
    void an_operator_promotes_the_last_member_after_the_majority_is_lost() throws Exception {
        EtcdServer store = clusters.etcd(folder);
        Cluster cluster = cluster(store, "quorum");
        Member left = cluster.standbys().getFirst();
        cluster.members().stream().filter(member -> member != left).forEach(Member::killHost);
        Eventually.await(
                "it asks for votes in vain",
                PATIENCE,
                () -> left.log().contains("not promoting without the votes of"));
        Verdicts.await(left, State.UNAVAILABLE, "no_leader", "no_failover_candidate");

        Procedure way =
                new Procedure("troubleshooting.md", "Recover from the loss of a majority")
                        .where("MEMBER", left.name());
        way.run("tamadactl edit-config --set failsafe_mode=off --force", left);
        way.run("tamadactl failover --candidate MEMBER --force", left);
        way.ends();
        Eventually.await("it leads", PATIENCE, () -> left.isPrimary());
        Verdicts.await(left, State.DEGRADED, "member_missing");
    }

    /// Three members, of which each knows who has to consent.
    private Cluster cluster(EtcdServer store, String mode) throws Exception {
        Cluster cluster = clusters.in(folder).dcs(Dcs.etcd(store.port())).timings(TIMINGS).start();
        cluster.configure(Map.of("failsafe_mode", mode));
        Eventually.await(
                "everybody knows who has to consent",
                PATIENCE,
                () ->
                        cluster.members().stream()
                                .allMatch(member -> member.rest().status("/failsafe") == 200));
        return cluster;
    }

    /// For longer than its lease lasts.
    private static void staysPrimary(Member primary) {
        Eventually.holdsFor(
                primary.name() + " is the primary",
                Duration.ofSeconds(2L * TIMINGS.ttl()),
                // No answer in time says nothing, and is asked for again.
                () -> primary.rest().get("/primary").statusCode() == 200);
    }
}
