package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ServerHealth;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// `docs/runbook.md` has an entry for every alarm and every Prometheus alert, and no others.
///
/// An alarm is a sentence without an ID, so each entry names the methods that produce its alarm, in
/// a comment such as `<!-- alarm: Alarm.ofStorage -->`.
class RunbookTest {

    private final String runbook = SourceTree.text(Page.FOLDER.resolve("runbook.md"));

    @Test
    void everyAlertHasAnEntry() {
        Path alerts = Path.of("src/main/dist/integrations/prometheus/alerts.yml");
        String section = runbook.substring(runbook.indexOf("\n## Prometheus alerts\n"));

        assertThat(find("(?m)^### (.+)$", section))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(
                        find("- alert: (\\w+)", SourceTree.text(alerts)));
    }

    @Test
    void everyAlarmHasAnEntry() {
        Set<String> sources = new TreeSet<>();
        sources.addAll(methods("ha-core", "/policy/Alarm.java", "static [^=(]*String (of\\w*)\\("));
        sources.addAll(methods("ha-core", ".java", "static [^=(]*String (alarm)\\("));
        sources.addAll(methods("pg-manager", ".java", "public List<String> (problems)\\("));
        for (ServerHealth.Cause cause : ServerHealth.Cause.values()) {
            sources.add("Cause." + cause.name());
        }

        Set<String> documented = new TreeSet<>();
        for (String entry : find("(?m)^### .+\n<!-- alarm: (.+) -->$", runbook)) {
            documented.addAll(find("([\\w.]+)", entry));
        }
        assertThat(documented).containsExactlyInAnyOrderElementsOf(sources);
    }

    /// As `Class.method`.
    private static Set<String> methods(String module, String suffix, String declaration) {
        Set<String> found = new TreeSet<>();
        Path main = SourceTree.TOP.resolve(module).resolve("src/main/java");
        for (Path file : SourceTree.files(main, name -> name.endsWith(suffix))) {
            String type = String.valueOf(file.getFileName()).replace(".java", "");
            for (String method :
                    find(declaration, SourceTree.withoutComments(SourceTree.text(file)))) {
                found.add(type + "." + method);
            }
        }
        return found;
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
    }
}
