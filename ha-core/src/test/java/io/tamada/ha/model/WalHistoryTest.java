package io.tamada.ha.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.internal.WalHistory;
import io.tamada.ha.model.internal.WalHistory.Relation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalHistoryTest {

    /// @param known a lineage, a bare timeline number, or null for nothing
    private static WalHistory of(@Nullable String known, @Nullable String end) {
        Timeline number =
                known != null && !known.contains("@") ? Timeline.of(Integer.parseInt(known)) : null;
        return WalHistory.of(Lineage.parse(known), number, end == null ? null : Lsn.parse(end));
    }

    @ParameterizedTest
    @CsvSource({
        "1@0/0,           0/5, 1@0/0,            0/9, CONTAINED, EXTENDS",
        "1,               0/5, 1,                0/5, CONTAINED, CONTAINED",
        "1,               0/5, 1@0/0 2@0/5,         , CONTAINED, EXTENDS",
        "1,               0/6, 1@0/0 2@0/5,         , FORKED,    FORKED",
        "1,               0/5, 1@0/0 2@0/9 3@0/5,   , CONTAINED, EXTENDS",
        "1,               0/6, 1@0/0 2@0/9 3@0/5,   , FORKED,    FORKED",
        "1@0/0 2@0/9,     0/A, 1@0/0 2@0/9 3@0/5,   , FORKED,    FORKED",
        "1@0/0 2@0/5,        , 1@0/0 3@0/5,         , FORKED,    FORKED",
        "1@0/0 2@0/5#7,   0/6, 1@0/0 2@0/5#8,    0/6, SAME_NUMBER_OTHER_PROMOTION, SAME_NUMBER_OTHER_PROMOTION",
        "1@0/0 2@0/4,     0/6, 1@0/0 2@0/5 3@0/9,   , SAME_NUMBER_OTHER_PROMOTION, SAME_NUMBER_OTHER_PROMOTION",
        "1@0/0 2@0/5#7,   0/6, 1@0/0 2@0/5,      0/7, CONTAINED, EXTENDS",
        "1,                  , 1@0/0 2@0/5,         , UNKNOWN,   UNKNOWN",
        "1,               0/5, 2@0/9 3@0/A,         , UNKNOWN,   UNKNOWN",
        "1,               0/5, 2,                0/9, UNKNOWN,   UNKNOWN",
        "1,               0/5, 1,                   , UNKNOWN,   UNKNOWN",
        " ,               0/5, 1,                0/9, UNKNOWN,   UNKNOWN"
    })
    void the_relation_of_two_histories_is_determined(
            @Nullable String one,
            @Nullable String oneEnd,
            String other,
            @Nullable String otherEnd,
            Relation forward,
            Relation back) {
        assertThat(of(one, oneEnd).relationTo(of(other, otherEnd))).isEqualTo(forward);
        assertThat(of(other, otherEnd).relationTo(of(one, oneEnd))).isEqualTo(back);
    }

    @Test
    void a_list_of_switches_shows_forks_and_skipped_numbers() {
        var first = new TimelineHistory.Switch(Timeline.FIRST, Lsn.of(5), "", null, null);
        WalHistory cluster = WalHistory.of(new TimelineHistory(List.of(first)), 3);

        assertThat(of("1", "0/5").relationTo(cluster)).isEqualTo(Relation.CONTAINED);
        assertThat(of("1", "0/6").relationTo(cluster)).isEqualTo(Relation.FORKED);
        assertThat(of("2", "0/6").relationTo(cluster)).isEqualTo(Relation.FORKED);
    }
}
