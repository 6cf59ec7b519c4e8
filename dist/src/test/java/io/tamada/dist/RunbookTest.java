package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The manual has an entry for every alarm and every Prometheus alert, and no others.
///
/// An alarm's entry has the title of its code as its heading. The line below it, with the codes and
/// their severities, is generated: after a change, rewrite it with `-Dscenarios.rewrite`.
class RunbookTest {

    private static final Pattern DECLARATION =
            Pattern.compile(
                    "(?:=|AlarmCode\\s*\\.)\\s*(note|warning|critical)\\(\\s*\"([a-z_]+)\",\\s*\"([^\"]+)\"\\)");

    private static final Pattern ENTRY = Pattern.compile("(?m)^(#+ (.+)\n\n)(Alarm: .+\n\n)?");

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
    void every_alarm_has_an_entry() throws IOException {
        Map<String, Set<String>> codes = codesByTitle();
        assertThat(find("(?m)^#+ (.+)$", runbook))
                .as("the headings")
                .containsOnlyOnceElementsOf(codes.keySet());

        String generated =
                ENTRY.matcher(runbook)
                        .replaceAll(entry -> {
                            Set<String> own = codes.get(entry.group(2));
                            return own == null
                                    ? "$1"
                                    : "$1Alarm: " + String.join(", ", own) + "\n\n";
                        });
        if (System.getProperty("scenarios.rewrite") != null) {
            Files.writeString(Page.FOLDER.resolve("reference/alarms.md"), generated);
        } else {
            assertThat(runbook).contains("`storage_fault` (critical)").isEqualTo(generated);
        }
    }

    /// Each module declares its own codes, so they are read from the source.
    private static Map<String, Set<String>> codesByTitle() {
        return SourceTree.files(
                        SourceTree.TOP,
                        name -> name.endsWith(".java") && name.contains("/src/main/"))
                .stream()
                .flatMap(file -> DECLARATION.matcher(SourceTree.text(file)).results())
                .collect(
                        Collectors.groupingBy(
                                code -> code.group(3),
                                Collectors.mapping(
                                        code -> "`%s` (%s)".formatted(code.group(2), code.group(1)),
                                        Collectors.toCollection(TreeSet::new))));
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
    }
}
