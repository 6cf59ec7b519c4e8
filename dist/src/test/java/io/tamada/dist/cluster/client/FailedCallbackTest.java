package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The callback that moves a virtual IP address fails, because it lacks the permission.
@Tag("integration")
class FailedCallbackTest {

    private static final String SCRIPT =
            """
            #!/bin/sh
            [ -e permitted ] || { echo "a secret"; exit 1; }
            echo "$*" >address
            """;

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void the_alarm_prevents_no_change_of_leader_and_its_remedy_works() throws Exception {
        Path script = Files.writeString(folder.resolve("move-address"), SCRIPT);
        assertThat(script.toFile().setExecutable(true)).isTrue();
        Cluster cluster =
                clusters.pair(folder)
                        .settings(
                                "postgresql: {callbacks: {on_role_change: '%s'}}".formatted(script))
                        .start();
        Member first = cluster.awaitPrimary();
        Member second = cluster.standbys().getFirst();
        cluster.switchOver(first, second);
        cluster.awaitHealthy();

        String message = "postgresql.callbacks.on_role_change exited with code 1";
        String remedy = "tamadactl reload demo " + first.name();
        Eventually.await(
                "both members have the alarm",
                Cluster.TIMEOUT,
                () -> {
                    assertThat(cluster.ctl("list"))
                            .contains("Health: degraded", "A failover would promote", remedy)
                            .contains(first + ": " + message, second + ": " + message);
                    return true;
                });
        assertThat(second.rest().read("/verdict"))
                .contains("callback_failed")
                .doesNotContain("a secret", "move-address");
        assertThat(cluster.control("", "doctor").toString()).contains(message);

        cluster.switchOver(second, first);
        cluster.awaitHealthy();
        Eventually.await(
                "the callback of the promotion has failed too",
                () -> first.log().split("move-address exited", -1).length > 2);
        String started = first.startTime();
        for (Member member : cluster.members()) {
            Files.createFile(member.folder().resolve("permitted"));
            cluster.ctl("reload", Cluster.SCOPE, member.name(), "--force");
        }

        Eventually.await(
                "the cluster is healthy",
                Cluster.TIMEOUT,
                () -> cluster.ctl("list").contains("Health: healthy"));
        assertThat(first.folder().resolve("address")).hasContent("on_role_change primary demo");
        assertThat(first.startTime()).isEqualTo(started);
    }
}
