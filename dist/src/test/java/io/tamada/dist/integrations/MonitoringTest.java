package io.tamada.dist.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.dist.Programs;
import io.tamada.harness.Shell;
import io.tamada.harness.Shell.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the shipped alerts, the dashboard and the configuration for a virtual IP address.
class MonitoringTest {

    private static final Pattern METRIC = Pattern.compile("\\b(patroni|tamada)_[a-z_]+\\b");

    /// The name, the description and the link of a rule.
    private static final Pattern ALERT =
            Pattern.compile("(?s)- alert: (\\w+).*?description: '(.*?)'\n +runbook_url: (\\S+)");

    /// The title of a section, and its second paragraph, which is the advice.
    private static final Pattern SECTION = Pattern.compile("## (\\w+)\n\n(?:.+\n)+\n((?:.+\n)+)");

    private static final Pattern LINK = Pattern.compile("\\[([^]]+)]\\([^)]+\\)");

    @TempDir private Path folder;

    private static void promtool(String task, String kind, Path file) throws Exception {
        Path program = Programs.unpacked("prometheus", "usr/bin/promtool");
        Result ended =
                new Shell(Integrations.DIRECTORY, Map.of())
                        .attempt("", program.toString(), task, kind, file.toString());
        assertThat(ended.code()).as(ended.both()).isZero();
    }

    @Test
    @Tag("integration")
    void the_prometheus_rules_alert_when_they_should() throws Exception {
        promtool("test", "rules", Integrations.DIRECTORY.resolve("prometheus/alerts.test.yml"));
    }

    @Test
    void every_alert_links_to_its_section_of_the_manual_and_gives_the_same_advice()
            throws IOException {
        String rules = Files.readString(Integrations.DIRECTORY.resolve("prometheus/alerts.yml"));
        String manual = Files.readString(Path.of("../docs/reference/alerts.md"));
        Map<String, String> given = new TreeMap<>();
        for (MatchResult rule : ALERT.matcher(rules).results().toList()) {
            given.put(rule.group(1), rule.group(2).replace("{{ $labels.scope }}", "demo"));
            assertThat(rule.group(3))
                    .endsWith("/reference/alerts.md#" + rule.group(1).toLowerCase(Locale.ROOT));
        }
        Map<String, String> documented = new TreeMap<>();
        for (MatchResult section : SECTION.matcher(manual).results().toList()) {
            String advice = LINK.matcher(section.group(2)).replaceAll("$1");
            documented.put(section.group(1), advice.strip().replace('\n', ' '));
        }

        assertThat(given).isNotEmpty().isEqualTo(documented);
    }

    @Test
    @Tag("integration")
    void prometheus_accepts_the_scrape_configuration() throws Exception {
        String jobs = Files.readString(Integrations.DIRECTORY.resolve("prometheus/scrape.yml"));
        promtool(
                "check",
                "config",
                Files.writeString(folder.resolve("prometheus.yml"), "scrape_configs:\n" + jobs));
    }

    @Test
    @Tag("integration")
    void every_dashboard_panel_has_a_valid_prometheus_query() throws Exception {
        Object dashboard =
                Json.parseObject(
                        Files.readString(Integrations.DIRECTORY.resolve("grafana/dashboard.json")));
        List<Object> rules = new ArrayList<>();
        for (Object panel : (List<?>) part(dashboard, "panels")) {
            for (Object target : (List<?>) part(panel, "targets")) {
                rules.add(Map.of("record", "panel:" + rules.size(), "expr", part(target, "expr")));
            }
        }
        assertThat(rules).hasSizeGreaterThan(5);
        Map<String, Object> file =
                Map.of("groups", List.of(Map.of("name", "dashboard", "rules", rules)));
        promtool(
                "check",
                "rules",
                Files.writeString(folder.resolve("rules.yml"), Json.compact(file)));
    }

    private static Object part(Object tree, String key) {
        return Objects.requireNonNull(((Map<?, ?>) tree).get(key), key);
    }

    @Test
    @Tag("integration")
    void keepalived_understands_its_configuration() throws Exception {
        String keepalived = Programs.unpacked("keepalived", "bin/keepalived").toString();

        Result ended =
                new Shell(Integrations.DIRECTORY, Map.of())
                        .attempt("", keepalived, "-t", "-f", "keepalived/keepalived.conf");

        // Its exit code says nothing where it may not read the system's settings.
        assertThat(ended.both()).doesNotContain("keepalived.conf");
    }

    @ParameterizedTest
    @ValueSource(strings = {"prometheus/alerts.yml", "grafana/dashboard.json"})
    void every_metric_in_use_is_exported_by_the_members(String file) throws IOException {
        String page =
                Files.readString(
                        Path.of(
                                "../rest-api/src/main/java/io/tamada/rest/format/MetricsText.java"));

        String script = Files.readString(Integrations.DIRECTORY.resolve("tamada-backup"));

        assertThat(
                        METRIC.matcher(Files.readString(Integrations.DIRECTORY.resolve(file)))
                                .results()
                                .map(MatchResult::group))
                .filteredOn(metric -> !script.contains("# TYPE " + metric + " "))
                .isNotEmpty()
                .allSatisfy(metric -> assertThat(page).contains("\"" + metric + "\""));
    }
}
