package io.tamada.harness;

import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// A client that inserts numbered rows, one per transaction, on whichever of some members is the
/// primary, and records which commits were acknowledged. It writes from its creation until it is
/// closed.
public final class AcknowledgedWrites implements AutoCloseable {

    /// Created when the cluster is bootstrapped.
    public static final String TABLE = "public.written";

    private static final Duration PAUSE = Duration.ofMillis(20);

    /// Each attempt makes every server start a backend.
    private static final Duration RECONNECT_PAUSE = Duration.ofMillis(100);

    private static final TimeSource TIME = new SystemTime();
    private static final AtomicLong IDS = new AtomicLong();

    /// An acknowledged commit, with the readings of [SystemTime#nanos] around it.
    public record Commit(long id, long sentNanos, long acknowledgedNanos) {}

    private final List<Member> members;
    private final List<Commit> commits = new ArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private int connections;

    /// Writes at a pace that leaves a test machine its processors.
    public AcknowledgedWrites(List<Member> members) {
        this(members, PAUSE, RECONNECT_PAUSE);
    }

    /// @param pause between two commits
    /// @param reconnectPause between two attempts to find the primary
    public AcknowledgedWrites(List<Member> members, Duration pause, Duration reconnectPause) {
        this.members = List.copyOf(members);
        thread =
                Thread.ofPlatform().daemon().name("writes").start(() -> run(pause, reconnectPause));
    }

    private void run(Duration pause, Duration reconnectPause) {
        do {
            try (Connection connection = Sql.connectToPrimary(members);
                    PreparedStatement insert =
                            connection.prepareStatement("INSERT INTO " + TABLE + " VALUES (?)")) {
                boolean first = true;
                do {
                    long id = IDS.incrementAndGet();
                    insert.setLong(1, id);
                    long sent = TIME.nanos();
                    insert.executeUpdate();
                    // A commit whose wait for a standby was cancelled ends with a warning.
                    if (insert.getWarnings() == null) {
                        record(new Commit(id, sent, TIME.nanos()), first);
                        first = false;
                    }
                    insert.clearWarnings();
                } while (continuesAfter(pause));
            } catch (SQLException e) {
                // The commit may or may not have happened; it was not acknowledged.
            }
        } while (continuesAfter(reconnectPause));
    }

    private boolean continuesAfter(Duration pause) {
        try {
            return !closing.await(pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized void record(Commit commit, boolean firstOfConnection) {
        commits.add(commit);
        connections += firstOfConnection ? 1 : 0;
    }

    /// Oldest first.
    public synchronized List<Commit> commits() {
        return List.copyOf(commits);
    }

    public synchronized int count() {
        return commits.size();
    }

    /// How many connections had a commit acknowledged.
    public synchronized int connections() {
        return connections;
    }

    /// Waits until so many more commits are acknowledged.
    public void awaitMore(int more) {
        int wanted = count() + more;
        Eventually.await(
                more + " more commits are acknowledged", Cluster.TIMEOUT, () -> count() >= wanted);
    }

    /// The longest time between two acknowledgements, of which the later one came after `nanos`.
    public synchronized Duration longestGapSince(long nanos) {
        long longest = 0;
        for (int i = commits.size() - 1; i > 0; i--) {
            long at = commits.get(i).acknowledgedNanos();
            if (at - nanos <= 0) {
                break;
            }
            longest = Math.max(longest, at - commits.get(i - 1).acknowledgedNanos());
        }
        return Duration.ofNanos(longest);
    }

    /// The numbers of the acknowledged rows.
    public Set<Long> acknowledged() {
        return commits().stream().map(Commit::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /// The acknowledged rows that the primary does not have. Waits for a primary.
    public Set<Long> lost() {
        return Eventually.value("the primary lists its rows", Cluster.TIMEOUT, this::readLost);
    }

    private Set<Long> readLost() throws SQLException {
        Set<Long> lost = new TreeSet<>(acknowledged());
        try (Connection connection = Sql.connectToPrimary(members);
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM " + TABLE)) {
            while (rows.next()) {
                lost.remove(rows.getLong(1));
            }
        }
        return lost;
    }

    /// Stops writing; what was recorded stays readable.
    @Override
    public void close() {
        closing.countDown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
