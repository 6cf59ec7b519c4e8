package io.tamada.pg.os;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs child processes, each with a timeout and bounded output. Cancelling a command leaves no
/// process behind.
public final class CommandRunner {

    /// The timeout for commands that end only on completion or interruption, such as a base backup.
    public static final Duration UNLIMITED = Duration.ofDays(30);

    private static final int OUTPUT_BYTES_MAX = 512 * 1024;
    private static final int STOP_ROUNDS_MAX = 10;

    /// Replaces the output of a user's command in its result. Results are published, and the output
    /// may contain a secret.
    private static final String IN_THE_LOG = "its output is in the agent's log";

    private static final Duration GRACE = Duration.ofSeconds(10);
    private static final Duration OUTPUT_WAIT = Duration.ofSeconds(1);

    /// The wrapper that gives a program a session of its own; empty if it is not installed.
    static final List<String> SETSID =
            Stream.of(System.getenv().getOrDefault("PATH", "").concat(":/usr/bin:/bin").split(":"))
                    .map(directory -> Path.of(directory, "setsid"))
                    .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                    .map(Path::toString)
                    .limit(1)
                    .toList();

    /// A process that forwards the output of a user's command, and discards it once the agent has
    /// exited. Without it, SIGPIPE would kill a helper that outlives the command, and an `on_stop`
    /// callback that outlives the agent.
    private static final List<String> RELAY =
            List.of(
                    "/bin/sh",
                    "-c",
                    "trap '' HUP INT TERM; command -p cat || command -p cat >/dev/null");

    private record Child(Process process, Output out, Output err) {}

    private final Map<OsProcess, String> running = new ConcurrentHashMap<>();

    /// Returns the commands that a caller is waiting for, with their executable names.
    public Map<OsProcess, String> running() {
        return Map.copyOf(running);
    }

    /// Runs a command and waits for it to exit.
    ///
    /// @param atMost the timeout; the command then gets SIGTERM, and ten seconds later it is killed
    ///   with all its descendants
    /// @throws InterruptedException if interrupted; the command and its descendants have then been
    ///   terminated
    public CommandResult run(Command command, Duration atMost) throws InterruptedException {
        return run(List.of(), command, atMost, true, _ -> {});
    }

    /// Like [#run], in a session of its own, which a signal to the agent's process group does not
    /// reach.
    public CommandResult runInSession(Command command, Duration atMost)
            throws InterruptedException {
        return run(SETSID, command, atMost, true, _ -> {});
    }

    /// Like [#runInSession], and kills the descendants that outlive the command.
    public CommandResult runWithoutLeftovers(Command command, Duration atMost)
            throws InterruptedException {
        AtomicReference<ProcessFamily> family = new AtomicReference<>(ProcessFamily.create());
        try {
            return run(
                    SETSID,
                    command.with(ProcessFamily.VARIABLE, family.get().token()),
                    atMost,
                    true,
                    pid -> family.set(family.get().ledBy(pid)));
        } finally {
            boolean _ = family.get().kill();
        }
    }

    /// @param wrapper a program that replaces itself with the command; empty for none
    /// @param terminateOnInterrupt whether an interrupt terminates the command
    /// @param onStart receives the PID
    CommandResult run(
            List<String> wrapper,
            Command command,
            Duration atMost,
            boolean terminateOnInterrupt,
            LongConsumer onStart)
            throws InterruptedException {
        Child child;
        try {
            child = start(wrapper, command);
        } catch (IOException e) {
            return new CommandResult(CommandResult.NOT_STARTED, "", Errors.text(e));
        }
        Process process = child.process();
        onStart.accept(process.pid());
        OsProcess started = OsProcess.of(process.pid());
        if (started != null) {
            running.put(started, command.program());
        }

        try {
            boolean ended = process.waitFor(atMost.toNanos(), TimeUnit.NANOSECONDS);
            if (!ended) {
                terminate(process);
            }
            int code = ended ? process.exitValue() : CommandResult.TIMED_OUT;
            String errors = child.err().text();
            return new CommandResult(
                    code,
                    child.out().text(),
                    command.setting() == null || errors.isEmpty() ? errors : IN_THE_LOG);
        } catch (InterruptedException e) {
            if (terminateOnInterrupt) {
                terminate(process);
            }
            throw e;
        } finally {
            if (started != null) {
                running.remove(started);
            }
        }
    }

