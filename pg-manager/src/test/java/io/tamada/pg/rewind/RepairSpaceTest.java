package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RepairSpaceTest {
    private static final long MB = 1 << 20;

    @Test
    void oldSegmentsMakeRoomForTheLastBatch() {
        assertThat(new RepairSpace(200 * MB, 180 * MB, 0, 17).leastForRewind(0)).isEqualTo(20 * MB);
    }

    @Test
    void earlierBatchesNeedRoomBeforeAnythingIsRemoved() {
        assertThat(new RepairSpace(5000 * MB, 5000 * MB, 0, 14).leastForRewind(0))
                .isEqualTo(4000 * MB);
    }

    @Test
    void beforeVersion14EverythingIsRemovedFirst() {
        assertThat(new RepairSpace(5000 * MB, 5000 * MB, 0, 13).leastForRewind(0)).isZero();
    }

    @Test
    void droppedTablesAndLogsMayMakeRoomButAnOptionalCopyDoesNotRelyOnThat() {
        RepairSpace space = new RepairSpace(500 * MB, 100 * MB, -300 * MB, 17);
        assertThat(space.leastForRewind(100 * MB)).isZero();
        assertThat(space.expected()).isEqualTo(400 * MB);
    }

    @Test
    void largerTablesNeedRoomToo() {
        assertThat(new RepairSpace(100 * MB, 100 * MB, 300 * MB, 17).expected())
                .isEqualTo(300 * MB);
    }
}
