package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.os.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which exits are crashes, however a probe and a task interleave.
class ServerRunTest {

    private final ServerRun run = new ServerRun();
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
    void aServerThatEndsByItselfHasCrashed() throws Exception {
        run.seenUp(server);

        end();

        assertThat(run.hasCrashed()).isTrue();
    }

    @Test
    void oneThatWasToldToStopHasNotEvenWhenALookFoundItBefore() throws Exception {
        run.stops(server);
        run.seenUp(server);

        end();

        assertThat(run.hasCrashed()).isFalse();
    }

    @Test
    void oneThatWasStartedWhileALookFoundNothingHasNot() {
        run.seenUp(server);

        assertThat(run.hasCrashed()).isFalse();
    }
}
