package io.tamada.pg.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Starts a process that outlives the agent. It runs in its own session, is not a child of the
/// agent, and writes its output to a file.
public final class DetachedLauncher {

    /// The shell starts the process in the background, prints its PID and exits. `setsid` execs the
    /// command, so the PID stays the same.
    private static final String SCRIPT =
            "log=$1; shift; if command -v setsid >/dev/null 2>&1; then set -- setsid \"$@\"; fi; "
                    + "\"$@\" </dev/null >>\"$log\" 2>&1 & echo $!";

    private DetachedLauncher() {}

    /// Starts the process and returns immediately.
    ///
    /// @param output the file to which standard output and standard error are appended
    /// @param environment variables added to the agent's environment, from which the agent's own
    ///   variables are removed
    /// @return the process; null if it has already exited
    public static @Nullable OsProcess launch(
            List<String> argv, Path directory, Path output, Map<String, String> environment)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("/bin/sh", "-c", SCRIPT, "sh", output.toString());
        builder.command().addAll(argv);
        builder.directory(directory.toFile());
        CommandRunner.removeAgentVariables(builder.environment());
        builder.environment().keySet().removeIf(DetachedLauncher::isHiddenFromServer);
        builder.environment().putAll(environment);
        Process shell = builder.start();
        shell.getOutputStream().close();
        String pid =
                new String(shell.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                        .strip();
        try {
            return OsProcess.of(Long.parseLong(pid));
        } catch (NumberFormatException e) {
            String error =
                    new String(shell.getErrorStream().readAllBytes(), StandardCharsets.UTF_8)
                            .strip();
            throw new IOException("could not start " + argv.getFirst() + ": " + error, e);
        }
    }

    /// Whether a variable is removed from the server's environment, although the agent's other
    /// programs get it.
    public static boolean isHiddenFromServer(String variable) {
        return variable.startsWith("KUBERNETES_");
    }
}