    private static Child start(List<String> wrapper, Command command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Stream.concat(wrapper.stream(), command.argv().stream()).toList());
        removeAgentVariables(builder.environment());
        builder.environment().putAll(command.environment());
        if (command.directory() != null) {
            builder.directory(command.directory().toFile());
        }
        String setting = command.setting();
        if (setting == null) {
            Process process = builder.start();
            process.getOutputStream().close();
            return new Child(
                    process,
                    new Output(process.getInputStream(), command.output()),
                    new Output(process.getErrorStream(), command.errorLines()));
        }
        ProcessBuilder relay =
                new ProcessBuilder(RELAY).redirectError(ProcessBuilder.Redirect.DISCARD);
        relay.environment().clear();
        List<Process> both =
                ProcessBuilder.startPipeline(List.of(builder.redirectErrorStream(true), relay));
        both.getFirst().getOutputStream().close();
        return new Child(
                both.getFirst(),
                new Output(InputStream.nullInputStream(), command.output()),
                new Output(both.getLast().getInputStream(), new ScriptLog(setting)));
    }

    /// Starts a command without waiting for it. The caller is responsible for the process.
    public Process start(Command command) throws IOException {
        return start(List.of(), command).process();
    }

    /// Removes the agent's own environment variables, which may contain secrets.
    public static void removeAgentVariables(Map<String, String> environment) {
        // The launcher has set this limit only for the JVM.
        if (Boolean.getBoolean("tamada.own_arena_limit")) {
            environment.remove("MALLOC_ARENA_MAX");
        }
        environment
                .keySet()
                .removeIf(name ->
                        name.startsWith("PATRONI_")
                                || name.startsWith("TAMADA_")
                                || name.equals("NOTIFY_SOCKET"));
    }

    /// Terminates a process and its descendants, even if this thread is interrupted again.
    private static void terminate(Process process) {
        // List them first: they are reparented when the process exits.
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroy();
        boolean interrupted = Thread.interrupted();
        try {
            if (!process.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                killOwn(process);
            }
        } catch (InterruptedException e) {
            interrupted = true;
            killOwn(process);
        }
        descendants.forEach(ProcessHandle::destroyForcibly);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Kills a program that the agent has started, with its descendants.
    public static void killOwn(Process process) {
        killTree(process.toHandle());
    }

    /// Kills a process and all its descendants. Suspends them first, so that none can fork.
    public static void killTree(ProcessHandle root) {
        Set<ProcessHandle> all = new LinkedHashSet<>();
        // A process of another user cannot be suspended, so the rounds are limited.
        List<ProcessHandle> found = List.of(root);
        for (int round = 0; round < STOP_ROUNDS_MAX && all.addAll(found); round++) {
            found.stream()
                    .flatMap(handle -> Stream.ofNullable(OsProcess.of(handle.pid())))
                    .forEach(process -> process.signal(Signal.STOP));
            found = root.descendants().toList();
        }
        // Kill the children first, so that none is left when the root's parent sees it exit.
        List.copyOf(all).reversed().forEach(ProcessHandle::destroyForcibly);
    }

    /// Reads a stream to its end on a separate thread.
    private static final class Output {
        private final StringBuilder kept = new StringBuilder();
        private final Thread reader;

        Output(InputStream stream, @Nullable Consumer<String> lines) {
            reader = PlatformThreads.start("command-output", () -> read(stream, lines));
        }

        Output(InputStream stream, ScriptLog log) {
            reader =
                    PlatformThreads.start(
                            "script-output",
                            () -> {
                                read(stream, log);
                                log.end();
                            });
        }

        private void read(InputStream stream, @Nullable Consumer<String> lines) {
            StringBuilder line = new StringBuilder();
            char[] buffer = new char[8192];
            try (Reader decoded = new InputStreamReader(stream, StandardCharsets.UTF_8)) {
                for (int n = decoded.read(buffer); n >= 0; n = decoded.read(buffer)) {
                    String text = new String(buffer, 0, n);
                    synchronized (kept) {
                        kept.append(text);
                        // Drop the middle of the output, because errors usually come last.
                        if (kept.length() > OUTPUT_BYTES_MAX) {
                            kept.replace(OUTPUT_BYTES_MAX / 2, OUTPUT_BYTES_MAX / 4 * 3, "\n");
                        }
                    }
                    if (lines != null) {
                        emitLines(text, line, lines);
                    }
                }
                if (lines != null) {
                    emitLines("\n", line, lines);
                }
            } catch (IOException e) {
                // The process has exited or the stream was closed: keep what was read.
            }
        }

        private static void emitLines(String text, StringBuilder line, Consumer<String> lines) {
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                if (c == '\n' || c == '\r') {
                    if (!line.isEmpty()) {
                        lines.accept(line.toString());
                    }
                    line.setLength(0);
                } else if (line.length() < 4096) {
                    line.append(c);
                }
            }
        }

        /// Returns the output so far. Does not wait for a descendant that keeps the stream open.
        String text() throws InterruptedException {
            boolean _ = reader.join(OUTPUT_WAIT);
            synchronized (kept) {
                return kept.toString();
            }
        }
    }
}
