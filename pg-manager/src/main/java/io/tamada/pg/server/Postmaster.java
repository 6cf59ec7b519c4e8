package io.tamada.pg.server;

import io.tamada.pg.process.OsProcess;
import io.tamada.pg.process.Signal;
import io.tamada.pg.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the postmaster of a data directory by its PID file, verifies its identity, and stops it.
public final class Postmaster {

    private static final System.Logger LOG = System.getLogger(Postmaster.class.getName());
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration KILL_WAIT = Duration.ofSeconds(5);

    private final DataDirectory data;

    /// The possible executable names. The configured name may be a script or a link.
    private final Set<String> programs;

    private @Nullable OsProcess known;

    /// The last process started here. It runs briefly before its PID file exists.
    private @Nullable OsProcess started;

    /// Starts a server process.
    public interface Launcher {
        /// @return null when it has ended already
        @Nullable OsProcess launch() throws IOException;
    }

    /// A running postmaster and the content of its PID file.
    public record Running(OsProcess process, PostmasterFile file) {}

    public Postmaster(DataDirectory data, String programName) {
        this.data = data;
        programs = new HashSet<>(List.of(programName, "postgres", "postmaster"));
    }

    /// Returns the running postmaster; null if there is none.
    public synchronized @Nullable Running find() {
        PostmasterFile file = PostmasterFile.read(data.root());
        if (file == null || file.pid() < 0) {
            known = null;
            return null;
        }
        OsProcess process = known;
        if (process != null && process.pid() == file.pid() && process.isAlive()) {
            return new Running(process, file);
        }
        process = OsProcess.of(file.pid());
        if (process == null || !isServer(process.pid(), file)) {
            known = null;
            return null;
        }
        known = process;
        return new Running(process, file);
    }

    /// Starts the server. A concurrent search for orphans does not mistake it for one.
    ///
    /// @return null if it has already exited
    public synchronized @Nullable OsProcess launch(Launcher launcher) throws IOException {
        started = launcher.launch();
        known = started;
        return started;
    }

    /// Returns the environment that makes PostgreSQL ignore the PID in a stale PID file. That PID
    /// may now belong to an unrelated process or a zombie. PostgreSQL still refuses to start while
    /// the shared memory is in use.
    public Map<String, String> ignoringStalePid() {
        PostmasterFile file = PostmasterFile.read(data.root());
        return file != null && find() == null && !isSingleUser()
                ? Map.of("PG_GRANDPARENT_PID", Long.toString(Math.abs(file.pid())))
                : Map.of();
    }

    /// Kills the children of a dead postmaster, which could still complete and acknowledge a
    /// commit.
    ///
    /// @return true if none is left
    public boolean killOrphans() {
        List<OsProcess> orphans;
        synchronized (this) {
            OsProcess starting = started;
            if ((starting != null && starting.isAlive()) || find() != null) {
                return true;
            }
            orphans = family();
        }
        orphans.forEach(process -> process.signal(Signal.KILL));
        return awaitGone(orphans, KILL_WAIT);
    }

    /// True when the data is used by a server in single-user mode.
    boolean isSingleUser() {
        PostmasterFile file = PostmasterFile.read(data.root());
        return file != null
                && file.pid() < 0
                && OsProcess.of(-file.pid()) != null
                && isServer(-file.pid(), file);
    }

    private boolean isServer(long pid, PostmasterFile file) {
        ProcessHandle self = ProcessHandle.current();
        boolean family = pid == self.pid() || self.parent().map(p -> p.pid() == pid).orElse(false);
        if (family || worksElsewhere(pid)) {
            return false;
        }
        Instant started = ProcessHandle.of(pid).flatMap(h -> h.info().startInstant()).orElse(null);
        if (started != null && Math.abs(started.getEpochSecond() - file.startSeconds()) < 3) {
            return true;
        }
        Path program = OsProcess.executable(pid);
        if (program == null) {
            return false;
        }
        String name = program.getFileName().toString().replace(" (deleted)", "");
        if (!OsProcess.isOneOf(name, programs)) {
            return false;
        }
        if (OsProcess.workingDirectory(pid) == null) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Cannot read the working directory of process {0}: assuming that it"
                            + " is the postmaster",
                    Long.toString(pid));
        }
        return true;
    }

    /// The data may be a copy of another running server's directory, including its PID file.
    private boolean worksElsewhere(long pid) {
        Path directory = OsProcess.workingDirectory(pid);
        try {
            return directory != null && !Files.isSameFile(directory, data.root());
        } catch (IOException e) {
            return false;
        }
    }

    private Path real() {
        try {
            return data.root().toRealPath();
        } catch (IOException e) {
            return data.root();
        }
    }

    public boolean signal(Signal signal) {
        Running running = find();
        return running != null && running.process().signal(signal);
    }

    /// Returns all server processes of this data directory, including orphans of a killed
    /// postmaster.
    synchronized List<OsProcess> family() {
        Set<OsProcess> all = new HashSet<>(OsProcess.workingIn(real(), programs));
        OsProcess starting = started;
        if (starting != null && starting.isAlive()) {
            // It may still be the shell or a wrapper that is about to exec the server.
            all.add(starting);
        }
        Running running = find();
        if (running != null) {
            all.add(running.process());
            all.addAll(running.process().children());
        }
        return List.copyOf(all);
    }

    /// Kills the server and its children.
    ///
    /// @return true if all have exited
    boolean kill() {
        Running running = find();
        if (running != null) {
            // Suspend it first, so that it cannot fork.
            running.process().signal(Signal.STOP);
        }
        List<OsProcess> all = family();
        if (running != null) {
            running.process().signal(Signal.KILL);
        }
        all.forEach(process -> process.signal(Signal.KILL));
        return awaitGone(all, KILL_WAIT) && find() == null;
    }

    /// Requests an immediate shutdown, and kills the server after `timeout`.
    ///
    /// @return true if it is certain that no process of this data directory is running
    public boolean fence(Duration timeout) {
        List<OsProcess> all = family();
        if (all.isEmpty()) {
            return find() == null;
        }
        signal(Signal.QUIT);
        return (awaitGone(all, timeout) && family().isEmpty()) || kill();
    }

    /// Ignores interrupts while waiting, because fencing must not be abandoned.
    private static boolean awaitGone(List<OsProcess> processes, Duration atMost) {
        long end = System.nanoTime() + atMost.toNanos();
        boolean interrupted = false;
        try {
            while (processes.stream().anyMatch(OsProcess::isAlive)) {
                if (System.nanoTime() - end >= 0) {
                    return false;
                }
                try {
                    Thread.sleep(POLL);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
