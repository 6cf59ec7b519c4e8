package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.AtLimit;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ConfigurationAtLimitTest {

    /// Linux passes no longer variable or argument.
    private static final int VARIABLE_BYTES = 128 << 10;

    private static final int VALUE_BYTES = InputLimits.LINE_MAX - 1000;

    @Test
    void works_with_the_launchers_stack_and_heap(@TempDir Path directory) throws Exception {
        AtLimit.run(ConfigurationAtLimitTest.class, directory);
    }

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        theLargestFilesAreAccepted(directory);
        AtLimit.check(
                Input.BYTES_MAX,
                ShelfConfiguration.COMPLETE + "own:\n%s",
                List.of("\n", "# €\n", "- {}\n", "- &a [a]\n", "  a: b\n", "  words €\n", " [\n"),
                text -> Configurations.read(directory, text));
        AtLimit.check(
                VALUE_BYTES,
                ShelfConfiguration.COMPLETE + "own: %s\n",
                List.of("1", ":1", "_", "{a: ", "''", "\"\\n", "€ "),
                text -> Configurations.read(directory, text));
        for (String name : List.of("RESTAPI_LISTEN", "RESTAPI_ALLOWLIST", "LOG_LOGGERS")) {
            AtLimit.check(
                    VARIABLE_BYTES,
                    "%s",
                    List.of("1", ":", "a,", "[", "1.", " "),
                    text ->
                            Configurations.read(
                                    directory,
                                    ShelfConfiguration.COMPLETE,
                                    Map.of("PATRONI_" + name, text)));
        }
        for (String path : List.of("ttl", "postgresql.parameters.archive_command")) {
            AtLimit.check(
                    VALUE_BYTES,
                    "%s!",
                    List.of("1", " ", "token", "token='", "://a:", "--pass ", "'", "\n"),
                    text -> review(ConfigDocument.EMPTY.with(path, text)));
        }
        // As deep as JSON in the DCS may be.
        Object lists = List.of();
        Object maps = Map.of();
        for (int depth = 2; depth < 64; depth++) {
            lists = List.of(lists);
            maps = Map.of("a", maps);
        }
        review(ConfigDocument.of(Map.of("lists", lists, "maps", maps)));
    }

    private static void theLargestFilesAreAccepted(Path directory) throws IOException {
        Path file = directory.resolve("largest.yml");
        try (Writer out = Files.newBufferedWriter(file)) {
            out.write(ShelfConfiguration.COMPLETE + "own:\n  deep: ");
            out.write("[".repeat(Input.DEPTH_MAX - 2) + "]".repeat(Input.DEPTH_MAX - 2) + "\n");
            for (int i = 0; i < Input.VALUES_MAX - 200; i++) {
                out.write("  key%d: €%s\n".formatted(i, "x".repeat(24)));
            }
        }
        assertThat(Configurations.reader(file, Map.of()).read().findings())
                .extracting(Diagnostic::text)
                .containsExactly("unknown key, ignored");
    }

    /// Does what a change of the dynamic configuration goes through.
    private static void review(ConfigDocument document) {
        ConfigDocument paused = document.patched(document.with("pause", true));
        assertThat(paused.sameText(document)).isFalse();
        assertThat(ConfigLimit.objection(document, paused)).isNull();
        assertThat(DynamicReview.ofChange(document, paused).problems()).isEmpty();
        assertThat(ConfigDifference.between(ConfigDocument.EMPTY, paused)).isNotEmpty();
        assertThat(YamlWriter.block(paused.root())).contains("pause: true");
    }
}
