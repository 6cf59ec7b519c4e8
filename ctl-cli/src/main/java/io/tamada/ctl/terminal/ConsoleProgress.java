package io.tamada.ctl.terminal;

import io.tamada.client.ProgressListener;
import java.util.function.Supplier;

/// Shows the progress of an operation on the console.
///
/// @param prefix supplies the start of each step's line
public record ConsoleProgress(Console console, Supplier<String> prefix)
        implements ProgressListener {

    @Override
    public void step(String text) {
        console.line(prefix.get() + text);
    }

    @Override
    public void warning(String text) {
        console.printError("Warning: " + text);
    }

    @Override
    public void waiting(String text) {
        console.progress(text);
    }

    @Override
    public boolean showsWaiting() {
        return console.isTerminal();
    }
}
