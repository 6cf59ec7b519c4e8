package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// No type is exported by accident. `dev/test/compatibility` checks that documented programs keep
/// working.
class PublicApiTest {

    private static final Path LIST = Path.of("src/test/resources/exported-types.txt");

    @Test
    void the_exported_types_are_the_listed_ones() throws IOException {
        assertThat(PublicApi.types())
                .as("hide a type that users do not need, or list it in %s", LIST)
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(LIST));
    }
}
