package io.tamada.dist.cluster.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Software;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Scripts can find the agent by its process name, and can signal it at any time.
@Tag("integration")
class SignalsTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void an_agent_has_the_name_of_its_command_and_survives_reloads_from_its_first_moment()
            throws Exception {
        Member member = clusters.in(folder).members(1).build().members().getFirst();
        Path link =
                Files.createSymbolicLink(
                        folder.resolve("patroni"),
                        Programs.agent().resolveSibling("../compat/patroni"));
        member.start(new Software(link, Programs.control()));
        ProcessHandle agent = member.agent().orElseThrow();
        Path entry = Path.of("/proc", Long.toString(agent.pid()));
        Eventually.await("the launcher runs", () -> attendsToHangUps(entry));

        Eventually.await(
                "it leads or ends",
                () -> {
                    reload(agent);
                    return !agent.isAlive() || member.isPrimary();
                });

        assertThat(agent.isAlive()).isTrue();
        assertThat(entry.resolve("comm")).hasContent("patroni");
        member.edit("{tags: {clonefrom: true}}");
        reload(agent);
        Eventually.await(
                "the tag", () -> member.rest().get("/patroni").body().contains("clonefrom"));
    }

    private static void reload(ProcessHandle agent) throws IOException, InterruptedException {
        Shell.Result _ = Shell.PLAIN.attempt("", "sh", "-c", "kill -HUP " + agent.pid());
    }

    /// No program can do anything about a signal before its first statement.
    private static boolean attendsToHangUps(Path entry) throws IOException {
        return Files.readAllLines(entry.resolve("status")).stream()
                .anyMatch(line -> line.matches("Sig(Ign|Cgt):.*[13579bdf]"));
    }
}
