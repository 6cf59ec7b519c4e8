package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// `public-api.txt` lists the whole public API, and everything that it lists still exists. Run with
/// `-Dapi.rewrite` to record additions; that never removes a line.
class PublicApiTest {

    private static final Path PROMISED = Path.of("src/test/resources/public-api.txt");

    @Test
    void thePublicApiIsListedAndNothingIsRemoved() throws IOException {
        Set<String> growing = growingTypes();
        NavigableSet<String> now = PublicApi.ofAllModules(growing);
        assertThat(growing)
                .as("types that can grow, by the manual")
                .allMatch(type -> now.contains(type + PublicApi.CAN_GROW));
        NavigableSet<String> promised = new TreeSet<>(Files.readAllLines(PROMISED));
        assertThat(without(promised, now)).as("removed from the public API, or changed").isEmpty();
        NavigableSet<String> added = without(now, promised);
        assertThat(added)
                .as("new abstract methods, which existing implementations do not have")
                .noneMatch(line ->
                        line.endsWith(PublicApi.TO_IMPLEMENT) && promised.contains(typeOf(line)));
        if (System.getProperty("api.rewrite") != null) {
            Files.write(PROMISED, now);
        } else {
            assertThat(added)
                    .as("public, but not in public-api.txt: hide it, or run with -Dapi.rewrite")
                    .isEmpty();
        }
    }

    /// The types in the manual's table "Types that can grow".
    private static Set<String> growingTypes() throws IOException {
        return Files.readAllLines(Page.FOLDER.resolve("embedding.md")).stream()
                .dropWhile(line -> !line.equals("### Types that can grow"))
                .filter(line -> line.startsWith("| `io.tamada."))
                .map(line -> line.split("`", -1)[1])
                .collect(Collectors.toSet());
    }

    private static NavigableSet<String> without(Set<String> all, Set<String> some) {
        NavigableSet<String> rest = new TreeSet<>(all);
        rest.removeAll(some);
        return rest;
    }

    /// The type that a method's line begins with.
    private static String typeOf(String line) {
        return line.substring(0, line.lastIndexOf('.', line.indexOf('(')));
    }
}
