package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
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
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Periodically checks that the data and WAL disks accept writes.
///
/// A write to a failed disk may never return, so only this object's thread writes. [#fault] returns
/// the cached result, and also reports an overdue write.
final class StorageProbe implements AutoCloseable {

    /// A primary panics if it cannot create a WAL segment of this size.
    static final long WAL_FILE_BYTES = 16L << 20;

    private static final Duration PAUSE = JobKind.STORAGE_PROBE.interval();

    /// A failed check is repeated after this delay, and reported only if it fails again.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Duration OVERDUE = Duration.ofSeconds(3);
    private static final int BLOCK = 8192;

    private final TimeSource time;

    private final DataCreation creation;
    private final DataDirectory data;
    private final Supplier<Optional<Finding>> detachment;
    private final Runnable changed;
    private final Job job;

    private volatile State state = new State(null, false, null);

    /// @param busySince the start time of the write in progress; null if there is none
    /// @param suspected whether the last check has failed
    private record State(@Nullable Long busySince, boolean suspected, @Nullable Found found) {}

    private record Found(Finding problem, long sinceNanos) {}

    /// @param detachment checks whether the directory is still the server's, and returns why not
    /// @param changed called when a fault appears or clears
    StorageProbe(
            Background background,
            DataCreation creation,
            DataDirectory data,
            Supplier<Optional<Finding>> detachment,
            Runnable changed) {
        time = background.time();
        job = background.job(JobKind.STORAGE_PROBE);
        this.creation = creation;
        this.data = data;
        this.detachment = detachment;
        this.changed = changed;
    }

    /// Starts the probe unless it is running.
    void start() {
        if (!job.isRunning()) {
            job.repeat(this::probe);
        }
    }

    /// Returns the known fault; null if there is none.
    @Nullable StorageFault fault() {
        State last = state;
        long now = time.nanos();
        Long busy = last.busySince();
        if (busy != null && now - busy > OVERDUE.toNanos()) {
            Duration elapsed = Duration.ofNanos(now - busy);
            return new StorageFault(
                    "a write to the disk of "
                            + data.root()
                            + " has been blocked for "
                            + elapsed.toSeconds()
                            + " s: check the kernel log and the storage",
                    false,
                    elapsed);
        }
        Found known = last.found();
        return known == null
                ? null
                : new StorageFault(
                        known.problem().text(), true, Duration.ofNanos(now - known.sinceNanos()));
    }

    /// @return the pause before the next probe
    private Duration probe() {
        long begun = time.nanos();
        State last = state;
        Found before = last.found();
        State next = last;
        boolean detached;
        state = new State(begun, last.suspected(), before);
        try {
            detached = !creation.isFilling() && detachment.get().isPresent();
            Optional<Finding> problem = detached ? Optional.empty() : problem();
            long since = before == null ? begun : before.sinceNanos();
            Found found =
                    problem.isPresent() && last.suspected()
                            ? new Found(problem.get(), since)
                            : null;
            next = new State(null, problem.isPresent(), found);
        } finally {
            state = next;
        }

        if (detached || (before == null) != (next.found() == null)) {
            changed.run();
        }
        return next.suspected() ? RETRY_DELAY : PAUSE;
    }

    /// Probes the disks. Finds nothing if they are healthy or there is no data.
    private Optional<Finding> problem() {
        DataDirectory directory = data;
        if (creation.isFilling() || !directory.hasData()) {
            return Optional.empty();
        }
        Path wal = directory.walDirectory();
        List<Path> places =
                device(wal).equals(device(directory.root()))
                        ? List.of(wal)
                        : List.of(wal, directory.root());
        return places.stream()
                .map(place -> problemOf(place, place.equals(wal) ? WAL_FILE_BYTES : 0))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Object device(Path path) {
        try {
            return Files.getAttribute(path, "unix:dev");
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return path;
        }
    }

    /// @param room the required free space in bytes
    private Optional<Finding> problemOf(Path place, long room) {
        try {
            write(place);
            // This call needs no mount table, which a container or chroot may lack. 0 means
            // unknown: with no free space at all, the write would have failed.
            long usable = place.toFile().getUsableSpace();
            return usable == 0 || usable >= room
                    ? Optional.empty()
                    : Optional.of(
                            AlarmCode.STORAGE_FAULT.finding(
                                    "the disk of "
                                            + place
                                            + " is full: "
                                            + usable / (1 << 20)
                                            + " MB left, less than one WAL segment",
                                    "free up space or enlarge the disk"));
        } catch (AccessDeniedException | NoSuchFileException e) {
            // The directory is being replaced or has another owner. Other checks report that.
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    AlarmCode.STORAGE_FAULT.finding(
                            "could not write to the disk of " + place + " (" + Errors.text(e) + ")",
                            "free up space or repair the storage"));
        }
    }

    /// Writes and syncs one block. The file is unlinked immediately, and no clone or bootstrap can
    /// begin while its name exists.
    private void write(Path place) throws IOException {
        Path file = SideFile.STORAGE_PROBE.of(place);
        FileChannel channel = creation.unlessFilling(() -> openUnnamed(file));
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

    /// Stops the probe. A hung write is abandoned with its thread.
    @Override
    public void close() {
        job.interrupt();
    }
}
