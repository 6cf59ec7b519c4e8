package io.tamada.ctl.terminal;

import io.tamada.client.OperationResult;
import io.tamada.client.ProgressListener;
import java.util.function.Consumer;

/// Shows the progress of an operation on the console.
///
/// @param steps prints a step
/// @param lost receives the result of each request that got no response
public record ConsoleProgress(
        Console console, Consumer<String> steps, Consumer<OperationResult> lost)
        implements ProgressListener {

    @Override
    public void step(String text) {
        steps.accept(text);
    }

    @Override
    public void unanswered(OperationResult result) {
        lost.accept(result);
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
