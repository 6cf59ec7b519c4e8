package io.tamada.pg.guard;

import io.tamada.pg.process.CommandRunner;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The program that guards: starts it, and waits until it is on duty.
final class GuardProcess {

    private static final Duration READY_MAX = Duration.ofSeconds(5);

    private GuardProcess() {}

    /// Starts a guard; when this returns it is on duty.
    ///
    /// @throws IOException when it can't be started, with the reason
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
        CommandRunner.filter(builder.environment());
        // Its few lines belong into the agent's log, also when the agent can't write them any more.
        builder.redirectInput(new File("/dev/null")).redirectError(ProcessBuilder.Redirect.INHERIT);
        Process process = builder.start();
        boolean ready = false;
        try {
            ready = saysReady(process, program);
        } finally {
            if (!ready) {
                process.destroyForcibly();
            }
        }
        if (!ready) {
            throw new IOException(program + " ended at once; the log tells why");
        }
        return process;
    }

    /// What it says is read to the end of the line by a thread of its own, which the end of the
    /// process ends.
    private static boolean saysReady(Process process, Path program)
            throws IOException, InterruptedException {
        CompletableFuture<String> line = new CompletableFuture<>();
        Thread.ofVirtual()
                .name("lease-guard-ready")
                .start(() -> {
                    try (BufferedReader said = process.inputReader()) {
                        line.complete(String.valueOf(said.readLine()));
                    } catch (IOException e) {
                        line.completeExceptionally(e);
                    }
                });
        try {
            return line.get(READY_MAX.toMillis(), TimeUnit.MILLISECONDS).equals("ready");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(program + " did not get ready within " + READY_MAX, e);
        }
    }
}
