package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchCommandTest {

    @TempDir Path home;
    private CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
        position(50331744);
    }

    @AfterEach
    void end() {
        bench.close();
    }

    private void position(long received) {
        bench.members.answer(
                "GET /patroni",
                200,
                "{\"state\":\"running\",\"xlog\":{\"received_location\":" + received + "}}");
    }

    @Test
    void without_a_terminal_each_change_is_a_line() {
        bench.whileWaiting(1, () -> bench.key("leader", "pg1"));
        assertThat(bench.run("watch").out())
                .isEqualTo(
                        """
                        2026-11-23 18:00:00  leader: pg0
                        2026-11-23 18:00:00  pg0: leader, running, timeline 1
                        2026-11-23 18:00:00  pg1: replica, streaming, timeline 1
                        2026-11-23 18:00:01  leader: pg0 -> pg1
                        2026-11-23 18:00:01  pg0: leader, running, timeline 1 -> replica, running, timeline 1
                        2026-11-23 18:00:01  pg1: replica, streaming, timeline 1 -> leader, running, timeline 1
                        """);
    }

    @Test
    void on_a_terminal_the_screen_is_drawn_anew() {
        bench.onTerminal();
        bench.whileWaiting(1, () -> bench.key("config", "{\"pause\":true}"));
        String out = bench.run("watch").out();
        String last = out.substring(out.lastIndexOf("\033[H") + 3);
        Golden.check("watch", last.replace("\033[K", "").replace("\033[J", ""));
    }
}
