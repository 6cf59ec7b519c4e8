package io.tamada.pg.guard.internal;

import io.tamada.ha.policy.LeaseMargins;
import io.tamada.io.file.InputReader;
import io.tamada.pg.os.RuntimeFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Optional;

/// The file in which the agent publishes, for the lease guard, until when the server may accept
/// writes.
///
/// It holds two fixed-width records with checksums, written alternately. A reader therefore always
/// finds a complete record, and no write can fail for lack of space. The file outlives the agent.
/// Only one writer is allowed at a time.
public final class GuardFile {

    private static final int WIDTH = 128;
    private static final int CHECKSUMMED_WIDTH = 99;

    private final Path path;
    private final RandomAccessFile file;
    private GuardRecord last;

    /// One record of the file.
    ///
    /// @param sequence the record with the higher number is current
    /// @param generation identifies the current guard; older guards exit
    /// @param shutdownAtNanos when to request an immediate shutdown
    /// @param killAtNanos when to kill the remaining server processes
    public record GuardRecord(
            long sequence, long generation, boolean armed, long shutdownAtNanos, long killAtNanos) {

        static final GuardRecord NOTHING = new GuardRecord(0, 0, false, 0, 0);

        String text() {
            String summed =
                    String.format(
                            Locale.ROOT,
                            "lease-guard 1 %20d %20d %s %20d %20d",
                            sequence,
                            generation,
                            armed ? "A" : "D",
                            shutdownAtNanos,
                            killAtNanos);
            return String.format(Locale.ROOT, "%-" + (WIDTH - 1) + "s\n", summed + sum(summed));
        }

        private static String sum(String summed) {
            return String.format(Locale.ROOT, " %08x", checksum(summed));
        }

        static Optional<GuardRecord> parse(String text) {
            if (text.length() < CHECKSUMMED_WIDTH || !text.startsWith("lease-guard 1 ")) {
                return Optional.empty();
            }
            String summed = text.substring(0, CHECKSUMMED_WIDTH);
            if (!text.strip().equals(summed + sum(summed))) {
                return Optional.empty();
            }
            String[] words = summed.split(" +", -1);
            return Optional.of(
                    new GuardRecord(
                            Long.parseLong(words[2]),
                            Long.parseLong(words[3]),
                            words[4].equals("A"),
                            Long.parseLong(words[5]),
                            Long.parseLong(words[6])));
        }

        /// FNV-1a.
        private static int checksum(String text) {
            int sum = 0x811c9dc5;
            for (byte b : text.getBytes(StandardCharsets.US_ASCII)) {
                sum = (sum ^ (b & 0xff)) * 16777619;
            }
            return sum;
        }
    }

    private GuardFile(Path path, RandomAccessFile file) throws IOException {
        this.path = path;
        this.file = file;
        this.last = read().orElse(GuardRecord.NOTHING);
    }

    /// Opens the file, or creates a disarmed one. Deadlines published by an earlier agent stay in
    /// effect.
    ///
    /// @throws IOException also if another user owns the file and could thus control when the
    ///   server is killed
    public static GuardFile open(Path path) throws IOException {
        try {
            Files.createFile(
                    path,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            if (!RuntimeFiles.isOwn(path)) {
                throw new IOException(
                        path + " is owned by another user or is not a regular file", e);
            }
        }
        // Unlike a channel, this stays open when a writing thread is interrupted.
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        try {
            GuardFile result = new GuardFile(path, file);
            if (result.last.sequence() == 0) {
                result.write(false, 0, 0);
                result.write(false, 0, 0);
            }
            return result;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /// Creates the file again with the same state, after it was deleted.
    public synchronized GuardFile recreated() throws IOException {
        GuardFile next = open(path);
        next.write(last);
        close(false);
        return next;
    }

    public Path path() {
        return path;
    }

    public synchronized GuardRecord last() {
        return last;
    }

    /// Publishes the deadlines, or disarms the guard.
    public synchronized void write(boolean armed, long askAtNanos, long killAtNanos)
            throws IOException {
        write(
                new GuardRecord(
                        last.sequence() + 1, last.generation(), armed, askAtNanos, killAtNanos));
    }

    /// Arms the guard, so that it has stopped the server by the given time.
    public void fenceBefore(long nanos) throws IOException {
        write(true, nanos - LeaseMargins.GUARD.toNanos(), nanos - LeaseMargins.KILL.toNanos());
    }

    /// Records the path of the watchdog device, on a line after the two records.
    synchronized void device(String name) throws IOException {
        file.seek(2L * WIDTH);
        file.write((name + "\n").getBytes(StandardCharsets.UTF_8));
    }

    String device() throws IOException {
        return InputReader.stored(path).lines().skip(2).findFirst().orElse("");
    }

    /// Makes guards of earlier generations exit.
    public synchronized void supersedeOlderGuards(long generation) throws IOException {
        write(
                new GuardRecord(
                        last.sequence() + 1,
                        generation,
                        last.armed(),
                        last.shutdownAtNanos(),
                        last.killAtNanos()));
    }

    private void write(GuardRecord next) throws IOException {
        file.seek(next.sequence() % 2 * WIDTH);
        file.write(next.text().getBytes(StandardCharsets.US_ASCII));
        last = next;
    }

    private Optional<GuardRecord> read() throws IOException {
        ByteBuffer both = ByteBuffer.allocate(2 * WIDTH);
        file.seek(0);
        int length = Math.max(0, file.read(both.array()));
        Optional<GuardRecord> newest = Optional.empty();
        for (int at = 0; at + WIDTH <= length; at += WIDTH) {
            String text = new String(both.array(), at, WIDTH, StandardCharsets.US_ASCII);
            Optional<GuardRecord> found = GuardRecord.parse(text);
            if (found.isPresent()
                    && newest.map(n -> n.sequence() < found.get().sequence()).orElse(true)) {
                newest = found;
            }
        }
        return newest;
    }

    /// @param forget whether to delete the file; a guard that still has it open sees its last state
    public void close(boolean forget) {
        try {
            if (forget) {
                Files.deleteIfExists(path);
            }
            file.close();
        } catch (IOException e) {
            // The guard already sees what was written.
        }
    }
}
