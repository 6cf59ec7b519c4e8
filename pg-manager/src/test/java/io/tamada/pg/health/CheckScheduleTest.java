package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.TestServer;
import io.tamada.pg.os.Background;
import io.tamada.testkit.internal.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CheckScheduleTest {

    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Finding FOUND = AlarmCode.OTHER.finding("wrong", "correct it");

    private final ManualTime time = new ManualTime();
    private final CheckSchedule<String> schedule = new CheckSchedule<>(new Background(time), SOON);

    /// Reports the facts of its last run as the subject of a finding.
    private record Echo(String id, Object subject, @Nullable Duration pace)
            implements Check<String> {
        @Override
        public List<Finding> run(String facts) {
            return List.of(FOUND.about(id + " " + facts));
        }
    }

    /// Runs the due checks until exactly these findings are reported.
    private void await(String facts, String... subjects) {
        TestServer.awaitTrue(
                List.of(subjects).toString(),
                () -> {
                    schedule.start(facts);
                    return schedule.findings().stream()
                            .map(Finding::subject)
                            .toList()
                            .equals(List.of(subjects));
                });
    }

    @AfterEach
    void close() {
        schedule.close();
    }

    @Test
    void a_change_does_not_hurry_a_check_that_has_its_own_pace() {
        List<Echo> checks =
                List.of(
                        new Echo("query", "query", null),
                        new Echo("program", "program", Duration.ofMinutes(5)));
        schedule.update(checks, "before");
        time.advance(Duration.ofMinutes(5));
        await("first", "query first", "program first");

        schedule.update(checks, "after");
        schedule.runSoon();
        time.advance(SOON);
        await("second", "query second", "program first");

        time.advance(Duration.ofMinutes(5));
        await("third", "query third", "program third");
    }

    @Test
    void findings_end_when_the_subject_of_their_check_changes() {
        schedule.update(List.of(new Echo("gap", "timeline 1", null)), "");
        time.advance(SOON);
        await("first", "gap first");

        schedule.update(List.of(new Echo("gap", "timeline 1", null)), "");
        assertThat(schedule.findings()).hasSize(1);
        schedule.update(List.of(new Echo("gap", "timeline 2", null)), "");
        assertThat(schedule.findings()).isEmpty();
    }

    @Test
    void a_slow_check_that_hangs_delays_no_other() {
        Check<String> hanging =
                new Check<>() {
                    @Override
                    public List<Finding> run(String facts) throws InterruptedException {
                        new CountDownLatch(1).await();
                        return List.of();
                    }

                    @Override
                    public String id() {
                        return "hanging";
                    }

                    @Override
                    public boolean isSlow() {
                        return true;
                    }
                };
        schedule.update(List.of(hanging, new Echo("program", "program", SOON)), "");
        time.advance(SOON);

        await("first", "program first");
    }
}
