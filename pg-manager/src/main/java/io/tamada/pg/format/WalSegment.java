package io.tamada.pg.format;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A WAL segment.
///
/// @param size the segment size of this cluster, in bytes
public record WalSegment(Timeline timeline, Lsn start, long size) {

    private static final Pattern NAME = Pattern.compile("(?!0{8})[0-7][0-9A-F]{23}");

    /// The offset of `xlp_pageaddr` in a page header.
    private static final int PAGE_ADDRESS = 8;

    /// The offset of `xlp_sysid` in the header of the first page.
    private static final int SYSTEM_ID = 24;

    public static WalSegment containing(Timeline timeline, Lsn position, long size) {
        return new WalSegment(timeline, Lsn.of(position.value() / size * size), size);
    }

    /// @return null when the name is not that of a segment
    public static @Nullable WalSegment parse(String name, long size) {
        if (!NAME.matcher(name).matches()) {
            return null;
        }
        long start =
                (Long.parseLong(name, 8, 16, 16) << 32) + Long.parseLong(name, 16, 24, 16) * size;
        return new WalSegment(Timeline.of(Integer.parseInt(name, 0, 8, 16)), Lsn.of(start), size);
    }

    public Lsn end() {
        return start.plus(size);
    }

    public WalSegment next() {
        return new WalSegment(timeline, end(), size);
    }

    /// Returns the last of the consecutive segments after this one that have a file in the
    /// directory; this segment if there is none.
    ///
    /// @param limit the result starts before this position; null for no limit
    public WalSegment lastIn(Path directory, @Nullable Lsn limit) {
        WalSegment last = this;
        while ((limit == null || last.end().isBefore(limit))
                && Files.exists(directory.resolve(last.next().name()))) {
            last = last.next();
        }
        return last;
    }

    /// Returns the system identifier in a directory's file of this segment.
    public String systemIdIn(Path directory) throws IOException {
        return Long.toUnsignedString(read(directory, SYSTEM_ID));
    }

    /// Whether the directory has this segment and WAL has been written to it, unlike a preallocated
    /// or recycled file.
    public boolean hasWalIn(Path directory) throws IOException {
        try {
            return hasPageIn(directory, 0);
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// Whether the page at this offset is written in a directory's file of this segment. A recycled
    /// file already has its future name, but still its old page addresses.
    public boolean hasPageIn(Path directory, long offset) throws IOException {
        return read(directory, offset + PAGE_ADDRESS) == start.value() + offset;
    }

    /// Returns -1 beyond the end of the file.
    private long read(Path directory, long offset) throws IOException {
        try (FileChannel in = FileChannel.open(directory.resolve(name()))) {
            ByteBuffer value = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
            return in.read(value, offset) == Long.BYTES ? value.getLong(0) : -1;
        }
    }

    /// Returns its file name.
    public String name() {
        return name(timeline, start, size);
    }

    /// Returns the file name of the segment that contains a position.
    public static String name(Timeline timeline, Lsn position, long size) {
        long number = position.value() / size;
        long perPart = 0x1_0000_0000L / size;
        return String.format(
                Locale.ROOT, "%08X%08X%08X", timeline.value(), number / perPart, number % perPart);
    }

    /// Returns the file name of a segment, on the timeline that has the complete segment.
    ///
    /// @param history the history of `latest`; null if it is unknown
    public static String name(
            @Nullable TimelineHistory history, Timeline latest, long number, long size) {
        Timeline timeline =
                Objects.requireNonNullElse(history, TimelineHistory.EMPTY).switches().stream()
                        .filter(end -> number < end.at().value() / size)
                        .map(TimelineHistory.Switch::parent)
                        .findFirst()
                        .orElse(latest);
        return name(timeline, Lsn.of(number * size), size);
    }
}
