package io.tamada.pg.guard;

import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.guard.internal.GuardFile;
import io.tamada.pg.os.OwnUser;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.pg.os.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Fences PostgreSQL with a small external process that stops the server before the leader lease
/// expires. This prevents split-brain when the agent is killed, frozen or starved of CPU.
///
/// The process starts with the agent and outlives it. A guard armed by an earlier agent stays armed
/// until this agent becomes the leader or confirms that the local server does not accept writes.
public final class LeaseGuard implements Watchdog {

    /// Whether the lease guard is used.
    public enum Mode {
        OFF,
        ON,
        /// The member cannot become the leader without a lease guard.
        REQUIRED
    }

    private static final System.Logger LOG = System.getLogger(LeaseGuard.class.getName());

    private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);

    private final Mode mode;
    private final boolean isTrial;
    private final Path dataDirectory;
    private final String serverProgram;
    private final TimeSource time;
    private final Object starting = new Object();

    private volatile @Nullable GuardFile file;
    private boolean activated;
    private boolean armed;
    private boolean expiryIsKnown;
    private long expiryNanos;

    private volatile String problem = "";
    private volatile boolean timedOut;
    private volatile @Nullable Process process;

    /// The thread that waits for [#process]. It is alive for as long as that process is.
    private volatile @Nullable Thread supervisor;

    private volatile boolean closed;
    private volatile long startedNanos;

    private LeaseGuard(
            Mode mode, boolean isTrial, Path dataDirectory, String serverProgram, TimeSource time) {
        this.mode = mode;
        this.isTrial = isTrial;
        this.dataDirectory = dataDirectory;
        this.serverProgram = serverProgram;
        this.time = time;
    }

    /// Starts the lease guard. With [Mode#OFF], stops a guard left by an earlier agent instead.
    ///
    /// @param dataDirectory the server's data directory; it need not exist yet
    /// @param serverProgram the name of the PostgreSQL server executable
    public static LeaseGuard start(
            Mode mode, Path dataDirectory, String serverProgram, TimeSource time)
            throws InterruptedException {
        LeaseGuard guard = new LeaseGuard(mode, false, dataDirectory, serverProgram, time);
        if (mode == Mode.OFF) {
            guard.open();
        } else {
            var _ = guard.ensureRunning();
        }
        return guard;
    }

    /// Starts and stops a guard without a server, to find out whether [#start] would succeed. The
    /// guard of a running agent is not affected.
    ///
    /// @return why it would fail; null otherwise, as for [#failure]
    public static @Nullable String trial(Path dataDirectory, TimeSource time)
            throws InterruptedException {
        Path unused = Path.of(dataDirectory.toAbsolutePath() + ".trial-" + time.nanos());
        try (LeaseGuard guard = new LeaseGuard(Mode.ON, true, unused, "postgres", time)) {
            return guard.ensureRunning() ? foreignFile(dataDirectory) : guard.failure();
        }
    }

    /// Checks that a state file left by an earlier guard belongs to this user. The check is skipped
    /// unless this process runs as the agent's user.
    private static @Nullable String foreignFile(Path dataDirectory) {
        Path path = RuntimeFiles.lease(dataDirectory);
        try {
            boolean isAgentUser =
                    Files.exists(dataDirectory)
                            ? Files.getAttribute(dataDirectory, "unix:uid").equals(OwnUser.id())
                            : !OwnUser.isRoot();
            return isAgentUser
                            && Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                            && !(RuntimeFiles.isOwn(path) && Files.isWritable(path))
                    ? "its state file " + path + " is not a file that this user owns and can write"
                    : null;
        } catch (IOException _) {
            // A stopping agent has removed it.
            return null;
        }
    }

    /// Returns why the guard could not be started. Null if it runs or is off, and after a timeout,
    /// which shows only that the host is busy.
    public @Nullable String failure() {
        return mode == Mode.OFF || timedOut || problem.isEmpty() ? null : problem;
    }

    /// Whether the lease guard executable can be found.
    public static boolean isInstalled() {
        try (GuardProgram _ = GuardProgram.find()) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized void open() {
        Path path = RuntimeFiles.lease(dataDirectory);
        try {
            GuardFile known = file;
            if (known != null) {
                file = Files.exists(known.path()) ? known : known.recreated();
            } else if (mode != Mode.OFF) {
                GuardFile opened = GuardFile.open(path);
                armed = opened.last().armed();
                file = opened;
            } else if (Files.exists(path)) {
                GuardFile left = GuardFile.open(path);
                left.write(false, 0, 0);
                left.supersedeOlderGuards(time.nanos());
                left.close(false);
            }
        } catch (IOException e) {
            warn("could not write its state file: " + Errors.text(e));
        }
    }

    // The guard process.

    /// Starts a guard process unless one is running.
    private boolean ensureRunning() throws InterruptedException {
        synchronized (starting) {
            Process now = process;
            if (now != null && now.isAlive()) {
                return true;
            }
            timedOut = false;
            if (!closed) {
                // An earlier attempt may have failed, or the file may have been deleted since.
                open();
            }
            GuardFile published = file;
            if (closed || published == null) {
                return false;
            }
            if (!SystemTime.countsSuspend()) {
                warn(
                        "reading its clock requires native access "
                                + "(--enable-native-access=ALL-UNNAMED)");
                return false;
            }
            try (GuardProgram program = GuardProgram.find()) {
                long generation = time.nanos();
                Process started =
                        GuardProcess.start(
                                program.path(),
                                published,
                                generation,
                                dataDirectory,
                                serverProgram);
                // The new guard is ready, so the old one may exit.
                published.supersedeOlderGuards(generation);
                process = started;
                startedNanos = generation;
                supervisor = PlatformThreads.start("lease-guard", () -> supervise(started));
                problem = "";
                return true;
            } catch (IOException e) {
                timedOut = e.getCause() instanceof TimeoutException;
                warn(Errors.text(e));
                return false;
            }
        }
    }

    /// Restarts a guard that exits unexpectedly.
    private void supervise(Process guard) {
        try {
            if (!closed) {
                int _ = guard.waitFor();
            }
            if (!closed) {
                PlatformThreads.start("lease-guard-restart", this::replace);
            }
        } catch (InterruptedException _) {
            // The guard has been closed.
        }
    }

    private void replace() {
        LOG.log(System.Logger.Level.WARNING, "The lease guard exited unexpectedly: restarting it");
        try {
            if (time.nanos() - startedNanos < RESTART_PAUSE.toNanos()) {
                Wait.pause(RESTART_PAUSE);
            }
            var _ = ensureRunning();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void warn(String reason) {
        if (reason.equals(problem)) {
            return;
        }
        problem = reason;
        if (isTrial) {
            return;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "No lease guard: "
                        + reason
                        + ". PostgreSQL will not be fenced if this agent is killed or frozen"
                        + (mode == Mode.REQUIRED
                                ? ", so this member cannot become the leader (lease_guard: required)"
                                : ""));
    }

    // Calls from the engine.

    @Override
    public boolean activate(Duration ttl, Duration loopWait) {
        if (mode == Mode.OFF) {
            return true;
        }
        synchronized (this) {
            boolean leads = expiryIsKnown && expiryNanos - time.nanos() > 0;
            if (!armed && leads) {
                armed = true;
                publish();
            }
            // If it is not armed yet, the guard is armed when the lease is granted.
            activated = true;
        }
        try {
            return ensureRunning() || mode != Mode.REQUIRED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return mode != Mode.REQUIRED;
        }
    }

    @Override
    public synchronized void keepAlive(long expiry) {
        expiryNanos = expiry;
        expiryIsKnown = true;
        armed = armed || activated;
        if (armed) {
            publish();
        }
    }

    @Override
    public synchronized @Nullable Long inheritedUntilNanos() {
        GuardFile published = file;
        return published != null && published.last().armed()
                ? published.last().shutdownAtNanos()
                : null;
    }

    private void publish() {
        GuardFile published = file;
        if (published == null) {
            return;
        }
        try {
            published.fenceBefore(expiryNanos);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Could not pass the lease renewal to the lease guard: {0}",
                    Errors.text(e));
        }
    }

    @Override
    public synchronized void disable() {
        activated = false;
        GuardFile published = file;
        if (!armed || published == null) {
            return;
        }
        armed = false;
        try {
            published.write(false, 0, 0);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Could not disarm the lease guard, killing it: {0}",
                    Errors.text(e));
            Process now = process;
            if (now != null) {
                now.destroyForcibly();
            }
        }
    }

    @Override
    public boolean isHealthy() {
        Process now = process;
        return mode != Mode.REQUIRED || (now != null && now.isAlive());
    }

    /// The application's threads call this, so it avoids the lock of [Process#isAlive].
    @Override
    public boolean isFencing() {
        Thread waiting = supervisor;
        return waiting != null && waiting.isAlive();
    }

    /// Releases this object's resources. An armed guard keeps running and stops the server when the
    /// lease expires.
    @Override
    public synchronized void close() {
        closed = true;
        Thread waiting = supervisor;
        if (waiting != null) {
            waiting.interrupt();
        }
        GuardFile published = file;
        if (published != null) {
            published.close(!armed);
        }
        Process now = process;
        if (now != null && !armed) {
            now.destroyForcibly();
        }
    }
}
