package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimelineSwitchFilesTest {

    private static final long SIZE = 16 << 20;

    private static TimelineHistory.Switch end(int timeline, long position) {
        return new TimelineHistory.Switch(Timeline.of(timeline), Lsn.of(position), "", null, null);
    }

    private static String segment(int timeline, int number) {
        return "%08X%016X".formatted(timeline, number);
    }

    @Test
    void a_segment_belongs_to_the_timeline_that_completed_it() {
        var history =
                new TimelineHistory(
                        List.of(end(1, 3 * SIZE + 100), end(2, 3 * SIZE + 900), end(3, 5 * SIZE)));

        assertThat(TimelineSwitchFiles.of(history, Timeline.of(5), SIZE))
                .containsExactly(
                        new TimelineSwitchFiles(
                                2,
                                List.of(segment(1, 2), "00000002.history"),
                                List.of(segment(1, 2), segment(1, 1)),
                                segment(3, 3)),
                        new TimelineSwitchFiles(
                                3,
                                List.of(segment(1, 2), "00000003.history"),
                                List.of(segment(1, 2), segment(1, 1)),
                                segment(3, 3)),
                        new TimelineSwitchFiles(
                                5,
                                List.of(segment(3, 4), "00000004.history", "00000005.history"),
                                List.of(segment(3, 4), segment(3, 3), segment(1, 1)),
                                segment(5, 5)));
    }
}
