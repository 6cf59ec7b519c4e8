package io.tamada.node.log;

/// A destination for log lines. Used by a single thread.
public interface LogSink extends AutoCloseable {

    /// Writes a line. A line that cannot be written is lost, because logging must not stop the
    /// agent.
    void write(String line);

    void flush();

    @Override
    void close();
}
