package io.tamada.dcs.raft.log;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.LogEntryDecoder;
import com.alipay.sofa.jraft.entity.codec.LogEntryEncoder;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores the consensus library's log in segment files.
///
/// Acknowledged appends are durable: each batch is written and synced before the call returns. A
/// failed write makes the library stop the node. That is intended, because the state on disk is
/// unknown until the log is reopened.
public final class SegmentLog implements LogStorage {

    private static final System.Logger LOG = System.getLogger(SegmentLog.class.getName());

    private final SegmentFiles files;
    private final AppendListener appending;
    private final LastIndexListener end;
    private final Object lock = new Object();
    private @Nullable LogEntryEncoder encoder;
    private @Nullable LogEntryDecoder decoder;
    private volatile long bytes;

    /// Is notified of received entries before they are written.
    public interface AppendListener {
        void received(long index, long term);
    }

    /// Receives the last index of the log: after the log has grown on disk, and before it shrinks.
    public interface LastIndexListener {
        void endsAt(long index) throws IOException;
    }

    /// The first and the last index. The last is zero if the log has never had an entry.
    public record Extent(long first, long last) {}

    public SegmentLog(
            Path directory, int segmentBytes, AppendListener appending, LastIndexListener end) {
        this.end = end;
        this.appending = appending;
        files = new SegmentFiles(directory, segmentBytes);
    }

    /// Verifies a whole log, which must not be open.
    ///
    /// @throws CorruptLogException if synced entries are damaged
    public static Extent check(Path directory) throws IOException {
        SegmentFiles files = new SegmentFiles(directory, 0);
        files.open();
        Extent extent = new Extent(files.firstIndex(), files.lastIndex());
        files.close();
        return extent;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        synchronized (lock) {
            encoder = options.getLogEntryCodecFactory().encoder();
            decoder = options.getLogEntryCodecFactory().decoder();
            try {
                files.open();
                bytes = files.bytes();
                // A killed process may have left entries only in the page cache. Sync them before
                // relying on them.
                files.sync();
                end.endsAt(files.lastIndex());
                for (long index = files.firstIndex(); index <= files.lastIndex(); index++) {
                    learnMembers(options.getConfigurationManager(), entry(index));
                }
                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(Errors.text(e), e);
            }
        }
    }

    private static void learnMembers(ConfigurationManager members, LogEntry entry) {
        if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
            ConfigurationEntry known = new ConfigurationEntry();
            known.setId(new LogId(entry.getId().getIndex(), entry.getId().getTerm()));
            known.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
            if (entry.getOldPeers() != null) {
                known.setOldConf(new Configuration(entry.getOldPeers(), entry.getOldLearners()));
            }
            members.add(known);
        }
    }

    private LogEntry entry(long index) throws IOException {
        LogEntry entry = decoder == null ? null : decoder.decode(files.read(index));
        if (entry == null) {
            throw new CorruptLogException("entry " + index + " has an unsupported format");
        }
        return entry;
    }

    @Override
    public void shutdown() {
        synchronized (lock) {
            files.close();
        }
    }

    /// Returns the size of the log on disk, without waiting for a write.
    public long bytes() {
        return bytes;
    }

    @Override
    public long getFirstLogIndex() {
        synchronized (lock) {
            return files.firstIndex();
        }
    }

    /// Returns zero for an empty log, as the library expects.
    @Override
    public long getLastLogIndex() {
        synchronized (lock) {
            return files.isEmpty() ? 0 : files.lastIndex();
        }
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        synchronized (lock) {
            if (!files.isReadable(index)) {
                return null;
            }
            try {
                return entry(index);
            } catch (IOException e) {
                LOG.log(System.Logger.Level.ERROR, "cannot read the Raft log: " + Errors.text(e));
                return null;
            }
        }
    }

    @Deprecated
    @Override
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        if (entries == null || entries.isEmpty()) {
            return 0;
        }
        entries.forEach(
                entry -> appending.received(entry.getId().getIndex(), entry.getId().getTerm()));
        return applyAndSync(
                        "append to",
                        () -> {
                            List<byte[]> bodies = new ArrayList<>(entries.size());
                            for (LogEntry entry : entries) {
                                bodies.add(encoder == null ? new byte[0] : encoder.encode(entry));
                            }
                            files.append(entries.getFirst().getId().getIndex(), bodies);
                        })
                ? entries.size()
                : 0;
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        return applyAndSync("truncate the start of", () -> files.truncateBefore(firstIndexKept));
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return applyAndSync(
                "truncate the end of",
                () -> {
                    keepAtMost(lastIndexKept);
                    files.truncateAfter(lastIndexKept);
                });
    }

    @Override
    public boolean reset(long nextLogIndex) {
        return applyAndSync(
                "reset",
                () -> {
                    keepAtMost(nextLogIndex - 1);
                    files.restartAt(nextLogIndex);
                });
    }

    private void keepAtMost(long index) throws IOException {
        end.endsAt(Math.min(index, files.lastIndex()));
    }

    private boolean applyAndSync(String what, Change change) {
        try {
            synchronized (lock) {
                change.make();
                bytes = files.bytes();
            }
            // Sync outside the lock: a reader blocked by a slow disk would stall the whole node.
            // All changes come from one thread.
            files.sync();
            end.endsAt(files.lastIndex());
            return true;
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "cannot " + what + " the Raft log: " + Errors.text(e));
            return false;
        }
    }

    private interface Change {
        void make() throws IOException;
    }
}
