package io.tamada.dist.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `tamadactl why` across restarts of agents whose configuration names no journal.
@Tag("integration")
class WhyAfterRestartTest {

    private static final String DROPPED = "drop a replication slot: spare";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void why_reports_which_member_took_over_when_and_why() throws Exception {
        Cluster cluster = clusters.in(folder).start();
        Member first = cluster.awaitPrimary();

        first.stop();
        Member second = cluster.awaitPrimaryAmong(cluster.membersExcept(first));
        assertThat(awaitWhy(cluster, second, first + " was shut down"))
                .doesNotContain(first + " is unreachable");
        first.start();
        cluster.awaitHealthy();
        String stopped = "the agent on " + first + " was stopped";
        String answer = awaitWhy(cluster, second, stopped).lines().findFirst().orElseThrow();

        dropSlot(cluster, second);
        cluster.ctl("pause", "--wait");
        for (Member member : cluster.members()) {
            member.stop();
            member.start();
            cluster.awaitHealthy();
        }
        assertThat(awaitWhy(cluster, second, stopped)).startsWith(answer);
        assertThat(cluster.control("", "why", "--all").out()).containsIgnoringCase(DROPPED);
    }

    /// The manager drops a slot outside the policy.
    private static void dropSlot(Cluster cluster, Member primary) throws Exception {
        cluster.configure(Map.of("slots", Map.of("spare", Map.of("type", "physical"))));
        Eventually.await(
                "the slot",
                Cluster.TIMEOUT,
                () ->
                        !primary.query(
                                        "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'spare'")
                                .equals("0"));
        cluster.configure(Collections.singletonMap("slots", null));
        Eventually.await(
                "why explains the drop",
                Cluster.TIMEOUT,
                () ->
                        cluster.control("", "why", "--member", primary.name())
                                .out()
                                .contains("[drop_slot] " + DROPPED));
        assertThat(why(cluster)).containsPattern("(?s)Actions in the last 24 hours.*\\[drop_slot]");
    }

    private static String awaitWhy(Cluster cluster, Member leader, String reason) throws Exception {
        Eventually.await(
                "why says that " + reason,
                Cluster.TIMEOUT,
                () -> {
                    assertThat(why(cluster))
                            .startsWith("Leader: " + leader + " since ")
                            .contains("(" + reason + ")");
                    return true;
                });
        return why(cluster);
    }

    /// It exits with an error while a member's journal is not available.
    private static String why(Cluster cluster) throws Exception {
        return cluster.control("", "why").out();
    }
}
