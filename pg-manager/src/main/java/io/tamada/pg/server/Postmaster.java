package io.tamada.pg.server;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.os.FileId;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.pg.os.ServerIdentity;
import io.tamada.pg.os.ServerRecord;
import io.tamada.pg.os.Signal;
import io.tamada.pg.os.Wait;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks the server that was started or adopted, until its last process has exited.
///
/// The data directory's path and the PID file are used only to adopt a server. Afterwards they are
/// compared with the tracked server, and a difference is a [#fault].
public final class Postmaster {

    private static final System.Logger LOG = System.getLogger(Postmaster.class.getName());
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration KILL_WAIT = Duration.ofSeconds(5);

    private final Binaries binaries;
    private final Path root;
    private final Path recordFile;

    /// The possible executable names. A configured name may be a script or a link.
    private final Set<String> programs = new CopyOnWriteArraySet<>(ServerIdentity.PROGRAMS);

    /// The tracked server. It is kept while any of its processes is alive, and afterwards while the
    /// path leads to another directory.
    private volatile @Nullable ServerRecord tracked;

    /// The last valid PID file of the tracked server; null before the first.
    private volatile @Nullable PostmasterFile lastFile;

    /// The postmaster that the agent has last asked to exit.
    private volatile @Nullable OsProcess stopRequestedFor;

    private volatile @Nullable String fault;
    private @Nullable OsProcess launched;
    private boolean recordWasRead;
    private boolean recordFailed;

    /// Starts a server process.
    public interface Launcher {
        /// @return null if the process has already exited
        @Nullable OsProcess launch() throws IOException;
    }

    /// A running postmaster.
    ///
    /// @param file its PID file; if it has none, a substitute with only the PID and the status
    /// @param fault why the data directory cannot be used to manage it; null if it can
    public record Running(OsProcess process, PostmasterFile file, @Nullable String fault) {}

    public Postmaster(DataDirectory data, Binaries binaries) {
        root = data.root();
        recordFile = RuntimeFiles.server(root);
        this.binaries = binaries;
        addProgram();
    }

    /// Adds the configured executable name. Earlier names are kept, because a running server has
    /// the name with which it started.
    private void addProgram() {
        programs.add(binaries.name("postgres"));
    }

    // ---- observing

    /// Returns the tracked postmaster, or else the one in the PID file; null if there is none.
    public synchronized @Nullable Running find() {
        addProgram();
        if (!recordWasRead) {
            recordWasRead = true;
            tracked = ServerRecord.readOrSearch(root, programs);
        }
        ServerRecord record = tracked;
        if (record != null && record.server().postmaster().isAlive()) {
            return observe(record.server());
        }
        if (record != null) {
            release(record);
        }
        return adopt(namedBy(PostmasterFile.read(root)));
    }

    /// Like [#find], and writes the record of a running server again if it was deleted or changed.
    private synchronized @Nullable Running findAndRestoreRecord() {
        Running running = find();
        ServerRecord record = tracked;
        if (running != null
                && record != null
                && !record.equals(ServerRecord.read(recordFile))
                && record.server().postmaster().isAlive()) {
            store(record);
        }
        return running;
    }

    /// Like [#find], but also searches the process table. Only this method can prove that no
    /// postmaster is running.
    public synchronized @Nullable Running search() {
        Running running = findAndRestoreRecord();
        if (running != null) {
            return running;
        }
        List<OsProcess> candidates = OsProcess.named(programs);
        ServerIdentity displaced = ServerIdentity.findDetached(root, candidates);
        if (displaced != null) {
            return observe(displaced);
        }
        FileId directory = FileId.of(root);
        return adopt(
                candidates.stream()
                        .filter(p ->
                                directory != null && directory.equals(FileId.of(p.directory())))
                        .filter(ServerIdentity::isPostmaster)
                        .findFirst()
                        .orElse(null));
    }

    /// Returns the postmaster; null if none is running. A tracked one is returned without disk
    /// access.
    public @Nullable OsProcess process() {
        ServerRecord record = tracked;
        if (record != null && record.server().postmaster().isAlive()) {
            return record.server().postmaster();
        }
        Running running = search();
        return running == null ? null : running.process();
    }

