package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The manual has an entry for every alarm and every Prometheus alert, and no others.
///
/// An entry names its alarm codes in a line such as ``Alarm: `storage_fault` ``.
class RunbookTest {

    private final String runbook = SourceTree.text(Page.FOLDER.resolve("troubleshooting.md"));
    private final String monitoring = SourceTree.text(Page.FOLDER.resolve("monitoring.md"));

    @Test
    void everyAlertHasAnEntry() {
        Path alerts = Path.of("src/main/dist/integrations/prometheus/alerts.yml");
        String section = monitoring.substring(monitoring.indexOf("\n## Prometheus alerts\n"));

        assertThat(find("(?m)^### (.+)$", section))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(
                        find("- alert: (\\w+)", SourceTree.text(alerts)));
    }

    @Test
    void everyAlarmHasAnEntry() {
        Set<String> declared = new TreeSet<>();
        for (Path file :
                SourceTree.files(
                        SourceTree.TOP,
                        name -> name.endsWith(".java") && name.contains("/src/main/"))) {
            declared.addAll(
                    find(
                            "(?:=|AlarmCode\\.)\\s*(?:note|warning|critical)\\(\\s*\"([a-z_]+)\"(?:\\)|,\\s*\")",
                            SourceTree.text(file)));
        }
        Set<String> documented = new TreeSet<>();
        for (String entry : find("(?m)^#+ .+\n\nAlarm: (.+)$", runbook)) {
            documented.addAll(find("`(\\w+)`", entry));
        }
        assertThat(documented)
                .contains("storage_fault")
                .containsExactlyInAnyOrderElementsOf(declared);
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
    }
}
