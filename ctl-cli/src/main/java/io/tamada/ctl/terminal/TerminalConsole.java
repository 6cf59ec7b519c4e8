package io.tamada.ctl.terminal;

import io.tamada.ctl.CtlError;
import io.tamada.io.file.InputReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The standard streams of the process.
public final class TerminalConsole implements Console {

    private static final String ERASE_LINE = "\r\033[2K";

    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;
    private boolean progressShown;

    public TerminalConsole(InputStream in, PrintStream out, PrintStream err) {
        this.in = in;
        this.out = out;
        this.err = err;
    }

    @Override
    public synchronized void print(String text) {
        clearProgress();
        out.print(text);
        if (out.checkError()) {
            throw new CtlError.OutputClosed();
        }
    }

    @Override
    public synchronized void printError(String line) {
        clearProgress();
        err.println(line);
        err.flush();
    }

    @Override
    public @Nullable String readLine() {
        try {
            return InputReader.line(in);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    public @Nullable String readHidden() {
        java.io.Console terminal = terminal();
        if (terminal == null) {
            return readLine();
        }
        char[] typed = terminal.readPassword();
        return typed == null ? null : new String(typed);
    }

    @Override
    public String readAll() {
        try {
            return InputReader.text(in);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    public boolean isTerminal() {
        return terminal() != null;
    }

    /// Runs `stty`, because Java cannot query the size of the terminal and shells do not export
    /// `COLUMNS`.
    @Override
    public int columns() {
        try {
            Process stty =
                    new ProcessBuilder("stty", "size")
                            .redirectInput(ProcessBuilder.Redirect.INHERIT)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            try (BufferedReader size = stty.inputReader()) {
                String line = stty.waitFor(Duration.ofSeconds(2)) ? size.readLine() : null;
                if (line != null && line.matches("\\d+ [1-9]\\d{1,3}")) {
                    return Integer.parseInt(line.substring(line.indexOf(' ') + 1));
                }
            } finally {
                stty.destroy();
            }
        } catch (IOException _) { // The usual width applies.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return Console.super.columns();
    }

    /// Since JDK 25, `System.console()` again returns null without a terminal.
    @SuppressWarnings("SystemConsoleNull")
    private static java.io.@Nullable Console terminal() {
        java.io.Console found = System.console();
        return found != null && found.isTerminal() ? found : null;
    }

    @Override
    public synchronized void progress(String text) {
        if (!isTerminal()) {
            return;
        }
        clearProgress();
        if (!text.isEmpty()) {
            err.print(text);
            err.flush();
            progressShown = true;
        }
    }

    private void clearProgress() {
        if (progressShown) {
            err.print(ERASE_LINE);
            err.flush();
            progressShown = false;
        }
    }

    private static CtlError unreadable(IOException e) {
        return new CtlError("standard input: " + CtlError.text(e));
    }
}
