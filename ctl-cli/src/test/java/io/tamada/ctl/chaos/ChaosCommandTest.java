package io.tamada.ctl.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ctl.Bench;
import io.tamada.ctl.Golden;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Paint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChaosCommandTest {

    private static final long SECOND = 1_000_000_000L;

    @TempDir Path home;
    private Bench bench;

    @BeforeEach
    void begin() {
        bench = new Bench(home).pair();
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void onlyTestClustersAreTouched() {
        Bench.Ran ran = bench.run("chaos batman --force");
        assertThat(ran.err()).startsWith("Error: batman is not marked as a test cluster.");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.members.requests()).isEmpty();
    }

    @Test
    void itAsksFirst() {
        bench.key("config", "{\"chaos\":\"allowed\"}");
        Bench.Ran ran = bench.run("chaos batman switchover", "n");
        assertThat(ran.out()).contains("Are you sure you want to do this to batman? [y/N]: ");
        assertThat(ran.err()).isEqualTo("Error: Aborted chaos\n");
    }

    @Test
    void anUnknownFaultIsAnError() {
        bench.key("config", "{\"chaos\":\"allowed\"}");
        Bench.Ran ran = bench.run("chaos batman earthquake");
        assertThat(ran.err())
                .startsWith("Error: 'earthquake' is no fault; there are switchover, restart,")
                .hasLineCount(1);
        assertThat(ran.code()).isEqualTo(1);
    }

    /// Acknowledged every tenth of a second, from one second to another.
    private static List<ChaosWriter.Row> rows(long firstId, double from, double until) {
        return LongStream.range(0, Math.round((until - from) * 10))
                .mapToObj(i -> {
                    long at = Math.round((from + i / 10.0) * SECOND);
                    return new ChaosWriter.Row(firstId + i, at, at + SECOND / 100);
                })
                .toList();
    }

    @Test
    void theGapIsTheLongestTimeWithoutAnAcknowledgedRow() {
        ChaosEvidence evidence = new ChaosEvidence(List.of(rows(0, 0, 5), rows(1000, 7, 9)));
        assertThat(evidence.gap(0, 9 * SECOND)).isEqualTo(Duration.ofMillis(2100));
        assertThat(evidence.gap(0, 20 * SECOND)).isEqualTo(Duration.ofMillis(11_090));
    }

    @Test
    void aHandOverIsNoOverlapAndTwoPrimariesAre() {
        assertThat(new ChaosEvidence(List.of(rows(0, 0, 5), rows(1000, 5, 9))).overlap())
                .isEqualTo(Duration.ZERO);
        Duration overlap = new ChaosEvidence(List.of(rows(0, 0, 5), rows(1000, 3, 9))).overlap();
        assertThat(overlap).isBetween(Duration.ofMillis(1500), Duration.ofSeconds(2));
        assertThat(new ChaosEvidence(List.of(rows(1000, 3, 9), rows(0, 0, 5))).overlap())
                .isEqualTo(overlap);
    }

    @Test
    void whatIsNotThereAnyMoreIsLost() {
        ChaosEvidence evidence = new ChaosEvidence(List.of(rows(0, 0, 0.3), rows(1000, 1, 1.2)));
        assertThat(evidence.lost(Set.of(0L, 1L, 1000L, 1001L))).isEqualTo(1);
    }

    @Test
    void theReport() {
        List<ChaosRun.Result> results =
                List.of(
                        new ChaosRun.Result(
                                ChaosFault.SWITCHOVER,
                                "pg0",
                                "pg1",
                                Duration.ofMillis(310),
                                0,
                                Duration.ofSeconds(4)),
                        new ChaosRun.Result(
                                ChaosFault.KILL_MEMBER,
                                "pg1",
                                "nobody",
                                Duration.ofSeconds(200),
                                12,
                                null));
        Golden.check(
                "chaos",
                OutputFormat.PRETTY.render(ChaosCommand.table(results), "", false)
                        + VerdictText.text(
                                ChaosCommand.promises(results, Duration.ofMillis(20), true),
                                Paint.NONE));
    }
}
