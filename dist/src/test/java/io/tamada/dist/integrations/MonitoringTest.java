package io.tamada.dist.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.dist.Programs;
import io.tamada.dist.integrations.Program.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Alerts, dashboard and the virtual address's configuration.
class MonitoringTest {

    private static final Pattern METRIC = Pattern.compile("\\b(patroni|tamada)_[a-z_]+\\b");

    @TempDir private Path folder;

    private static void promtool(String task, String kind, Path file) throws Exception {
        Path program = Programs.unpacked("prometheus", "usr/bin/promtool");
        Ended ended = Program.run(program.toString(), task, kind, file.toString());
        assertThat(ended.code()).as(ended.output()).isZero();
    }

    @Test
    @Tag("integration")
    void thePrometheusRulesAlertWhenTheyShould() throws Exception {
        promtool("test", "rules", Program.INTEGRATIONS.resolve("prometheus/alerts.test.yml"));
    }

    @Test
    @Tag("integration")
    void prometheusTakesItsTargets() throws Exception {
        String jobs = Files.readString(Program.INTEGRATIONS.resolve("prometheus/scrape.yml"));
        promtool(
                "check",
                "config",
                Files.writeString(folder.resolve("prometheus.yml"), "scrape_configs:\n" + jobs));
    }

    @Test
    @Tag("integration")
    void everyPanelOfTheDashboardAsksWhatPrometheusUnderstands() throws Exception {
        Object dashboard =
                Json.parseObject(
                        Files.readString(Program.INTEGRATIONS.resolve("grafana/dashboard.json")));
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
    void keepalivedUnderstandsItsConfiguration() throws Exception {
        String keepalived = Programs.unpacked("keepalived", "bin/keepalived").toString();

        Ended ended = Program.run(keepalived, "-t", "-f", "keepalived/keepalived.conf");

        // Its exit code says nothing where it may not read the system's settings.
        assertThat(ended.output()).doesNotContain("keepalived.conf");
    }

    @ParameterizedTest
    @ValueSource(strings = {"prometheus/alerts.yml", "grafana/dashboard.json"})
    void everyMetricIsOneThatMembersHave(String file) throws IOException {
        String page =
                Files.readString(
                        Path.of(
                                "../rest-api/src/main/java/io/tamada/rest/format/MetricsText.java"));

        assertThat(
                        METRIC.matcher(Files.readString(Program.INTEGRATIONS.resolve(file)))
                                .results()
                                .map(MatchResult::group))
                .isNotEmpty()
                .allSatisfy(metric -> assertThat(page).contains("\"" + metric + "\""));
    }
}
