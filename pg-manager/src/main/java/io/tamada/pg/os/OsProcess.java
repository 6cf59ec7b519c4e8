package io.tamada.pg.os;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A local process. Its start time distinguishes it from a later process with the same PID.
///
/// @param pid the process ID
/// @param startTicks the start time in kernel ticks; only meaningful for equality
public record OsProcess(long pid, long startTicks) {

    private static final Path PROC = Path.of("/proc");

    /// False on macOS. Only the existence, start time and children of a process are known there.
    public static final boolean HAS_PROC = Files.isDirectory(PROC.resolve("self"));

    private static final Duration POLL = Duration.ofMillis(10);
    private static final String BOOT_ID = readBootId();

    private static final Pattern WATCHED_EVENTS =
            Pattern.compile("tfd: +\\d+ events: +(\\p{XDigit}{1,8})");
    private static final int EPOLLOUT = 0x4;

    /// Unique per host and boot; empty if the kernel does not provide it.
    public static String bootId() {
        return BOOT_ID;
    }

    private static String readBootId() {
        try {
            return Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
        } catch (IOException e) {
            return "";
        }
    }

    /// Returns the live process with this PID; null if there is none. A zombie is not live. Neither
    /// is a killed process in uninterruptible disk wait, because it will never run again.
    public static @Nullable OsProcess of(long pid) {
        Stat stat = Stat.read(pid);
        if (stat != null) {
            return stat.dead() ? null : new OsProcess(pid, stat.startTicks());
        }
        if (HAS_PROC) {
            return null;
        }
        return ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .map(h ->
                        new OsProcess(
                                pid,
                                h.info()
                                        .startInstant()
                                        .map(java.time.Instant::toEpochMilli)
                                        .orElse(0L)))
                .orElse(null);
    }

    /// A process whose state cannot be read, for example because the agent has no free file
    /// descriptor, has not exited.
    public boolean isAlive() {
        Stat stat = Stat.read(pid);
        return stat != null
                ? !stat.dead() && stat.startTicks() == startTicks
                : Files.exists(entry("stat")) || equals(of(pid));
    }

    /// Whether it still runs the program of the process that forked it.
    boolean isFork() {
        Stat stat = Stat.read(pid);
        return stat != null && stat.forked();
    }

    /// Whether it was started as one of these executables.
    boolean isOneOf(Collection<String> programs) {
        Stat stat = Stat.read(pid);
        return stat != null && stat.isOneOf(programs);
    }

    /// Returns null if the parent is not visible.
    @Nullable OsProcess parent() {
        Stat stat = Stat.read(pid);
        return stat == null ? null : of(stat.parent());
    }

    /// Returns a path to its working directory, which works even if that has been renamed, deleted,
    /// covered or unmounted.
    public Path directory() {
        return entry("cwd");
    }

    /// Returns a path through which the agent reaches the file that this process sees at an
    /// absolute path.
    Path resolveInRoot(Path absolute) {
        return entry("root" + absolute);
    }

    private Path entry(String name) {
        return PROC.resolve(Long.toString(pid)).resolve(name);
    }

    /// Whether the process is in interruptible sleep: not running, waiting for a disk or stopped.
    public boolean isSleeping() {
        Stat stat = Stat.read(pid);
        return stat == null ? isAlive() : stat.sleeping();
    }

    /// Sends a signal to this process, never to a later one with the same PID.
    ///
    /// @return false if it was not delivered, for example because the process has exited
    public boolean signal(Signal signal) {
        LinuxCalls calls = LinuxCalls.available();
        int pidfd = calls == null ? -1 : calls.openPidfd(pid);
        if (calls == null || pidfd < 0) {
            return isAlive() && signalByCommand(signal);
        }
        try {
            return isAlive() && calls.send(pidfd, signal);
        } finally {
            calls.close(pidfd);
        }
    }