    /// Returns why nothing may be started, written or deleted in the data directory, as of the last
    /// [#find]; empty if there is no such reason.
    public Optional<Finding> fault() {
        return Optional.ofNullable(fault).map(text -> AlarmCode.STORAGE_FAULT.finding(text, ""));
    }

    /// Like [#fault], after a new [#find].
    public Optional<Finding> checkedFault() {
        var _ = findAndRestoreRecord();
        return fault();
    }

    /// Returns the PID file with the server's address. It is never that of another server.
    public @Nullable PostmasterFile file() {
        PostmasterFile file = PostmasterFile.read(root);
        ServerRecord record = tracked;
        return record == null || names(file, record.server().postmaster()) ? file : lastFile;
    }

    /// Starts to track a postmaster. If the path has stopped leading to the tracked server, another
    /// is adopted only if someone started it on this path. Any other belongs to another cluster.
    private @Nullable Running adopt(@Nullable OsProcess process) {
        ServerRecord earlier = tracked;
        if (process == null
                || (earlier != null
                        && earlier.detached()
                        && !(ServerIdentity.wasStartedOn(process, root)
                                && earlier.server().processes(programs).isEmpty()))) {
            return null;
        }
        ServerIdentity server = ServerIdentity.of(process, root);
        return server == null ? null : observe(server);
    }

    private Running observe(ServerIdentity known) {
        ServerIdentity server = known.isAt(root) ? known : known.followedTo(root);
        track(new ServerRecord(Objects.requireNonNullElse(server, known), server == null));
        Running running =
                server != null
                        ? withFile(server.postmaster())
                        : withoutFile(
                                known.postmaster(),
                                "",
                                "data directory "
                                        + root
                                        + " is no longer that of the running PostgreSQL (PID "
                                        + known.postmaster().pid()
                                        + "); mount or move that directory back, or restore access to it");
        fault = running.fault();
        return running;
    }

    private Running withFile(OsProcess process) {
        PostmasterFile file = readFile();
        if (!names(file, process)) {
            if (!ServerIdentity.isPostmaster(process)) {
                // It may be a script that runs the postmaster as its child.
                Running child = adopt(namedBy(file));
                boolean starts = process.equals(launched) && lastFile == null;
                return child != null
                        ? child
                        : withoutFile(process, starts ? "starting" : "stopping", null);
            }
            // It may have written the file and started its children in the meantime.
            file = readFile();
        }
        if (file != null && names(file, process)) {
            lastFile = file;
            return new Running(process, file, null);
        }
        return withoutFile(
                process,
                "",
                "postmaster.pid in "
                        + root
                        + " is missing, unreadable or not that of the running PostgreSQL (PID "
                        + process.pid()
                        + "); check the directory's permissions, and find what changed the file");
    }

    private static Running withoutFile(OsProcess process, String status, @Nullable String fault) {
        return new Running(process, new PostmasterFile(process.pid(), 0, 0, "", "", status), fault);
    }

    private static boolean names(@Nullable PostmasterFile file, OsProcess process) {
        return file != null && file.pid() == process.pid();
    }

    /// Reads the PID file. After an I/O error it returns the last one, because an error such as a
    /// lack of file descriptors says nothing about the server.
    private @Nullable PostmasterFile readFile() {
        try {
            return PostmasterFile.load(root);
        } catch (IOException e) {
            return lastFile;
        }
    }

    /// Forgets a server whose postmaster has exited, as far as that is safe. A directory that was
    /// replaced after the server had stopped is the operator's choice, not a fault.
    private void release(ServerRecord record) {
        ServerIdentity server = record.server();
        boolean orphans = !server.processes(programs).isEmpty();
        boolean wasRunning =
                orphans
                        || record.detached()
                        || server.postmaster().equals(stopRequestedFor)
                        // The lease guard has stopped it.
                        || new ServerRecord(server, true).equals(ServerRecord.read(recordFile));
        boolean detached = wasRunning && !server.isAt(root);
        track(orphans || detached ? new ServerRecord(server, detached) : null);
        fault =
                detached
                        ? "data directory "
                                + root
                                + " is not the one on which PostgreSQL was running, so nothing is started or deleted there;"
                                + " mount or move that directory back, or run tamadactl reinit;"
                                + " to use the directory as it is, delete "
                                + recordFile
                                + " and restart the agent"
                        : null;
    }

