package io.tamada.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ctl.CtlFixture;
import io.tamada.ctl.Golden;
import io.tamada.ctl.chaos.ChaosFault;
import io.tamada.ctl.chaos.ChaosReport;
import io.tamada.ctl.chaos.ChaosRun;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Colors;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChaosCommandTest {

    @TempDir Path home;
    private CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void only_test_clusters_are_touched() {
        CtlFixture.CommandRun ran = bench.run("chaos batman --force");
        assertThat(ran.err()).startsWith("Error: batman is not marked as a test cluster.");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.members.requests()).isEmpty();
    }

    @Test
    void chaos_asks_for_confirmation() {
        bench.key("config", "{\"chaos\":\"allowed\"}");
        CtlFixture.CommandRun ran = bench.run("chaos batman switchover", "n");
        assertThat(ran.out())
                .contains("Are you sure you want to inject these faults into batman? [y/N]: ");
        assertThat(ran.err()).isEqualTo("Error: Aborted chaos\n");
    }

    @Test
    void an_unknown_fault_is_an_error() {
        bench.key("config", "{\"chaos\":\"allowed\"}");
        CtlFixture.CommandRun ran = bench.run("chaos batman earthquake");
        assertThat(ran.err())
                .startsWith(
                        "Error: Unknown fault 'earthquake'; valid faults are switchover, restart,")
                .hasLineCount(1);
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void the_report_shows_each_fault_and_guarantee() {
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
                                null,
                                Duration.ofSeconds(200),
                                12,
                                null));
        Golden.check(
                "chaos",
                OutputFormat.PRETTY.render(ChaosCommand.table(results, true), "", false)
                        + VerdictText.text(
                                new ChaosReport(results, Duration.ofMillis(20), true).verdicts(),
                                Colors.NONE));
        assertThat(OutputFormat.JSON.render(ChaosCommand.table(results, false), "", false))
                .contains(
                        "\"Hit\": \"pg1\", \"Then leads\": \"nobody\"",
                        "\"Whole after\": \"never\"");
    }
}
