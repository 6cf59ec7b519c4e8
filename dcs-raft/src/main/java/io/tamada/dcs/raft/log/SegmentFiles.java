package io.tamada.dcs.raft.log;

import io.tamada.io.file.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The directory of segments that form the log. This class is not thread-safe.
///
/// Segments are named after their first index, and each continues the previous one. A segment that
/// restarts the log, after a snapshot was installed, makes all earlier ones obsolete. They are
/// deleted when it is found.
///
/// Entries that are discarded from the start of the log stay readable until more segments are
/// discarded. The consensus library checks that an entry exists and then reads it without a lock. A
/// snapshot can come between the two, and the library stops the node if the entry is gone.
final class SegmentFiles {

    private static final String SUFFIX = ".log";

    private final Path directory;
    private final int segmentBytes;
    private final List<Segment> segments = new ArrayList<>();

    /// The segments whose files have been deleted, but that are still open for reading.
    private final List<Segment> discarded = new ArrayList<>();

    private long firstIndex = 1;

    SegmentFiles(Path directory, int segmentBytes) {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
    }

    void open() throws IOException {
        DurableFiles.createDirectories(directory);
        NavigableMap<Long, Path> found = listFiles();
        dropUnwrittenTail(found);
        try {
            for (var file : found.entrySet()) {
                join(
                        Segment.open(file.getValue(), file.getKey().equals(found.lastKey())),
                        file.getKey());
            }
        } catch (IOException e) {
            close();
            throw e;
        }
        if (!segments.isEmpty()) {
            firstIndex = segments.getFirst().firstIndex();
        }
    }

    private NavigableMap<Long, Path> listFiles() throws IOException {
        NavigableMap<Long, Path> found = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                String number = name.substring(0, name.length() - SUFFIX.length());
                if (!number.matches("00[0-9]{18}")) {
                    throw new CorruptLogException(file + " is not a valid log segment name");
                }
                found.put(Long.parseLong(number), file);
            }
        }
        return found;
    }

    private static void dropUnwrittenTail(NavigableMap<Long, Path> found) throws IOException {
        if (!found.isEmpty() && Segment.wasNeverWritten(found.lastEntry().getValue())) {
            Files.delete(found.pollLastEntry().getValue());
        }
    }

    private void join(Segment segment, long named) throws IOException {
        segments.add(segment);
        if (segment.firstIndex() != named) {
            throw new CorruptLogException(
                    segment.path()
                            + " starts at entry "
                            + segment.firstIndex()
                            + ", which does not match its name");
        }
        if (!segment.continues()) {
            while (segments.size() > 1) {
                deleteSegment(0);
            }
        } else if (segments.size() > 1
                && segments.get(segments.size() - 2).lastIndex() != named - 1) {
            throw new CorruptLogException(
                    "the log has no entry "
                            + (named - 1)
                            + ": a segment before "
                            + segment.path()
                            + " is missing or truncated");
        }
    }

    long firstIndex() {
        return firstIndex;
    }

    /// Returns the last index; for an empty log, the index before the first.
    long lastIndex() {
        return segments.isEmpty() ? firstIndex - 1 : segments.getLast().lastIndex();
    }

    /// Returns the size of the files.
    long bytes() {
        return segments.stream().mapToLong(Segment::size).sum();
    }

    boolean isEmpty() {
        return lastIndex() < firstIndex;
    }

    /// Whether [#read] has this entry, which may be before [#firstIndex].
    boolean isReadable(long index) {
        return segmentOf(index) != null;
    }

    byte[] read(long index) throws IOException {
        Segment segment = segmentOf(index);
        if (segment == null) {
            throw new CorruptLogException("the log has no entry " + index);
        }
        return segment.read(index);
    }

    private @Nullable Segment segmentOf(long index) {
        if (segments.isEmpty()) {
            return null;
        }
        for (Segment segment : index < segments.getFirst().firstIndex() ? discarded : segments) {
            if (segment.firstIndex() <= index && index <= segment.lastIndex()) {
                return segment;
            }
        }
        return null;
    }

    /// Appends entries from an index on; they are on disk after [#sync].
    void append(long index, List<byte[]> bodies) throws IOException {
        if (isEmpty() && index != firstIndex) {
            restartAt(index);
        }
        if (index != lastIndex() + 1) {
            throw new CorruptLogException("entry " + index + " cannot follow " + lastIndex());
        }
        if (segments.isEmpty() || segments.getLast().size() > segmentBytes) {
            create(index, !segments.isEmpty());
        }
        segments.getLast().append(bodies);
    }

    /// Syncs the last segment, which is the only one that is written to.
    void sync() throws IOException {
        if (!segments.isEmpty()) {
            segments.getLast().sync();
        }
    }

    /// Discards the entries before an index. Only whole segments are deleted, so some entries
    /// reappear after a restart, which is harmless.
    void truncateBefore(long firstKept) throws IOException {
        if (firstKept > lastIndex() + 1 || (firstKept > lastIndex() && !isEmpty())) {
            restartAt(firstKept);
            return;
        }
        discardSegmentsBefore(firstKept);
        firstIndex = Math.max(firstIndex, firstKept);
    }

    /// Discards the entries after an index, from the last segment backwards, so that there is never
    /// a gap.
    void truncateAfter(long lastKept) throws IOException {
        while (segments.size() > 1 && segments.getLast().firstIndex() > lastKept) {
            deleteSegment(segments.size() - 1);
        }
        if (!segments.isEmpty()) {
            segments.getLast().truncateAfter(lastKept);
        }
    }

    /// Discards all entries. The next entry has this index.
    void restartAt(long nextIndex) throws IOException {
        // An empty segment with the same name may exist, and is overwritten.
        if (!segments.isEmpty() && segments.getLast().firstIndex() >= nextIndex) {
            truncateAfter(nextIndex - 1);
        }
        create(nextIndex, false);
        discardSegmentsBefore(nextIndex);
        firstIndex = nextIndex;
    }

    private void discardSegmentsBefore(long firstKept) throws IOException {
        if (startsWithSegmentBefore(firstKept)) {
            closeAll(discarded);
        }
        while (startsWithSegmentBefore(firstKept)) {
            discarded.add(segments.removeFirst());
            deleteFile(discarded.getLast());
        }
    }

    private boolean startsWithSegmentBefore(long index) {
        return segments.size() > 1 && segments.get(1).firstIndex() <= index;
    }

    private void create(long index, boolean continues) throws IOException {
        Path path = directory.resolve(String.format(Locale.ROOT, "%020d", index) + SUFFIX);
        if (!segments.isEmpty() && segments.getLast().path().equals(path)) {
            segments.removeLast().close();
        }
        segments.add(Segment.create(path, index, continues));
        syncDirectory();
    }

    private void deleteSegment(int at) throws IOException {
        Segment segment = segments.remove(at);
        segment.close();
        deleteFile(segment);
    }

    private void deleteFile(Segment segment) throws IOException {
        Files.deleteIfExists(segment.path());
        syncDirectory();
    }

    private void syncDirectory() throws IOException {
        DurableFiles.sync(directory);
    }

    void close() {
        closeAll(segments);
        closeAll(discarded);
    }

    private static void closeAll(List<Segment> open) {
        for (Segment segment : open) {
            try {
                segment.close();
            } catch (IOException _) {
                // Everything acknowledged has been synced.
            }
        }
        open.clear();
    }
}
