package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The diagnostics explain trouble with the embedded DCS.
@Tag("integration")
class EmbeddedDcsTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private static String doctor(Member member) throws IOException {
        Process process =
                new ProcessBuilder(
                                Programs.agent().toString(),
                                "doctor",
                                member.configuration().toString())
                        .redirectErrorStream(true)
                        .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void an_unsafe_password_a_wrong_one_and_a_lost_majority_are_named() throws Exception {
        Cluster cluster =
                clusters.in(folder).members(3).settings("raft: {password: change-me}").start();
        Member survivor = cluster.members().getFirst();
        Verdicts.await(survivor, State.DEGRADED, "unsafe_password");
        assertThat(doctor(survivor))
                .contains("raft.password", "publicly known", "the cluster is degraded");

        Member mistyped = cluster.members().getLast();
        mistyped.edit("raft: {password: other}");
        assertThat(doctor(mistyped)).contains("access to the DCS is denied");

        cluster.membersExcept(survivor).forEach(Member::killHost);
        Verdicts.await(survivor, State.UNAVAILABLE, "dcs_unreachable", "dcs_no_majority");
        assertThat(cluster.control("", "list").out())
                .contains("Health: unavailable")
                .doesNotContain("No action is needed");
        assertThat(doctor(survivor)).contains("has no majority");
        Shell.Result why = cluster.control("", "why");
        assertThat(why.code()).isEqualTo(1);
        assertThat(why.out()).contains("what the agents report", "has no majority");
    }
}
