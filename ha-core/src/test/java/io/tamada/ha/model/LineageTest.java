package io.tamada.ha.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LineageTest {

    /// Timeline 3 was skipped.
    private static final Lineage CLUSTER = Lineage.parse("1@0/0 2@0/100#7 4@0/200#9");

    @ParameterizedTest
    @CsvSource({
        "1@0/0,                     0/100, false, false",
        "1@0/0,                     0/101, false, true",
        "1@0/0 2@0/100#7,           0/200, false, false",
        "1@0/0 2@0/100,             0/200, false, false",
        "1@0/0 2@0/100#8,           0/180, true,  true",
        "1@0/0 2@0/F0,              0/180, true,  true",
        "1@0/0 2@0/100#7 3@0/200#8, 0/280, false, true",
        "2@0/100#7 4@0/200#9,       9/0,   false, false",
        "4@0/200#9 5@0/300#10,      9/0,   false, false",
        "2@0/100#8 5@0/300#10,      9/0,   true,  true",
        "unknown,                   9/0,   false, false"
    })
    void wal_outside_the_history_is_recognized(
            String other, String end, boolean conflicts, boolean excluded) {
        assertThat(CLUSTER.conflictsWith(Lineage.parse(other))).isEqualTo(conflicts);
        assertThat(CLUSTER.excludes(Lineage.parse(other), Lsn.parse(end))).isEqualTo(excluded);
    }

    @Test
    void a_timeline_before_the_published_ones_is_not_excluded() {
        assertThat(
                        Lineage.parse("4@0/200#9 5@0/300#10")
                                .excludes(Lineage.parse("1@0/0 2@0/100#7"), Lsn.of(1)))
                .isFalse();
    }

    @Test
    void the_text_is_read_back() {
        assertThat(CLUSTER.timeline()).isEqualTo(4);
        assertThat(Lineage.parse(CLUSTER.toString())).isEqualTo(CLUSTER);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0@0/0",
                "1@0/0 ",
                "2@FFFFFFFF/0",
                "2@0/1#-1",
                "99999999999@0/0",
                "2@0/1#99999999999999999999"
            })
    void invalid_text_is_unknown(String text) {
        assertThat(Lineage.parse(text)).isEqualTo(Lineage.UNKNOWN);
    }
}
