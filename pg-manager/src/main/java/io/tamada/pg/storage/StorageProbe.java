package io.tamada.pg.storage;

import io.tamada.ha.model.StorageFault;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.server.ServerRuntimeState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tries now and then whether the disks under the data and the WAL still take writes.
///
/// A write to a broken disk may never come back. Only this object's own thread makes one; whoever
/// asks [#fault] is told from memory, also that a write is overdue.
public final class StorageProbe implements AutoCloseable {

    /// A primary that can't add a file of this size to its log ends in a panic.
    static final long WAL_FILE_BYTES = 16L << 20;

    private static final Duration PAUSE = Duration.ofSeconds(5);

    /// What looks wrong is looked at again soon, and told when it is wrong both times.
    private static final Duration AGAIN = Duration.ofSeconds(1);

    private static final Duration OVERDUE = Duration.ofSeconds(3);
    private static final int BLOCK = 8192;
    private static final long STACK_BYTES = 128 * 1024;

    /// Base backups and `pg_rewind` pass over files of this name, should one ever be left.
    private static final String NAME = "pgsql_tmp.tamada";

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final Supplier<DataDirectory> data;
    private final Runnable changed;
    private final Runnable upkeep;
    private @Nullable Thread thread;
    private boolean closed;

    /// Since when a write has been on its way; null while there is none.
    private volatile @Nullable Long busySince;

    private volatile @Nullable Found found;

    private record Found(String problem, long sinceNanos) {}

    /// @param changed is called when a fault was found, or is gone
    /// @param upkeep is called now and then: other work on disks that may hang
    public StorageProbe(
            TimeSource time,
            ServerRuntimeState memory,
            Supplier<DataDirectory> data,
            Runnable changed,
            Runnable upkeep) {
        this.time = time;
        this.memory = memory;
        this.data = data;
        this.changed = changed;
        this.upkeep = upkeep;
    }

    /// What is known to be wrong. The first call starts the probing.
    public @Nullable StorageFault fault() {
        start();
        long now = time.nanos();
        Long busy = busySince;
        if (busy != null && now - busy > OVERDUE.toNanos()) {
            Duration elapsed = Duration.ofNanos(now - busy);
            return new StorageFault(
                    "the disk under "
                            + data.get().root()
                            + " has not answered a write for "
                            + elapsed.toSeconds()
                            + " s: look at the machine's kernel log and its storage",
                    false,
                    elapsed);
        }
        Found known = found;
        return known == null
                ? null
                : new StorageFault(
                        known.problem(), true, Duration.ofNanos(now - known.sinceNanos()));
    }

    private synchronized void start() {
        if (thread == null && !closed) {
            thread =
                    Thread.ofPlatform()
                            .daemon()
                            .name("storage-probe")
                            .stackSize(STACK_BYTES)
                            .start(this::probeAgainAndAgain);
        }
    }

    private void probeAgainAndAgain() {
        boolean suspected = false;
        try {
            while (true) {
                long begun = time.nanos();
                busySince = begun;
                String problem = problem();
                busySince = null;
                Found before = found;
                if (problem == null) {
                    found = null;
                } else if (suspected) {
                    found = new Found(problem, before == null ? begun : before.sinceNanos());
                }
                if ((before == null) != (found == null)) {
                    changed.run();
                }
                upkeep.run();
                suspected = problem != null;
                Thread.sleep(suspected ? AGAIN : PAUSE);
            }
        } catch (InterruptedException e) {
            // Closed.
        }
    }

    /// What the disks say now; null when all is well, or there is no data that they should hold.
    private @Nullable String problem() {
        DataDirectory directory = data.get();
        if (memory.filling || !directory.hasData()) {
            return null;
        }
        Path wal = directory.walDirectory();
        List<Path> places =
                device(wal).equals(device(directory.root()))
                        ? List.of(wal)
                        : List.of(wal, directory.root());
        for (Path place : places) {
            String problem = problemOf(place, place.equals(wal) ? WAL_FILE_BYTES : 0);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    private static Object device(Path path) {
        try {
            return Files.getAttribute(path, "unix:dev");
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return path;
        }
    }

    /// @param room how much must be free
    private @Nullable String problemOf(Path place, long room) {
        try {
            write(place);
            // Asked without the table of mounts, which a container or a changed root may lack.
            // 0 is what can't be told: with no room at all the write would have failed.
            long usable = place.toFile().getUsableSpace();
            return usable == 0 || usable >= room
                    ? null
                    : "the disk under "
                            + place
                            + " is full: "
                            + usable / (1 << 20)
                            + " MB are left, less than a WAL file takes; make room or enlarge it";
        } catch (AccessDeniedException | NoSuchFileException e) {
            // The directory is being replaced, or it isn't ours: others tell about that.
            return null;
        } catch (IOException e) {
            return "the disk under "
                    + place
                    + " takes no writes ("
                    + e.getMessage()
                    + "): make room, or mend the storage";
        }
    }

    /// Writes a block to the disk itself. The file has no name but for a moment, in which nobody
    /// may begin to fill the directory anew.
    private void write(Path place) throws IOException {
        Path file = place.resolve(NAME);
        FileChannel channel = memory.unlessFilling(() -> openUnnamed(file));
        if (channel == null) {
            return;
        }
        try (channel) {
            ByteBuffer block = ByteBuffer.allocate(BLOCK);
            while (block.hasRemaining()) {
                channel.write(block);
            }
            channel.force(false);
        }
    }

    private static FileChannel openUnnamed(Path file) throws IOException {
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            Files.delete(file);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /// Ends the probing. A write that hangs is left behind, with its thread.
    @Override
    public synchronized void close() {
        closed = true;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
