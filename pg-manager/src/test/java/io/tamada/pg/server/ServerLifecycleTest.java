package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.os.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which exits are crashes, however a probe and a task interleave.
class ServerLifecycleTest {

    private final ServerLifecycle run = new ServerLifecycle();
    private final Process program = start();
    private final OsProcess server = Objects.requireNonNull(OsProcess.of(program.pid()));

    private static Process start() {
        try {
            return new ProcessBuilder("sleep", "600").start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void end() throws InterruptedException {
        program.destroyForcibly().waitFor();
    }

    @Test
    void a_server_that_ends_by_itself_has_crashed() throws Exception {
        run.seenUp(server);

        end();

        assertThat(run.hasCrashed()).isTrue();
    }

    @Test
    void a_requested_stop_is_not_a_crash_even_with_a_concurrent_probe() throws Exception {
        run.expectStop(server);
        run.seenUp(server);

        end();

        assertThat(run.hasCrashed()).isFalse();
    }

    @Test
    void a_server_started_during_a_probe_has_not_crashed() {
        run.seenUp(server);

        assertThat(run.hasCrashed()).isFalse();
    }
}
