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
    void keys_changed_after_a_revision_are_reported() throws Exception {
        changes.changed(6, List.of("b"));
        changes.changed(7, List.of("c"));
        assertThat(changes.await(5, 0)).isEqualTo(new RaftReply.Changes(7, List.of("b", "c")));
        assertThat(changes.await(7, 0)).isEqualTo(new RaftReply.Changes(7, List.of()));
    }

    @Test
    void a_revision_of_an_earlier_group_is_not_waited_for() throws Exception {
        assertThat(changes.await(900, Integer.MAX_VALUE))
                .isEqualTo(new RaftReply.Changes(5, List.of()));
    }

    /// No keys stand for any.
    @Test
    void nothing_is_left_out_when_a_snapshot_came_in_between() throws Exception {
        changes.changed(100, List.of());
        changes.changed(101, List.of("b"));
        assertThat(changes.await(50, 0)).isEqualTo(new RaftReply.Changes(101, List.of()));
        assertThat(changes.await(100, 0)).isEqualTo(new RaftReply.Changes(101, List.of("b")));
    }
}
