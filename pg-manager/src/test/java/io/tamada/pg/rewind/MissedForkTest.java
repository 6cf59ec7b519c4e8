package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.format.DataDirectory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissedForkTest {

    @ParameterizedTest
    @CsvSource({
        "1, '',                3, 1@0/5 2@0/9,       false",
        "1, '',                3, 1@0/9 2@0/5,       true",
        "2, 1@0/9,             3, 1@0/9 2@0/5,       false",
        "2, 1@0/9,             4, 1@0/9 2@0/A 3@0/5, true",
        "4, 1@0/4,             3, 1@0/9 2@0/5,       false",
        "4, 1@0/7,             3, 1@0/9 2@0/5,       true",
        "3, 1@0/9 2@0/5,       4, 1@0/7,             true",
        "3, 1@0/9 2@0/5,       4, 1@0/9 2@0/5 3@0/7, false",
        "3, 1@0/9 2@0/5,       3, 1@0/9 2@0/5,       false"
    })
    void a_rewind_misses_a_fork_before_the_end_of_the_last_common_timeline(
            int ours, String ourLines, int theirs, String theirLines, boolean missed) {
        assertThat(
                        Fork.isMissedByRewind(
                                Timeline.of(ours),
                                history(ourLines),
                                Timeline.of(theirs),
                                history(theirLines)))
                .isEqualTo(missed);
    }

    private static TimelineHistory history(String lines) {
        return DataDirectory.parseHistory(lines.replace(' ', '\n').replace('@', '\t'));
    }
}
