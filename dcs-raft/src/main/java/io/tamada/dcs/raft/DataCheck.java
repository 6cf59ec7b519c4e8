package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import io.tamada.dcs.raft.log.SegmentLog;
import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// Verifies that a stopped node still has every entry and vote that it has acknowledged.
final class DataCheck {
    private static final String VOTE_FILE = "raft_meta";
    private static final String SNAPSHOT_META = "__raft_snapshot_meta";

    private DataCheck() {}

    /// @throws IOException if data is missing or damaged, or a file cannot be opened
    static void verify(RaftDirectory directory) throws IOException {
        AcknowledgedState acknowledged = directory.acknowledged();
        SegmentLog.Extent log = SegmentLog.check(directory.log());
        long snapshot = verifySnapshot(directory.snapshot(), acknowledged.snapshot());
        long last = Math.max(log.last(), snapshot);

        if (log.first() > snapshot + 1) {
            throw new IOException("the entries before " + log.first() + " are missing");
        }
        if (last < acknowledged.index()) {
            throw new IOException(
                    "the log ends at entry %d, but this node has stored entry %d"
                            .formatted(last, acknowledged.index()));
        }
        // Earlier releases did not record the last index. A node learns its group's ID from the
        // log, though, so a known ID proves that there was a log.
        if (log.last() == 0 && !directory.isJoining() && directory.groupId().isKnown()) {
            throw new IOException("the log is missing");
        }

        AcknowledgedState.Vote vote = vote(directory.meta().resolve(VOTE_FILE));
        if (!vote.includes(acknowledged.vote()) || (last > 0 && vote.term() == 0)) {
            throw new IOException(
                    "the term and vote in " + directory.meta() + " are missing or outdated");
        }
    }

    /// Returns the last index that the newest snapshot includes; zero without one.
    private static long verifySnapshot(Path snapshots, AcknowledgedState.Snapshot recorded)
            throws IOException {
        Path newest = SnapshotFile.newest(snapshots);
        if (newest == null) {
            return 0;
        }

        for (String name : new String[] {SnapshotFile.NAME, SNAPSHOT_META}) {
            if (Files.notExists(newest.resolve(name))) {
                throw new IOException(newest.resolve(name) + " is missing");
            }
        }
        var _ = SnapshotFile.read(newest);

        AcknowledgedState.Snapshot found = identify(newest);
        LocalSnapshotPbMeta meta =
                LocalSnapshotPbMeta.parseFrom(
                        message(newest.resolve(SNAPSHOT_META), "jraft.LocalSnapshotPbMeta"));
        if (meta.getMeta().getLastIncludedIndex() != found.index()
                || meta.getFilesCount() == 0
                || (found.index() == recorded.index() && !found.equals(recorded))) {
            throw new IOException(newest.resolve(SNAPSHOT_META) + " is damaged");
        }
        return found.index();
    }

    /// Returns the index and checksum of a complete snapshot, to be recorded in
    /// [AcknowledgedState].
    static AcknowledgedState.Snapshot identify(Path snapshot) throws IOException {
        return new AcknowledgedState.Snapshot(
                SnapshotFile.index(snapshot),
                AcknowledgedState.checksum(
                        InputReader.storedBytes(snapshot.resolve(SNAPSHOT_META))));
    }

    private static AcknowledgedState.Vote vote(Path file) throws IOException {
        if (Files.notExists(file)) {
            return AcknowledgedState.Vote.NONE;
        }

        StablePBMeta stored = StablePBMeta.parseFrom(message(file, "jraft.StablePBMeta"));
        PeerId candidate = new PeerId();
        if (!candidate.parse(stored.getVotedfor())) {
            throw new IOException(file + " is damaged");
        }
        return AcknowledgedState.Vote.of(stored.getTerm(), candidate);
    }

    /// Reads a protobuf file of the consensus library: a type name and a message, each preceded by
    /// its length. The library's own reader is not used, because it allocates as much memory as a
    /// damaged length specifies.
    private static byte[] message(Path file, String type) throws IOException {
        byte[] bytes = InputReader.storedBytes(file);
        byte[] name = type.getBytes(StandardCharsets.US_ASCII);
        int head = Integer.BYTES + name.length + Integer.BYTES;
        byte[] expected =
                ByteBuffer.allocate(head)
                        .putInt(name.length)
                        .put(name)
                        .putInt(bytes.length - head)
                        .array();
        if (bytes.length < head || !Arrays.equals(bytes, 0, head, expected, 0, head)) {
            throw new IOException(file + " is damaged");
        }
        return Arrays.copyOfRange(bytes, head, bytes.length);
    }
}
