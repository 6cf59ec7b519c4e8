package io.tamada.ctl.command;

import io.tamada.client.ClientException;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that repeat a command.
final class WatchOptions {

    private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(2);
    private static final String CLEAR_SCREEN = "\033[2J\033[H";

    @Option(names = "-W", description = "Repeat every 2 seconds.")
    private boolean repeat;

    @Option(
            names = {"-w", "--watch"},
            paramLabel = "SECONDS",
            description = "Repeat at this interval.")
    private @Nullable Double seconds;

    /// Runs the command once, or repeatedly until it is interrupted. An error ends a single run; a
    /// repeated run prints it and continues.
    void repeat(Ctl ctl, Runnable round) {
        Duration period = period();
        if (period == null) {
            round.run();
            return;
        }
        do {
            if (ctl.console().isTerminal()) {
                ctl.console().print(CLEAR_SCREEN);
            }
            try {
                round.run();
            } catch (ClientException e) {
                ctl.console().printError("Error: " + CtlError.text(e));
            }
        } while (ctl.host().sleeper().sleep(period));
    }

    private @Nullable Duration period() {
        Double given = seconds;
        if (given == null || given == 0) {
            return repeat ? DEFAULT_PERIOD : null;
        }
        if (!(given > 0) || given > Duration.ofDays(1).toSeconds()) {
            throw new CtlError("--watch must be between 0 and 86400 seconds, not " + given);
        }
        return Duration.ofMillis(Math.max(1, Math.round(given * 1000)));
    }
}