    private boolean signalByCommand(Signal signal) {
        try {
            // A minimal host has only the shell's kill.
            return new ProcessBuilder("/bin/sh", "-c", "kill -s " + signal.name() + " " + pid)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Waits for the process to exit.
    ///
    /// @return false if it is still running after the timeout
    public boolean awaitExit(Duration atMost) throws InterruptedException {
        return Wait.until(atMost, POLL, () -> !isAlive());
    }

    /// Returns the live child processes.
    public List<OsProcess> children() {
        return HAS_PROC
                ? all(_ -> true, stat -> stat.parent() == pid)
                : ProcessHandle.of(pid).stream()
                        .flatMap(ProcessHandle::children)
                        .flatMap(child -> Stream.ofNullable(of(child.pid())))
                        .toList();
    }

    /// Like [#children] for a single-threaded process, but without a scan of all processes. The
    /// kernel may omit a child while others exit, so nothing that protects data may rely on it.
    public List<OsProcess> listedChildren() {
        List<OsProcess> result = new ArrayList<>();
        try {
            for (String child :
                    Files.readString(entry("task/" + pid + "/children")).split(" ", -1)) {
                OsProcess live = child.isBlank() ? null : of(Long.parseLong(child));
                if (live != null) {
                    result.add(live);
                }
            }
            return result;
        } catch (IOException _) {
            return children();
        }
    }

    /// Returns the visible live processes that were started as one of these executables.
    public static List<OsProcess> named(Collection<String> programs) {
        Set<String> names = Stat.truncated(programs);
        return all(names::contains, _ -> true);
    }

    static List<OsProcess> inSession(long session) {
        return HAS_PROC
                ? all(_ -> true, stat -> stat.session() == session)
                : Optional.ofNullable(of(session)).stream().toList();
    }

    /// Returns this user's live processes that were started with `NAME=value`.
    static List<OsProcess> withVariable(String assignment) {
        return all(_ -> true, _ -> true).stream()
                .filter(process -> process.words("environ").contains(assignment))
                .toList();
    }

    private static List<OsProcess> all(Predicate<String> named, Predicate<Stat> wanted) {
        List<OsProcess> result = new ArrayList<>();
        for (long candidate : HAS_PROC ? allPids() : List.<Long>of()) {
            Stat stat = Stat.read(candidate, named);
            if (stat != null && !stat.dead() && wanted.test(stat)) {
                result.add(new OsProcess(candidate, stat.startTicks()));
            }
        }
        return result;
    }

    /// Returns the visible live processes that were started as one of these executables and whose
    /// working directory is the one that `directory` leads to.
    public static List<OsProcess> workingIn(Path directory, Collection<String> programs) {
        FileId id = FileId.of(directory);
        return id == null
                ? List.of()
                : named(programs).stream()
                        .filter(p -> id.equals(FileId.of(p.directory())))
                        .toList();
    }

    /// Whether a visible process has this file open for writing; false without `/proc`.
    public static boolean isOpenForWriting(Path file) {
        try {
            Path real = file.toRealPath();
            return HAS_PROC && allPids().stream().anyMatch(pid -> writes(pid, real));
        } catch (IOException _) {
            return false;
        }
    }

    /// The links are not followed, because they may lead to a file system that hangs.
    private static boolean writes(long pid, Path file) {
        try (DirectoryStream<Path> open = Files.newDirectoryStream(PROC.resolve(pid + "/fd"))) {
            for (Path descriptor : open) {
                // The mode of the link shows how the file was opened.
                if (leadsTo(descriptor, file)
                        && Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                                .contains(PosixFilePermission.OWNER_WRITE)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException _) {
            return false;
        }
    }

    private static boolean leadsTo(Path descriptor, Path file) {
        try {
            return Files.readSymbolicLink(descriptor).equals(file);
        } catch (IOException _) {
            // It has been closed meanwhile.
            return false;
        }
    }

    /// Returns the visible live processes of an executable that have one of these arguments.
    public static List<OsProcess> withArgument(String programName, List<String> arguments) {
        return named(List.of(programName)).stream()
                .filter(process -> process.arguments().stream().anyMatch(arguments::contains))
                .toList();
    }

    /// Whether a file name is that of one of these executables. Behind a wrapper script, as on
    /// NixOS, the executable is named `.NAME-wrapped`.
    public static boolean isOneOf(String fileName, Collection<String> programs) {
        return names(programs).anyMatch(fileName::equals);
    }

    private static Stream<String> names(Collection<String> programs) {
        return programs.stream().flatMap(name -> Stream.of(name, "." + name + "-wrapped"));
    }

    public List<String> arguments() {
        return words("cmdline");
    }

    private List<String> words(String name) {
        try {
            Path file = entry(name);
            return List.of(
                    new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\0", -1));
        } catch (IOException | SecurityException e) {
            return List.of();
        }
    }

    /// Returns the process title: its command line, or the text it has set instead. Empty if it
    /// cannot be read.
    public String title() {
        try {
            Path file = entry("cmdline");
            return Files.readString(file, StandardCharsets.ISO_8859_1).replace('\0', ' ').strip();
        } catch (IOException | SecurityException e) {
            return "";
        }
    }

    /// Returns the names of its open files, without their directories; null if they cannot be read.
    public @Nullable List<String> openFileNames() {
        List<String> descriptors = descriptors();
        return descriptors == null
                ? null
                : descriptors.stream()
                        .flatMap(number -> Stream.ofNullable(link(pid, "fd/" + number)))
                        .map(file -> String.valueOf(file.getFileName()))
                        .toList();
    }

    /// Whether the process waits in `epoll` for a descriptor to become writable, as it does when
    /// the peer of a socket has stopped reading. Source: proc_pid_fdinfo(5).
    public boolean waitsToWrite() {
        for (String number : Objects.requireNonNullElse(descriptors(), List.<String>of())) {
            try {
                if (WATCHED_EVENTS
                        .matcher(Files.readString(entry("fdinfo/" + number)))
                        .results()
                        .anyMatch(
                                events -> (Long.parseLong(events.group(1), 16) & EPOLLOUT) != 0)) {
                    return true;
                }
            } catch (IOException _) {
                // The file has been closed.
            }
        }
        return false;
    }

    private @Nullable List<String> descriptors() {
        String[] numbers = entry("fd").toFile().list();
        return numbers == null ? null : List.of(numbers);
    }

    /// Returns the working directory of a process; null if it cannot be read.
    public static @Nullable Path workingDirectory(long pid) {
        return link(pid, "cwd");
    }

    /// Returns the executable of a process; null if it cannot be read.
    public static @Nullable Path executable(long pid) {
        return link(pid, "exe");
    }

    private static @Nullable Path link(long pid, String name) {
        try {
            return Files.readSymbolicLink(PROC.resolve(Long.toString(pid)).resolve(name));
        } catch (IOException | UnsupportedOperationException | SecurityException e) {
            return null;
        }
    }

    private static List<Long> allPids() {
        String[] names = PROC.toFile().list();
        if (names == null) {
            return ProcessHandle.allProcesses().map(ProcessHandle::pid).toList();
        }
        List<Long> pids = new ArrayList<>();
        for (String name : names) {
            if (Character.isDigit(name.charAt(0))) {
                pids.add(Long.parseLong(name));
            }
        }
        return Collections.unmodifiableList(pids);
    }

    private record Stat(
            String name,
            boolean dead,
            boolean sleeping,
            boolean forked,
            long parent,
            long session,
            long startTicks) {

        private static final long KILLED = 1L << 8;

        /// `PF_FORKNOEXEC` in the kernel's `sched.h`.
        private static final long FORKED = 0x40;

        /// The kernel truncates a process name to this length.
        static final int NAME_MAX = 15;

        /// The kernel returns the line in one read.
        private static final int LINE_MAX = 2048;

        boolean isOneOf(Collection<String> programs) {
            return truncated(programs).contains(name);
        }

        static Set<String> truncated(Collection<String> programs) {
            return names(programs)
                    .map(p -> p.substring(0, Math.min(p.length(), NAME_MAX)))
                    .collect(Collectors.toSet());
        }

        static @Nullable Stat read(long pid) {
            return read(pid, _ -> true);
        }

        /// Parses `/proc/pid/stat`; see proc(5). The name is in parentheses and may contain any
        /// character. This must be fast, because a search calls it for every process on the host,
        /// even during a switchover.
        ///
        /// @return null if the file cannot be read, or the process name does not match
        static @Nullable Stat read(long pid, Predicate<String> named) {
            try (InputStream in = new FileInputStream("/proc/" + pid + "/stat")) {
                byte[] line = new byte[LINE_MAX];
                String text = new String(line, 0, in.read(line), StandardCharsets.ISO_8859_1);
                int open = text.indexOf('(');
                int close = text.lastIndexOf(')');
                String name = text.substring(open + 1, close);
                if (!named.test(name)) {
                    return null;
                }
                String[] rest = text.substring(close + 2).split(" ", -1);
                boolean dead =
                        switch (rest[0]) {
                            case "Z", "X" -> true;
                            case "D" -> (Long.parseLong(rest[28]) & KILLED) != 0;
                            default -> false;
                        };
                return new Stat(
                        name,
                        dead,
                        rest[0].equals("S"),
                        (Long.parseLong(rest[6]) & FORKED) != 0,
                        Long.parseLong(rest[1]),
                        Long.parseLong(rest[3]),
                        Long.parseLong(rest[19]));
            } catch (IOException | RuntimeException e) {
                return null;
            }
        }
    }
}
