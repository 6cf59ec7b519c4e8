package io.tamada.rest.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.operations.health.HealthFacts;
import io.tamada.rest.Statuses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/metrics.md` from the response itself. Run it with
/// `-Dscenarios.rewrite` to update the page.
class MetricsReferenceTest {

    private static final String HEAD =
            """
            # Metrics

            Each member serves these at `GET /metrics`, in the Prometheus text format. Every sample has the labels `scope` and `name`. The metrics that
            begin with `patroni_` are Patroni's. [Alerts and a dashboard](../monitoring.md#prometheus-alerts) are shipped with the distribution.

            `MetricsReferenceTest` generates this page from the response.

            | Metric | Type | More labels | Meaning |
            |---|---|---|---|
            """;

    private static final Pattern FAMILY =
            Pattern.compile(
                    "(?m)^# HELP (\\w+) (.*)\n(?:# (Values.*)\n)?# TYPE \\w+ (\\w+)\n(?:\\1\\{(.*)})?");
    private static final Pattern LABEL = Pattern.compile(",(?!name=)(\\w+)=\"");

    @Test
    void the_page_lists_every_metric() throws IOException {
        MemberStatus standby =
                MemberStatus.builder(MemberName.of("pg1")).position(Lsn.of(1)).build();
        ClusterView view = ClusterView.builder().member(standby).build();
        HaStatus status = Statuses.primary().view(view).alarm("any").build();
        ClusterHealth health =
                ClusterHealth.of(
                        new HealthFacts("batman", view, status.settings(), true, Map.of()));
        String response = MetricsText.of(status, health, Instant.EPOCH, 0, Statuses.NOW).text();
        List<String> rows =
                FAMILY.matcher(response).results().map(MetricsReferenceTest::row).toList();
        assertThat(rows)
                .hasSameSizeAs(response.lines().filter(line -> line.startsWith("# TYPE")).toList());

        Path page = Path.of("../docs/reference/metrics.md");
        String wanted = HEAD + String.join("", rows);
        if (System.getProperty("scenarios.rewrite") != null) {
            Files.writeString(page, wanted);
        }
        assertThat(page).content().isEqualTo(wanted);
    }

    private static String row(MatchResult family) {
        String labels =
                LABEL.matcher(Objects.toString(family.group(5), ""))
                        .results()
                        .map(label -> "`" + label.group(1) + "`")
                        .collect(Collectors.joining(", "));
        String values = family.group(3) == null ? "" : " " + family.group(3) + ".";
        return "| `%s` | %s | %s | %s%s |\n"
                .formatted(family.group(1), family.group(4), labels, family.group(2), values);
    }
}
