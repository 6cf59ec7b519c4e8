package io.tamada.harness;

import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// An application that commits every 10 ms through one PgBouncer, and reconnects after an error.
public final class PooledClient implements AutoCloseable {

    private static final long PAUSE_MILLIS = 10;

    private final TimeSource time = new SystemTime();
    private final PgBouncer pooler;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final AtomicLong commits = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();

    public PooledClient(PgBouncer pooler) {
        this.pooler = pooler;
        Thread.ofPlatform().daemon().name("pooled-client").start(this::run);
    }

    private void run() {
        while (!pause()) {
            try (Connection connection = pooler.connect();
                    Statement statement = connection.createStatement()) {
                while (!pause()) {
                    long sent = time.nanos();
                    statement.execute("INSERT INTO written VALUES (-1)");
                    longestNanos.accumulateAndGet(time.nanos() - sent, Math::max);
                    commits.incrementAndGet();
                }
            } catch (SQLException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
    }

    /// @return true if the client must stop
    private boolean pause() {
        try {
            return stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            return true;
        }
    }

    /// Waits for a commit that was sent after this call.
    public void awaitCommit() {
        long before = commits.get();
        Eventually.await(
                "a commit through PgBouncer", Cluster.TIMEOUT, () -> commits.get() > before + 1);
    }

    public List<String> errors() {
        return List.copyOf(errors);
    }

    /// Returns the duration of the slowest commit since the last call.
    public Duration takeLongestDelay() {
        return Duration.ofNanos(longestNanos.getAndSet(0));
    }

    @Override
    public void close() {
        stopped.countDown();
    }
}
