package io.tamada.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The example configurations give a working cluster: their servers accept their agents and the
/// other members.
class ExamplesTest {

    private static final Path TOP = Path.of("..").toAbsolutePath().normalize();

    @TempDir private Path folder;

    /// All but the one of a voter, which has no server.
    static List<Path> members() throws IOException {
        try (Stream<Path> files = Files.list(TOP.resolve("dist/src/main/dist/examples"))) {
            return files.filter(file -> !file.toString().endsWith("-voter.yml")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("members")
    void the_pg_hba_entries_allow_the_agent_and_the_other_members(Path sample) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("filled.yml"),
                        Files.readString(sample).replace("#FIXME", "secret"));
        DcsProviders stores = DcsProviders.visibleTo(getClass().getClassLoader());
        LocalConfiguration local = new ConfigurationReader(file, Map.of(), stores).read();
        assertThat(local.findings()).isEmpty();
        DiagnosticContext context = DiagnosticContext.of(local, new ManualTime());
        assertThat(new AccessCheck().run(context)).isEmpty();
        assertThat(new ReplicationCheck().run(context)).isEmpty();
    }
}
