package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The manual has an entry for every alarm and every Prometheus alert, and no others.
///
/// An alarm's entry is generated from the declaration of its code, and from the doc comment of that
/// constant. After a change, rewrite the page with `-Dscenarios.rewrite`.
class RunbookTest {

    private static final Pattern DECLARATION =
            Pattern.compile(
                    "(?:=|AlarmCode\\s*\\.)\\s*(note|warning|critical)\\(\\s*\"([a-z_]+)\",\\s*\"([^\"]+)\"\\)");

    /// A generated entry, up to the next heading.
    private static final Pattern ENTRY =
            Pattern.compile("(?ms)^### ([^\n]+)\n\nAlarm: .*?(?=^#|\\z)");

    /// A new entry is put before this one.
    private static final String LAST_ENTRY = "### Alarm without a code\n";

    /// A line break within a paragraph or a list item.
    private static final Pattern WRAP = Pattern.compile("(?<=\\S)\n(?![\n|]|[*-] |\\d+\\. ) *");

    /// @param text the doc comment; empty if the code shares the entry of another
    private record Code(String id, String severity, String title, String text) {}

    private final String runbook = SourceTree.text(Page.FOLDER.resolve("reference/alarms.md"));
    private final String alerts = SourceTree.text(Page.FOLDER.resolve("reference/alerts.md"));

    @Test
    void every_alert_has_an_entry() {
        Path rules = Path.of("src/main/dist/integrations/prometheus/alerts.yml");

        assertThat(find("(?m)^## (.+)$", alerts))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(
                        find("- alert: (\\w+)", SourceTree.text(rules)));
    }

    @Test
    void the_entries_of_the_alarms_are_generated_from_their_codes() throws IOException {
        Map<String, String> entries = new TreeMap<>();
        codes().collect(Collectors.groupingBy(Code::title))
                .forEach((title, codes) -> entries.put(title, entry(title, codes)));

        String known =
                ENTRY.matcher(runbook)
                        .replaceAll(old ->
                                Matcher.quoteReplacement(
                                        Objects.toString(entries.remove(old.group(1)), "")));
        String generated =
                known.replace(LAST_ENTRY, String.join("", entries.values()) + LAST_ENTRY).strip()
                        + "\n";

        assertThat(generated).contains("`storage_fault` (critical)", LAST_ENTRY);
        assertThat(find("(?m)^#+ (.+)$", generated)).as("the headings").doesNotHaveDuplicates();
        if (System.getProperty("scenarios.rewrite") != null) {
            Files.writeString(Page.FOLDER.resolve("reference/alarms.md"), generated);
        } else {
            assertThat(runbook).isEqualTo(generated);
        }
    }

    private static String entry(String title, List<Code> codes) {
        List<String> texts =
                codes.stream().map(Code::text).filter(text -> !text.isEmpty()).toList();
        assertThat(texts).as("the doc comments of the codes with the title '%s'", title).hasSize(1);
        String names =
                codes.stream()
                        .map(code -> "`%s` (%s)".formatted(code.id(), code.severity()))
                        .sorted()
                        .collect(Collectors.joining(", "));
        return "### %s\n\nAlarm: %s\n\n%s\n\n".formatted(title, names, texts.getFirst());
    }

    /// Each module declares its own codes, so they are read from the source.
    private static Stream<Code> codes() {
        return SourceTree.files(
                        SourceTree.TOP,
                        name -> name.endsWith(".java") && name.contains("/src/main/"))
                .stream()
                .map(SourceTree::text)
                .flatMap(source ->
                        DECLARATION.matcher(source).results().map(found -> code(source, found)));
    }

    private static Code code(String source, MatchResult found) {
        // Read backwards to the first line of the constant, and then through its comment.
        List<String> comment =
                source.substring(0, found.end()).lines().toList().reversed().stream()
                        .dropWhile(line -> !line.matches(" {4}\\w.*"))
                        .skip(1)
                        .takeWhile(line -> line.startsWith("    ///"))
                        .map(line -> line.replaceFirst(" {4}/// ?", ""))
                        .toList();
        String text = WRAP.matcher(String.join("\n", comment.reversed())).replaceAll(" ");
        return new Code(found.group(2), found.group(1), found.group(3), text);
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
    }
}
