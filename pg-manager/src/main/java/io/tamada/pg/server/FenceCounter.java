package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Counts how often the server was fenced. A start that began before a fence must not continue
/// after it.
public final class FenceCounter {

    private final AtomicLong count = new AtomicLong();

    public interface Launch {
        @Nullable OsProcess run() throws IOException;
    }

    public long count() {
        return count.get();
    }

    /// Counts a fence. Waits for a launch in progress, so that the caller can find its process.
    public synchronized void fence() {
        count.incrementAndGet();
    }

    /// @param seen the count when the task began
    public synchronized @Nullable OsProcess launchUnlessFenced(long seen, Launch launch)
            throws IOException {
        if (count.get() != seen) {
            throw new IOException("the server was fenced during startup");
        }
        return launch.run();
    }
}
