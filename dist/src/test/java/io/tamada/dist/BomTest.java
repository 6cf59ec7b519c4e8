package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class BomTest {

    /// Not published: the BOM itself, and what is built from the others and used by nobody's build.
    private static final Set<String> NOT_IN_BOM =
            Set.of("bom", "dist", "examples", "benchmarks", "harness", "e2e");

    private final Pom root = Pom.read(SourceTree.TOP);
    private final Pom bom = Pom.read(SourceTree.TOP.resolve("bom"));

    @Test
    void names_every_published_module_once() {
        assertThat(ours().stream().map(Pom.Dependency::artifactId))
                .containsExactlyElementsOf(
                        SourceTree.modules().stream()
                                .map(SourceTree.Module::name)
                                .filter(folder -> !NOT_IN_BOM.contains(folder))
                                .map(folder -> "tamada-" + folder)
                                .toList());
    }

    @Test
    void has_the_version_of_the_build_everywhere() {
        String version = root.text("version");
        assertThat(bom.text("version")).isEqualTo(version);
        assertThat(ours())
                .allSatisfy(entry ->
                        assertThat(entry.version()).as(entry.artifactId()).isEqualTo(version));
    }

    @Test
    void has_the_same_home_url_as_the_build() {
        assertThat(bom.text("properties", "home.url"))
                .isEqualTo(root.text("properties", "home.url"))
                .isNotEmpty();
    }

    @Test
    void has_no_parent_that_would_leak_other_versions() {
        assertThat(bom.text("parent", "artifactId")).isEmpty();
    }

    @Test
    void every_module_is_named_after_its_directory() {
        assertThat(SourceTree.modules())
                .allSatisfy(module ->
                        assertThat(module.pom().text("artifactId"))
                                .isEqualTo("tamada-" + module.name()));
    }

    private List<Pom.Dependency> ours() {
        return bom.managedDependencies().stream()
                .filter(entry -> entry.groupId().equals("io.tamada"))
                .toList();
    }

    @Test
    void the_build_of_the_libraries_installs_every_module_that_it_names() {
        String beforeProfiles =
                SourceTree.text(SourceTree.TOP.resolve("pom.xml")).split("<profiles>", 2)[0];

        assertThat(ours())
                .allSatisfy(entry ->
                        assertThat(beforeProfiles)
                                .containsPattern(
                                        "<module>(testing/)?"
                                                + entry.artifactId().substring("tamada-".length())
                                                + "<"));
    }

    @Test
    void the_javadoc_has_exactly_the_exported_packages() {
        List<String> documented =
                Pattern.compile("<include>(io/tamada[a-z/]*)/\\*\\.java<")
                        .matcher(SourceTree.text(SourceTree.TOP.resolve("pom.xml")))
                        .results()
                        .map(match -> match.group(1).replace('/', '.'))
                        .toList();

        assertThat(documented)
                .hasSameElementsAs(
                        SourceTree.text(
                                        SourceTree.TOP.resolve(
                                                "dist/src/test/resources/exported-types.txt"))
                                .lines()
                                .map(type -> type.replaceFirst("\\.[A-Z].*", ""))
                                .toList());
    }
}
