package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which earlier changes the current leader reports to a watch.
class ChangeLogTest {

    private final ChangeLog changes = new ChangeLog();

    @BeforeEach
    void lead() {
        changes.changed(5, List.of("a"));
        changes.serve(true);
    }

    @Test
    void keysThatChangedAfterARevisionAreTold() throws Exception {
        changes.changed(6, List.of("b"));
        changes.changed(7, List.of("c"));
        assertThat(changes.await(5, 0)).isEqualTo(new Reply.Changes(7, List.of("b", "c")));
        assertThat(changes.await(7, 0)).isEqualTo(new Reply.Changes(7, List.of()));
    }

    @Test
    void aRevisionOfAnEarlierGroupIsNotWaitedFor() throws Exception {
        assertThat(changes.await(900, Integer.MAX_VALUE))
                .isEqualTo(new Reply.Changes(5, List.of()));
    }

    /// No keys stand for any.
    @Test
    void nothingIsLeftOutWhenASnapshotCameInBetween() throws Exception {
        changes.changed(100, List.of());
        changes.changed(101, List.of("b"));
        assertThat(changes.await(50, 0)).isEqualTo(new Reply.Changes(101, List.of()));
        assertThat(changes.await(100, 0)).isEqualTo(new Reply.Changes(101, List.of("b")));
    }
}
