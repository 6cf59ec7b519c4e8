package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ExampleProjectsTest {

    /// Maven reports success for a project whose tests are all left out.
    @Test
    void a_copied_example_runs_its_tests_without_a_profile() {
        Path examples = SourceTree.TOP.resolve("examples");
        assertThat(SourceTree.files(examples, name -> name.endsWith("/pom.xml")))
                .isNotEmpty()
                .allSatisfy(pom ->
                        assertThat(
                                        SourceTree.text(pom)
                                                .replaceAll("(?s)<profiles>.*</profiles>", ""))
                                .as(SourceTree.name(pom))
                                .doesNotContain("<excludedGroups>", "<skipTests>"));
    }
}
