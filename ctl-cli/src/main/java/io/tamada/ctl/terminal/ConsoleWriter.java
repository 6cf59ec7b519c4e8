package io.tamada.ctl.terminal;

import java.io.Writer;
import java.util.function.Consumer;

/// Forwards the output of the command line parser to a [Console].
public final class ConsoleWriter extends Writer {

    private final Consumer<String> target;
    private final StringBuilder pending = new StringBuilder();

    public ConsoleWriter(Consumer<String> target) {
        this.target = target;
    }

    @Override
    public void write(char[] text, int offset, int length) {
        pending.append(text, offset, length);
    }

    @Override
    public void flush() {
        if (!pending.isEmpty()) {
            target.accept(pending.toString());
            pending.setLength(0);
        }
    }

    @Override
    public void close() {
        flush();
    }
}
