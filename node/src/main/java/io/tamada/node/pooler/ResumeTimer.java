package io.tamada.node.pooler;

import io.tamada.pg.os.Command;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// A process that sends `RESUME` if the agent is killed, or does not cancel it in time.
final class ResumeTimer {

    /// A shell script that runs the given command after a timeout, or when its input ends without
    /// the word `cancel`. It runs the command twice, in case the agent died while a `PAUSE` was
    /// still in transit.
    private static final String SCRIPT =
            """
            trap '' HUP INT TERM
            seconds=$1
            shift
            [ "$(timeout -s KILL "$seconds" cat)" = cancel ] && exit
            timeout -s KILL 5 "$@"
            sleep 3
            timeout -s KILL 5 "$@"
            """;

    private final Process process;

    /// Starts the timer.
    ///
    /// @param psql the program with its connection settings
    ResumeTimer(Command psql, Duration timeout) throws IOException {
        String seconds = Long.toString(timeout.toSeconds() + 1);
        Command script =
                Command.of("sh", "-c", SCRIPT, "pgbouncer-resume", seconds)
                        .plus(psql.plus(List.of("-c", "RESUME")).argv())
                        .with(psql.environment());
        process =
                PsqlSession.builder(script)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
    }

    void cancel() {
        end("cancel");
    }

    void fire() {
        end("");
    }

    private void end(String word) {
        try (OutputStream input = process.getOutputStream()) {
            input.write(word.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException _) {
            // It has fired already.
        }
    }
}
