package io.tamada.pg.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@DisabledIfSystemProperty(
        named = "lease-guard.skip",
        matches = "true",
        disabledReason = "built without the lease guard")
class GuardProgramTest {

    private static final String OWN = System.getProperty("os.arch", "");

    @TempDir private Path folder;

    @Test
    void the_program_in_the_jar_runs_from_the_first_usable_directory_and_leaves_nothing()
            throws Exception {
        try (GuardProgram program =
                GuardProgram.extract(OWN, List.of(folder.resolve("missing"), folder))) {
            Process guard =
                    new ProcessBuilder(program.path().toString()).redirectErrorStream(true).start();

            assertThat(new String(guard.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("lease-guard");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void without_a_usable_directory_or_a_build_the_error_says_what_to_do() {
        assertThatThrownBy(() -> GuardProgram.extract(OWN, List.of(folder.resolve("missing"))))
                .hasMessageContainingAll("missing", "-Dtamada.native.dir", "noexec");
        assertThatThrownBy(() -> GuardProgram.extract("sparc", List.of(folder)))
                .hasMessageContainingAll("sparc", "PATH");
    }
}
