package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import io.tamada.dcs.raft.log.SegmentLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Records the last log index, the vote and the snapshot that a node has stored, so that lost data
/// is detected at the next start. Without this record, a log that was deleted or truncated looks
/// like one that never had those entries.
///
/// The record may lag behind the data, but is never ahead of it. It is advanced after the data is
/// on disk, without an fsync of its own, and is lowered and synced before data is removed. A
/// missing or damaged record, as in the directory of an earlier release, is treated as empty. This
/// class is thread-safe.
final class AcknowledgedState implements SegmentLog.LastIndexListener {
    private static final int BODY = 8 + 8 + 4 + 8 + 4 + 1;

    private final Path file;
    private long index;
    private Vote vote = Vote.NONE;
    private Snapshot snapshot = Snapshot.NONE;
    private boolean joining;

    /// A Raft term and the vote cast in it.
    ///
    /// @param candidate a hash of the candidate's name; zero if the node has not voted in this term
    record Vote(long term, int candidate) {
        static final Vote NONE = new Vote(0, 0);

        static Vote of(long term, PeerId candidate) {
            return new Vote(
                    term, candidate.isEmpty() ? 0 : candidate.toString().hashCode() << 1 | 1);
        }

        boolean includes(Vote earlier) {
            return term > earlier.term
                    || (term == earlier.term
                            && (earlier.candidate == 0 || candidate == earlier.candidate));
        }
    }

    /// The identity of a stored snapshot.
    ///
    /// @param checksum the checksum of the library's snapshot metadata file, which contains none
    ///   itself
    record Snapshot(long index, int checksum) {
        static final Snapshot NONE = new Snapshot(0, 0);
    }

    AcknowledgedState(Path file) {
        this.file = file;
        try (InputStream stored = Files.newInputStream(file)) {
            byte[] bytes = stored.readNBytes(BODY + Integer.BYTES);
            ByteBuffer in = ByteBuffer.wrap(bytes);
            if (bytes.length == BODY + Integer.BYTES
                    && in.getInt(BODY) == checksum(Arrays.copyOf(bytes, BODY))) {
                index = in.getLong();
                vote = new Vote(in.getLong(), in.getInt());
                snapshot = new Snapshot(in.getLong(), in.getInt());
                joining = in.get() == 1;
            }
        } catch (IOException _) {
            // An unreadable record is treated as empty.
        }
    }

    /// Returns the index of the last entry that the node has stored.
    synchronized long index() {
        return index;
    }

    synchronized Vote vote() {
        return vote;
    }

    synchronized Snapshot snapshot() {
        return snapshot;
    }

    /// Whether the node may have lost entries or votes that it acknowledged, and has not caught up
    /// yet.
    synchronized boolean isJoining() {
        return joining;
    }

    @Override
    public synchronized void endsAt(long last) throws IOException {
        boolean shrinks = last < index;
        index = last;
        if (shrinks) {
            write(true);
        } else {
            writeWithoutSync();
        }
    }

    synchronized void stored(Vote latest) {
        vote = latest;
        writeWithoutSync();
    }

    synchronized void stored(Snapshot latest) {
        snapshot = latest;
        writeWithoutSync();
    }

    /// Resets the record to that of a node without data.
    synchronized void reset(boolean joins) throws IOException {
        index = 0;
        vote = Vote.NONE;
        snapshot = Snapshot.NONE;
        joining = joins;
        write(true);
    }

    synchronized void joined() throws IOException {
        joining = false;
        write(true);
    }

    private void writeWithoutSync() {
        try {
            write(false);
        } catch (IOException _) {
            // The previous record stays. It lags behind the data, which is safe.
        }
    }

    /// Overwrites the file in place. This needs no free disk space, and the write stays within one
    /// sector.
    private void write(boolean durably) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(BODY + Integer.BYTES);
        out.putLong(index).putLong(vote.term()).putInt(vote.candidate());
        out.putLong(snapshot.index()).putInt(snapshot.checksum()).put((byte) (joining ? 1 : 0));
        out.putInt(checksum(Arrays.copyOf(out.array(), BODY)));
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.write(out.array());
            if (durably) {
                open.getFD().sync();
            }
        }
    }

    static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
