package io.tamada.ctl.terminal;

import io.tamada.ctl.CtlError;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Interactive prompts, in the format that scripts expect: `<label> [<default>]: `. A question has
/// `y/N` in the brackets.
public record Dialogue(Console console) {

    /// How often a prompt is repeated after invalid input.
    private static final int TRIES_MAX = 100;

    /// Asks for a text. An empty answer takes the default; without a default the question is
    /// repeated.
    public String ask(String label, @Nullable String defaultValue) {
        for (int i = 0; i < TRIES_MAX; i++) {
            console.print(
                    defaultValue == null ? label + ": " : label + " [" + defaultValue + "]: ");
            String answer = answered(console.readLine());
            if (!answer.isEmpty()) {
                return answer;
            }
            if (defaultValue != null) {
                return defaultValue;
            }
        }
        throw new CtlError.Aborted();
    }

    /// Asks yes or no; an empty answer is no.
    public boolean confirm(String question) {
        for (int i = 0; i < TRIES_MAX; i++) {
            console.print(question + " [y/N]: ");
            switch (answered(console.readLine()).toLowerCase(Locale.ROOT)) {
                case "y", "yes", "t", "true", "1", "on" -> {
                    return true;
                }
                case "n", "no", "f", "false", "0", "off", "" -> {
                    return false;
                }
                default -> console.line("Error: invalid input");
            }
        }
        throw new CtlError.Aborted();
    }

    /// Prompts for a text without echo.
    public String askHidden(String label) {
        console.print(label + ": ");
        return answered(console.readHidden());
    }

    private static String answered(@Nullable String line) {
        if (line == null) {
            throw new CtlError.Aborted();
        }
        return line.strip();
    }
}
