package io.tamada.ctl.terminal;

import org.jspecify.annotations.Nullable;

/// The input and output of the tool. Tests replace it to answer prompts.
public interface Console {

    /// Writes the text to standard output unchanged.
    ///
    /// @throws io.tamada.ctl.CtlError.OutputClosed if standard output is closed
    void print(String text);

    /// Writes a line to standard error.
    void printError(String line);

    /// Reads a line from standard input, without the line terminator; null at the end of the input.
    @Nullable String readLine();

    /// Like [#readLine()], without echo on a terminal.
    @Nullable String readHidden();

    /// Reads the rest of standard input.
    String readAll();

    /// Whether standard output is a terminal, which enables colors, screen clearing and progress.
    boolean isTerminal();

    /// The width of the terminal.
    default int columns() {
        return 80;
    }

    /// Replaces the progress line; an empty text removes it. It is shown only on a terminal.
    void progress(String text);

    default void line(String text) {
        print(text + "\n");
    }
}