    /// Accepts whatever the path leads to now, because an operator wants its content replaced.
    ///
    /// @return nothing on success, otherwise the reason
    public synchronized Optional<Finding> acceptDirectory() {
        ServerRecord record = find() == null ? tracked : null;
        if (record == null || !record.detached()) {
            return Optional.empty();
        }
        if (!killOrphans() || !OsProcess.workingIn(root, programs).isEmpty()) {
            return Optional.of(
                    AlarmCode.DATA_DIRECTORY_UNUSABLE.finding(
                            "a server is running on "
                                    + root
                                    + ": stop it before replacing its data",
                            ""));
        }
        track(null);
        fault = null;
        return Optional.empty();
    }

    private void track(@Nullable ServerRecord next) {
        ServerRecord before = tracked;
        if (before == null
                || next == null
                || !before.server().postmaster().equals(next.server().postmaster())) {
            lastFile = null;
        }
        tracked = next;
        if (next == null || !next.equals(before)) {
            store(next);
        }
    }

    /// @param record null to delete the file
    private void store(@Nullable ServerRecord record) {
        try {
            if (record == null) {
                ServerRecord.forget(root);
            } else {
                record.write(recordFile);
            }
            recordFailed = false;
        } catch (IOException e) {
            if (!recordFailed) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Could not update {0}: {1}",
                        recordFile,
                        e.toString());
            }
            recordFailed = true;
        }
    }

    // ---- the PID file of a server that is not tracked

    /// Returns the postmaster that a PID file names; null if the file is stale or a copy.
    private @Nullable OsProcess namedBy(@Nullable PostmasterFile file) {
        OsProcess process = file == null || file.pid() < 0 ? null : OsProcess.of(file.pid());
        return file != null && process != null && isServer(process, file) ? process : null;
    }

    /// True when the data is used by a server in single-user mode.
    public boolean isSingleUser() {
        PostmasterFile file = fault == null ? PostmasterFile.read(root) : null;
        OsProcess process = file == null || file.pid() > 0 ? null : OsProcess.of(-file.pid());
        return file != null && process != null && isServer(process, file);
    }

    private boolean isServer(OsProcess process, PostmasterFile file) {
        long pid = process.pid();
        ProcessHandle self = ProcessHandle.current();
        boolean family = pid == self.pid() || self.parent().map(p -> p.pid() == pid).orElse(false);
        FileId directory = FileId.of(process.directory());
        // The data may be a copy of another running server's directory, including its PID file.
        boolean worksElsewhere = directory != null && !directory.equals(FileId.of(root));
        if (family || worksElsewhere || ServerIdentity.isChild(process)) {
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
        if (directory == null) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Cannot read the working directory of process {0}: assuming that it"
                            + " is the postmaster",
                    Long.toString(pid));
        }
        return true;
    }

    /// Returns the environment that makes PostgreSQL ignore the PID in a stale PID file. That PID
    /// may now belong to an unrelated process or a zombie. PostgreSQL still refuses to start while
    /// the shared memory is in use.
    public Map<String, String> ignoringStalePid() {
        PostmasterFile file = PostmasterFile.read(root);
        return file != null && find() == null && !isSingleUser()
                ? Map.of("PG_GRANDPARENT_PID", Long.toString(Math.abs(file.pid())))
                : Map.of();
    }

    // ---- starting and stopping

    /// Starts the server and tracks it at once, even while it is still a shell or a wrapper script.
    ///
    /// @return null if it has already exited
    public synchronized @Nullable OsProcess launch(Launcher launcher) throws IOException {
        if (find() != null || fault != null) {
            throw new IOException(Objects.requireNonNullElse(fault, "a server is already running"));
        }
        OsProcess process = launcher.launch();
        launched = process;
        if (process != null) {
            ServerIdentity server = ServerIdentity.of(process, root);
            server = server != null ? server : ServerIdentity.of(process, process.directory());
            track(server == null ? null : new ServerRecord(server, false));
        }
        return process;
    }

    public boolean signal(Signal signal) {
        OsProcess process = process();
        return process != null && process.signal(signal);
    }

    /// Asks a postmaster to shut down.
    public void shutDown(OsProcess process, Signal signal) {
        if (process.isAlive()) {
            stopRequestedFor = process;
            process.signal(signal);
        }
    }

    /// Returns the processes of the tracked server, and all other server processes in its
    /// directory.
    synchronized Set<OsProcess> serverProcesses() {
        var _ = find();
        ServerRecord record = tracked;
        Set<OsProcess> all = new HashSet<>();
        if (record != null) {
            all.addAll(record.server().processes(programs));
        }
        if (record == null || !record.detached()) {
            all.addAll(OsProcess.workingIn(root, programs));
        }
        return all;
    }

    /// Whether children of a dead postmaster are left, which could still acknowledge a commit.
    public boolean hasOrphans() {
        return serverProcesses().stream()
                .anyMatch(process -> ServerIdentity.isOrphan(process, programs));
    }

    /// Kills what is left of the server, unless a postmaster is running.
    ///
    /// @return true if nothing is left
    public boolean killOrphans() {
        return killAll(this::leftoverProcesses);
    }

    private synchronized Set<OsProcess> leftoverProcesses() {
        return search() != null ? Set.of() : serverProcesses();
    }

    /// Waits for the processes that exit just after their postmaster, and kills any others.
    ///
    /// @return true if none is left
    public boolean awaitEnd(Duration atMost) {
        Set<OsProcess> left = leftoverProcesses();
        if (left.isEmpty()) {
            return true;
        }
        boolean _ = awaitGone(left, atMost);
        return killOrphans();
    }

    /// Fences a server whose promotion is no longer wanted, without waiting for its exit.
    public void quit() {
        boolean _ = signal(Signal.QUIT);
    }

    /// Requests an immediate shutdown, and kills the server after `timeout`. A tracked server is
    /// stopped before any access to the disk, which may hang.
    ///
    /// @return true if it is certain that no process of the server is running
    public boolean fence(Duration timeout) {
        return stopTracked(timeout)
                && (search() == null || stopTracked(timeout))
                && killAll(this::serverProcesses);
    }

    private boolean stopTracked(Duration timeout) {
        ServerRecord record = tracked;
        if (record == null) {
            return true;
        }
        ServerIdentity server = record.server();
        if (server.postmaster().isAlive()) {
            shutDown(server.postmaster(), Signal.QUIT);
            boolean _ = awaitGone(server.processes(programs), timeout);
            // Suspend it, so that it cannot fork.
            server.postmaster().signal(Signal.STOP);
        }
        return killAll(() -> server.processes(programs));
    }

    /// Repeats the search until it finds nothing, because a process may fork before it is killed.
    private static boolean killAll(Supplier<Set<OsProcess>> search) {
        long end = System.nanoTime() + KILL_WAIT.toNanos();
        for (Set<OsProcess> left = search.get(); !left.isEmpty(); left = search.get()) {
            left.forEach(process -> process.signal(Signal.KILL));
            long remaining = end - System.nanoTime();
            if (remaining <= 0 || !awaitGone(left, Duration.ofNanos(remaining))) {
                return false;
            }
        }
        return true;
    }

    /// Ignores interrupts while waiting, because fencing must not be abandoned.
    private static boolean awaitGone(Collection<OsProcess> processes, Duration atMost) {
        long end = System.nanoTime() + atMost.toNanos();
        boolean interrupted = false;
        try {
            while (processes.stream().anyMatch(OsProcess::isAlive)) {
                if (System.nanoTime() - end >= 0) {
                    return false;
                }
                try {
                    Wait.pause(POLL);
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
