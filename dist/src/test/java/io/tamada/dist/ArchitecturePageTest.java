package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.policy.Rule;
import io.tamada.pg.action.Action;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The tables of actions and files in `docs/internals/pg-manager.md` match the code. After a
/// change, regenerate them with `-Dscenarios.rewrite`.
class ArchitecturePageTest {

    private static final Path PAGE = SourceTree.TOP.resolve("docs/internals/pg-manager.md");

    @Test
    void the_page_lists_every_action() throws IOException {
        assertTable(
                "| ID | The agent will | When | In a pause |\n|---|---|---|---|\n",
                Stream.of(Action.values())
                        .map(action ->
                                "| `%s` | %s | %s | %s |\n"
                                        .formatted(
                                                action.id(),
                                                action.text(),
                                                action.occasion(),
                                                action.inPause() == Action.InPause.ALLOWED
                                                        ? "yes"
                                                        : "no")));
    }

    @Test
    void the_page_names_the_owner_of_every_file() throws IOException {
        Map<String, String> files =
                Stream.of(SideFile.values())
                        .collect(
                                Collectors.groupingBy(
                                        SideFile::owner,
                                        TreeMap::new,
                                        Collectors.mapping(
                                                file -> "`" + SideFilesTest.name(file) + "`",
                                                Collectors.joining(", "))));
        assertTable(
                "| Class | Files |\n|---|---|\n",
                files.entrySet().stream()
                        .map(row -> "| `%s` | %s |\n".formatted(row.getKey(), row.getValue())));
    }

    /// The journal shows actions and rules by their IDs, so these must differ.
    @Test
    void no_action_has_the_id_of_a_rule() {
        assertThat(Stream.of(Action.values()).map(Action::id))
                .doesNotContainAnyElementsOf(Stream.of(Rule.values()).map(Rule::label).toList());
    }

    private static void assertTable(String head, Stream<String> rows) throws IOException {
        String table = head + rows.collect(Collectors.joining());
        String text = Files.readString(PAGE);
        assertThat(text).contains(head);
        int start = text.indexOf(head);
        int end = text.indexOf("\n\n", start) + 1;
        if (System.getProperty("scenarios.rewrite") != null) {
            Files.writeString(PAGE, text.substring(0, start) + table + text.substring(end));
        } else {
            assertThat(text.substring(start, end)).isEqualTo(table);
        }
    }
}
