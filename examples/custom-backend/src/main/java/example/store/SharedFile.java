package example.store;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The state file, and a lock file that gives one process at a time access to it. A process that
/// dies releases the lock and leaves either the old or the new contents.
record SharedFile(Path path, TimeSource time) {

    /// The operating system releases a process's lock when the process closes any descriptor of the
    /// file, so only one thread at a time may have it open.
    private static final Map<Path, Semaphore> LOCKS = new ConcurrentHashMap<>();

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /// Thrown if the lock times out, or the file cannot be read or written.
    static final class Unavailable extends Exception {
        private static final long serialVersionUID = 1;

        Unavailable(String message) {
            super(message);
        }
    }

    static Semaphore lockOf(Path path) {
        return LOCKS.computeIfAbsent(path.toAbsolutePath(), _ -> new Semaphore(1));
    }

    /// Applies a change to the contents atomically.
    <R> R step(Function<Content, R> change, Deadline by) throws Unavailable, InterruptedException {
        if (!lockOf(path).tryAcquire(by.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
            throw new Unavailable("timed out waiting for " + path);
        }
        try {
            return underFileLock(change, by);
        } finally {
            lockOf(path).release();
        }
    }

    private <R> R underFileLock(Function<Content, R> change, Deadline by) throws Unavailable, InterruptedException {
        try (FileChannel lock = FileChannel.open(
                        path.resolveSibling(path.getFileName() + ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock _ = locked(lock, by)) {
            String before = Files.exists(path) ? Files.readString(path) : "";
            Content content = Content.parse(before, Files.readString(BOOT_ID).strip());
            content.expire(time.nanos());
            R result = change.apply(content);
            String after = content.toString();
            if (!after.equals(before)) {
                Path next = path.resolveSibling(path.getFileName() + ".next");
                Files.writeString(next, after);
                Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
            }
            return result;
        } catch (IOException e) {
            throw new Unavailable(path + ": " + e);
        }
    }

    private FileLock locked(FileChannel channel, Deadline by) throws IOException, Unavailable, InterruptedException {
        while (!by.hasPassed()) {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return lock;
            }
            TimeUnit.MILLISECONDS.sleep(2);
        }
        throw new Unavailable("timed out waiting for the lock on " + path);
    }
}
