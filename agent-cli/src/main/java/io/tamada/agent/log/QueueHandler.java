package io.tamada.agent.log;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.node.log.LogSink;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/// Queues records and writes them on a separate thread, so that a slow disk or a blocked pipe never
/// blocks the caller. When the queue is full, records are dropped, and their number is logged
/// later.
final class QueueHandler extends Handler {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final BlockingQueue<LogRecord> queue = new LinkedBlockingQueue<>();
    private volatile int capacity;
    private final AtomicLong lost = new AtomicLong();
    private final AtomicLong lostTotal = new AtomicLong();
    private final Thread writer;
    private volatile LogOutput writing;
    private volatile boolean closed;

    /// The sink, formatter and filter, which are replaced together.
    private record LogOutput(LogSink sink, LineFormatter formatter, HeartbeatFilter filter) {}

    QueueHandler(int capacity, LogSink sink, LineFormatter formatter, HeartbeatFilter filter) {
        this.capacity = capacity;
        writing = new LogOutput(sink, formatter, filter);
        writer = PlatformThreads.start("log-writer", this::writeAll);
    }

    /// Replaces the output. The old sink is closed after the writer has stopped using it.
    void use(LogSink sink, LineFormatter formatter, HeartbeatFilter filter) {
        writing = new LogOutput(sink, formatter, filter);
    }

    /// Sets the queue capacity. Records that are already queued are not dropped.
    void setCapacity(int records) {
        capacity = records;
    }

    @Override
    public void publish(LogRecord entry) {
        if (!isLoggable(entry) || closed) {
            return;
        }
        // Resolve the caller now; the writer thread cannot.
        entry.getSourceClassName();
        // Concurrent callers can exceed the capacity by at most one record each.
        if (queue.size() < capacity) {
            queue.add(entry);
        } else {
            lost.incrementAndGet();
            lostTotal.incrementAndGet();
        }
    }

    private void writeAll() {
        LogOutput last = writing;
        boolean interrupted = false;
        while (!interrupted || !queue.isEmpty()) {
            try {
                LogRecord entry = interrupted ? queue.poll() : queue.take();
                LogOutput now = writing;
                if (!now.sink().equals(last.sink())) {
                    last.sink().close();
                }
                last = now;
                if (entry != null) {
                    write(now, entry);
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        last.sink().close();
    }

    private void write(LogOutput now, LogRecord entry) {
        try {
            long dropped = lost.getAndSet(0);
            if (dropped > 0) {
                LogRecord notice =
                        new LogRecord(
                                Level.WARNING,
                                "Lost " + dropped + " log records: the queue was full");
                notice.setLoggerName(QueueHandler.class.getName());
                now.sink().write(now.formatter().format(notice));
            }
            for (LogRecord each : now.filter().recordsToWrite(entry)) {
                now.sink().write(now.formatter().format(each));
            }
            if (queue.isEmpty()) {
                now.sink().flush();
            }
        } catch (RuntimeException e) {
            // A record that cannot be formatted must not stop the writer.
            System.err.println("Failed to write a log record: " + e);
        }
    }

    /// Returns the number of queued records.
    int size() {
        return queue.size();
    }

    /// Returns the number of records dropped since startup.
    long lostRecords() {
        return lostTotal.get();
    }

    @Override
    public void flush() {
        // The writer flushes whenever the queue is empty.
    }

    /// Writes the queued records, with a timeout.
    ///
    /// @return true if all records were written
    boolean finish() {
        closed = true;
        writer.interrupt();
        try {
            writer.join(TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT.toSeconds()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !writer.isAlive();
    }

    @Override
    public void close() {
        finish();
    }
}
