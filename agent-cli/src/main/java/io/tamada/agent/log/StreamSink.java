package io.tamada.agent.log;

import io.tamada.node.log.LogSink;
import java.io.PrintStream;

/// Writes lines to a stream that it does not close, such as stderr.
record StreamSink(PrintStream out) implements LogSink {

    @Override
    public void write(String line) {
        out.print(line);
    }

    @Override
    public void flush() {
        out.flush();
    }

    @Override
    public void close() {
        out.flush();
    }
}
