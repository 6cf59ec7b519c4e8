package io.tamada.node.log;

import io.tamada.dcs.Json;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.journal.JournalSink;
import io.tamada.ha.journal.RecordedDecision;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.operations.journal.EntryCodec;
import io.tamada.operations.journal.ObservationCodec;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Writes the journal to a file, one JSON object per line. A separate thread does all file access,
/// so a slow disk never delays a decision. Entries are dropped while the file cannot be written,
/// for example on a full disk. The failure is logged once, and the number of dropped entries is
/// logged on recovery; both are warnings only if the user has configured the directory.
///
/// At startup, the entries of earlier runs are read and the file is continued.
public final class JournalFile implements JournalSink, AutoCloseable {

    private static final System.Logger LOG = System.getLogger(JournalFile.class.getName());
    private static final int QUEUE = 1000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /// The timeout for reading earlier entries. It is short, because a restarted agent has little
    /// time to renew its lease.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    /// The number of entries that the engine keeps.
    private static final int EARLIER_MAX = 1000;

    /// A queued entry. The writer thread converts it to JSON.
    private interface Line {
        Map<String, @Nullable Object> tree();
    }

    /// The entries to write. An empty value signals that the journal is closing: polling for that
    /// would cost an idle agent more CPU than its decisions do.
    private final BlockingQueue<Optional<Line>> queue = new ArrayBlockingQueue<>(QUEUE);

    private final AtomicLong dropped = new AtomicLong();
    private final ObservationCodec codec = ObservationCodec.writing();
    private final Path path;
    private final JournalSettings settings;
    private final Level failureLevel;
    private final Thread writer;

    /// Counted down when the earlier lines have been read from disk. They are parsed afterwards,
    /// which cannot block.
    private final CountDownLatch read = new CountDownLatch(1);

    private final BlockingQueue<List<JournalEntry>> earlier = new ArrayBlockingQueue<>(1);
    private volatile Redactor redactor;
    private volatile boolean closed;
    private @Nullable RotatingFile file;
    private boolean failing;

    private JournalFile(JournalSettings settings, Redactor redactor) {
        this.path = settings.file();
        this.settings = settings;
        this.failureLevel = settings.isDirectoryConfigured() ? Level.WARNING : Level.DEBUG;
        this.redactor = redactor;
        this.writer = PlatformThreads.factory("journal-writer").newThread(this::writeAll);
    }

    /// Starts the writer. The file is created with the first entry. Never fails: file errors are
    /// logged.
    public static JournalFile start(JournalSettings settings, Redactor redactor) {
        JournalFile journal = new JournalFile(settings, redactor);
        journal.writer.start();
        return journal;
    }

    /// Replaces the secrets to redact.
    public void redact(Redactor value) {
        redactor = value;
    }

    @Override
    public void note(RecordedDecision decision) {
        offer(() ->
                settings.observations()
                        ? codec.write(decision)
                        : EntryCodec.write(decision.entry()));
    }

    @Override
    public void noteAction(JournalEntry entry) {
        offer(() -> EntryCodec.write(entry));
    }

    private void offer(Line line) {
        if (closed || !queue.offer(Optional.of(line))) {
            dropped.incrementAndGet();
        }
    }

    /// Returns the entries of earlier runs; none if they cannot be read in time. It may be called
    /// only once, because this object does not keep the entries.
    @Override
    public List<JournalEntry> earlier(int most) {
        try {
            if (read.await(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                List<JournalEntry> all = earlier.take();
                return all.subList(Math.max(0, all.size() - most), all.size());
            }
            LOG.log(failureLevel, "Timed out reading the journal {0}", path);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return List.of();
    }

    // ---- writer thread

    private void readEarlier() {
        List<JournalEntry> entries = List.of();
        try {
            List<String> lines = JournalLines.newest(path, EARLIER_MAX);
            read.countDown();
            entries = JournalLines.entries(lines);
        } catch (RuntimeException e) {
            LOG.log(failureLevel, "Failed to read the journal " + path, e);
        } finally {
            earlier.add(entries);
            read.countDown();
        }
    }

    private void writeAll() {
        readEarlier();
        while (!closed || !queue.isEmpty()) {
            try {
                queue.take().ifPresent(this::write);
                // An open file would keep its volume from being unmounted.
                if (queue.isEmpty()) {
                    closeForReopen();
                }
            } catch (InterruptedException e) {
                // Closing: queued entries are still written.
                closed = true;
            }
        }
        closeForReopen();
    }

    private void write(Line line) {
        try {
            opened().append(Json.compact(redacted(line.tree())) + "\n");
            recovered();
        } catch (IOException e) {
            dropped.incrementAndGet();
            closeForReopen();
            if (!failing) {
                failing = true;
                LOG.log(
                        failureLevel,
                        "Failed to write the journal to {0}: {1}",
                        path,
                        e.toString());
            }
        } catch (RuntimeException e) {
            // One bad entry must not stop the journal.
            dropped.incrementAndGet();
            LOG.log(Level.WARNING, "Failed to write a journal entry", e);
        }
    }

    /// Closes the file. The next entry reopens it and terminates a truncated line.
    private void closeForReopen() {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    private RotatingFile opened() throws IOException {
        RotatingFile open = file;
        if (open == null) {
            open =
                    new RotatingFile(
                            path, settings.fileSizeBytes(), settings.fileNum(), settings.mode());
            file = open;
            if (JournalLines.endsTruncated(path)) {
                open.append("\n");
            }
        }
        return open;
    }

    private void recovered() {
        failing = false;
        long lost = dropped.getAndSet(0);
        if (lost > 0) {
            LOG.log(failureLevel, "{0} journal entries were not written to {1}", lost, path);
        }
    }

    private @Nullable Object redacted(@Nullable Object tree) {
        return switch (tree) {
            case String text -> redactor.redacted(text);
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> result = new LinkedHashMap<>();
                map.forEach((key, value) -> result.put(String.valueOf(key), redacted(value)));
                yield result;
            }
            case List<?> list -> {
                List<@Nullable Object> result = new ArrayList<>();
                list.forEach(item -> result.add(redacted(item)));
                yield result;
            }
            case null, default -> tree;
        };
    }

    /// Writes the queued entries, for at most two seconds.
    @Override
    public void close() {
        closed = true;
        // If the queue is full, the writer is not blocked and needs no signal.
        boolean _ = queue.offer(Optional.empty());
        try {
            if (!writer.join(CLOSE_TIMEOUT)) {
                writer.interrupt();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
