package io.tamada.pg.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.task.StopPlan.Sender;
import io.tamada.pg.task.StopPlan.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopPlanTest {

    private static final Duration STALL_LIMIT = Duration.ofSeconds(30);
    private static final Duration LOOK = Duration.ofMillis(500);
    private static final List<String> NAMES = List.of("reading", "unread", "logical");
    private static final Map<String, Sender> SENDERS =
            Map.of(
                    "reading", new Sender(0, null, false),
                    "unread", new Sender(1, null, true),
                    "logical", new Sender(2, "feed", false));

    private static @Nullable Duration seconds(@Nullable Integer value) {
        return value == null ? null : Duration.ofSeconds(value);
    }

    private static String text(List<Step> steps) {
        return steps.stream()
                .flatMap(step ->
                        switch (step) {
                            case Step.EndSenders(var senders, _) ->
                                    senders.stream().map(sender -> NAMES.get((int) sender.pid()));
                            case Step.EndArchiver _ -> Stream.of("archiver");
                            case Step.Escalate _ -> Stream.of("escalate");
                        })
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        // stalled, checkpoint written, to another site, senders, steps
        "1, false, false, reading unread logical, ''",
        "2, false, false, reading unread logical, unread logical",
        "2, false, false, unread logical, logical",
        "5, false, false, unread, unread",
        "5, false, false, reading, ''",
        "4, true, false, reading, ''",
        "5, true, false, reading unread, reading unread",
        "30, false, false, reading, escalate",
        "30, true, true, reading unread logical, logical",
        "32, true, true, reading unread, unread",
        "35, true, true, reading, reading",
        "60, true, true, reading, escalate"
    })
    void a_stall_terminates_blocking_senders_and_then_escalates(
            int stalled, boolean written, boolean toSite, String senders, String steps) {
        StopPlan.Facts facts =
                new StopPlan.Facts(
                        Duration.ofHours(1),
                        LOOK,
                        Duration.ofSeconds(stalled),
                        written ? Duration.ofMinutes(1) : null,
                        true,
                        false,
                        Stream.of(senders.split(" ")).map(SENDERS::get).toList());

        assertThat(text(new StopPlan(null, STALL_LIMIT, toSite).next(facts))).isEqualTo(steps);
    }

    @ParameterizedTest
    @CsvSource({
        // timeout, elapsed, since the checkpoint, archived later, idle receiver, steps
        ", 3600, , true, false, ''",
        "10, 9, , true, false, ''",
        "10, 10, , true, false, escalate",
        ", 1, , true, true, ''",
        ", 2, , true, true, escalate",
        ", 3, , true, true, ''",
        ", 9, 2, true, false, ''",
        ", 9, 3, true, false, archiver",
        ", 9, 4, true, false, ''",
        ", 9, 3, false, false, ''"
    })
    void a_shutdown_that_makes_progress_is_cut_short_only_by_its_limits(
            @Nullable Integer timeout,
            int elapsed,
            @Nullable Integer sinceCheckpoint,
            boolean archivedLater,
            boolean idleReceiver,
            String steps) {
        StopPlan.Facts facts =
                new StopPlan.Facts(
                        Duration.ofSeconds(elapsed),
                        LOOK,
                        Duration.ZERO,
                        seconds(sinceCheckpoint),
                        archivedLater,
                        idleReceiver,
                        List.copyOf(SENDERS.values()));

        assertThat(text(new StopPlan(seconds(timeout), STALL_LIMIT, false).next(facts)))
                .isEqualTo(steps);
    }

    @Test
    void the_last_check_is_at_the_timeout() {
        StopPlan plan = new StopPlan(Duration.ofMillis(1200), STALL_LIMIT, false);

        assertThat(plan.nextCheckIn(Duration.ofSeconds(1))).isEqualTo(Duration.ofMillis(200));
    }
}
