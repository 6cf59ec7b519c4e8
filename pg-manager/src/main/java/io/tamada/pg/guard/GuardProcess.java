package io.tamada.pg.guard;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.pg.guard.internal.GuardFile;
import io.tamada.pg.os.CommandRunner;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Starts the lease guard process and waits until it is ready.
final class GuardProcess {

    private static final Duration READY_MAX = Duration.ofSeconds(5);

    private GuardProcess() {}

    /// Starts a guard and returns when it is ready.
    ///
    /// @throws IOException if it cannot be started
    static Process start(
            Path program, GuardFile file, long generation, Path dataDirectory, String serverProgram)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        program.toString(),
                        file.path().toString(),
                        Long.toString(generation),
                        Long.toString(ProcessHandle.current().pid()),
                        dataDirectory.toAbsolutePath().toString(),
                        serverProgram);
        CommandRunner.removeAgentVariables(builder.environment());
        // The guard's messages go to the agent's log, even after the agent has died.
        builder.redirectInput(new File("/dev/null")).redirectError(ProcessBuilder.Redirect.INHERIT);
        Process process = builder.start();
        boolean ready = false;
        try {
            ready = awaitReadyLine(process, program);
        } finally {
            if (!ready) {
                process.destroyForcibly();
            }
        }
        if (!ready) {
            throw new IOException(program + " exited during startup; see the log for the reason");
        }
        return process;
    }

    /// Reads the first output line on a separate thread, which ends when the process exits.
    private static boolean awaitReadyLine(Process process, Path program)
            throws IOException, InterruptedException {
        CompletableFuture<String> line = new CompletableFuture<>();
        PlatformThreads.start(
                "lease-guard-ready",
                () -> {
                    try (BufferedReader output = process.inputReader()) {
                        line.complete(String.valueOf(output.readLine()));
                    } catch (IOException e) {
                        line.completeExceptionally(e);
                    }
                });
        try {
            return line.get(READY_MAX.toMillis(), TimeUnit.MILLISECONDS).equals("ready");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(program + " did not become ready within " + READY_MAX, e);
        }
    }
}
