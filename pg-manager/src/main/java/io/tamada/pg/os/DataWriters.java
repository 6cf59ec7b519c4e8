package io.tamada.pg.os;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Runs the programs that write to a directory, one at a time. Each is recorded before it starts,
/// so that the next agent finds it and its descendants, whatever their names.
public final class DataWriters {

    private static final System.Logger LOG = System.getLogger(DataWriters.class.getName());

    private static final Duration WATCH_INTERVAL = Duration.ofMillis(10);

    private final Path directory;
    private final Path file;
    private final CommandRunner runner;

    public DataWriters(Path directory, CommandRunner runner) {
        this.directory = directory.normalize();
        this.file = RuntimeFiles.writer(this.directory);
        this.runner = runner;
    }

    /// Runs a program. If it fails or is cancelled, all its descendants are killed. If it succeeds,
    /// they are left running: Spilo's helper, for example, runs until the standby streams.
    public CommandResult run(Command command) throws InterruptedException {
        try {
            return run(command, true);
        } catch (InterruptedException e) {
            boolean _ = kill();
            throw e;
        }
    }

    /// Runs a program, and kills it if one of these directories is replaced. The program gets no
    /// chance to clean up, which could delete files of the new directory.
    ///
    /// @throws IOException if a directory was replaced
    public CommandResult run(Command command, CheckedDirectories checked)
            throws IOException, InterruptedException {
        checked.verify();
        CountDownLatch ended = new CountDownLatch(1);
        PlatformThreads.start("watch-directories", () -> watch(checked, ended));
        try {
            CommandResult result = run(command);
            checked.verify();
            return result;
        } finally {
            ended.countDown();
        }
    }

    private void watch(CheckedDirectories checked, CountDownLatch ended) {
        try {
            while (!ended.await(WATCH_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                Optional<ProcessFamily> family =
                        checked.hasChanged() ? recorded() : Optional.empty();
                if (family.isPresent() && ended.getCount() > 0) {
                    boolean _ = family.get().kill();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs a program that must not be aborted: it keeps running after an interrupt.
    public CommandResult runToCompletion(Command command) throws InterruptedException {
        return run(command, false);
    }

    private CommandResult run(Command command, boolean terminateOnInterrupt)
            throws InterruptedException {
        List<OsProcess> earlier = alive();
        if (!earlier.isEmpty()) {
            return new CommandResult(
                    CommandResult.NOT_STARTED, "", stillWriting(earlier.getFirst()));
        }
        ProcessFamily notStarted = record(ProcessFamily.create());

        CommandResult result =
                runner.run(
                        CommandRunner.SETSID,
                        command.with(ProcessFamily.VARIABLE, notStarted.token()),
                        CommandRunner.UNLIMITED,
                        terminateOnInterrupt,
                        pid -> record(notStarted.ledBy(pid)));
        if (!result.succeeded()) {
            boolean _ = kill();
            return result;
        }
        forget();
        return result;
    }

    /// Returns the processes of the last program that are still running.
    public List<OsProcess> alive() {
        return recorded().map(ProcessFamily::members).orElse(List.of());
    }

    private Optional<ProcessFamily> recorded() {
        try {
            return RuntimeFiles.isOwn(file)
                    ? Optional.of(ProcessFamily.parse(InputReader.stored(file)))
                    : Optional.empty();
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /// Returns the message for a process that must be waited for.
    public String stillWriting(OsProcess process) {
        return "an earlier program is still writing to %s (PID %s): waiting for it to exit"
                .formatted(directory, process.pid());
    }

    /// Kills the remaining processes of the last program.
    ///
    /// @return false if a process has survived, such as one that `sudo` has started
    public boolean kill() throws InterruptedException {
        Optional<ProcessFamily> family = recorded();
        if (family.isPresent() && !family.get().kill()) {
            return false;
        }
        forget();
        return true;
    }

    private ProcessFamily record(ProcessFamily family) {
        try {
            DurableFiles.write(file, family.text(), DurableFiles.OWNER_ONLY);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not record the program that writes to {0}; end it manually if this agent is killed: {1}",
                    directory,
                    e.toString());
        }
        return family;
    }

    /// Deletes the record, once no process is left.
    public void forget() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "Could not delete {0}: {1}", file, e.toString());
        }
    }
}
