package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RepairSpaceTest {
    private static final long MB = 1 << 20;

    @Test
    void old_segments_make_room_for_the_last_batch() {
        assertThat(new RepairSpace(200 * MB, 180 * MB, 0, 17).leastForRewind(0)).isEqualTo(20 * MB);
    }

    @Test
    void earlier_batches_need_room_before_anything_is_removed() {
        assertThat(new RepairSpace(5000 * MB, 5000 * MB, 0, 14).leastForRewind(0))
                .isEqualTo(4000 * MB);
    }

    @Test
    void before_version_14_everything_is_removed_first() {
        assertThat(new RepairSpace(5000 * MB, 5000 * MB, 0, 13).leastForRewind(0)).isZero();
    }

    @Test
    void dropped_tables_and_logs_may_make_room_but_an_optional_copy_does_not_rely_on_that() {
        RepairSpace space = new RepairSpace(500 * MB, 100 * MB, -300 * MB, 17);
        assertThat(space.leastForRewind(100 * MB)).isZero();
        assertThat(space.expected()).isEqualTo(400 * MB);
    }

    @Test
    void larger_tables_need_room_too() {
        assertThat(new RepairSpace(100 * MB, 100 * MB, 300 * MB, 17).expected())
                .isEqualTo(300 * MB);
    }
}
