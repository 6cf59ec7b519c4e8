package io.tamada.pg.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.port.internal.ServerAction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ActionsTest {

    private final List<ServerAction> journal = new ArrayList<>();

    private Actions actions(boolean paused) {
        Actions actions = new Actions(() -> paused);
        var _ = actions.reportTo(journal::add);
        return actions;
    }

    @Test
    void the_journal_gets_what_was_affected_and_why() {
        var _ =
                actions(false)
                        .perform(Action.DROP_SLOT, "nobody needs it", () -> List.of("a", "b"));
        var _ = actions(false).perform(Action.DROP_SLOT, "it is gone already", List::of);

        assertThat(journal)
                .containsExactly(
                        new ServerAction(
                                "drop_slot",
                                "drop a replication slot: a, b",
                                "nobody needs it",
                                null));
    }

    @Test
    void a_pause_skips_only_the_actions_that_it_forbids() {
        List<Action> ran = new ArrayList<>();
        for (Action action : List.of(Action.DROP_SLOT, Action.KILL_SERVER)) {
            var _ =
                    actions(true)
                            .perform(
                                    action,
                                    "",
                                    () -> {
                                        ran.add(action);
                                        return List.of("one");
                                    });
        }

        assertThat(ran).containsExactly(Action.KILL_SERVER);
        assertThat(journal).extracting(ServerAction::id).containsExactly("kill_server");
    }

    @Test
    void a_failure_reaches_the_caller_and_the_journal() {
        Effect<IOException> failing =
                () -> {
                    throw new IOException("read-only file system");
                };

        assertThatThrownBy(() -> actions(false).perform(Action.DELETE_DATA, "a clone", failing))
                .isInstanceOf(IOException.class);
        assertThat(journal)
                .extracting(ServerAction::failure)
                .containsExactly("read-only file system");
    }
}
