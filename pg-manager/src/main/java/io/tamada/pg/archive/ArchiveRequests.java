package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.process.Background;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.process.Job;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.storage.RestoreGate;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Keeps a standby's requests to the archive from blocking its stream. PostgreSQL tries its
/// upstream only between two requests.
///
/// A request that takes too long is cancelled, and the stream gets a turn. The time allowed doubles
/// until the standby streams, so that a slow archive still delivers the WAL that only it has.
public final class ArchiveRequests {

    private static final System.Logger LOG = System.getLogger(ArchiveRequests.class.getName());
    private static final Duration FIRST_LIMIT = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(250);

    private final TimeSource time;
    private final Job job;

    /// The standby that has an upstream and does not stream; null if there is none.
    private @Nullable PostgresInstance watched;

    private @Nullable Request request;
    private boolean upstreamIsNew;
    private Duration limit = FIRST_LIMIT;
    private volatile boolean promoting;

    /// Held while the gate is changed. The probing thread never waits for it.
    private final ReentrantLock turn = new ReentrantLock();

    private record Request(OsProcess script, Deadline until) {}

    public ArchiveRequests(Background background) {
        time = background.time();
        job = background.job("archive-requests");
    }

    /// Returns immediately.
    public synchronized void update(PostgresInstance instance, LocalPostgres seen) {
        Upstream upstream =
                switch (seen) {
                    case LocalPostgres.Standby s when !s.isStreaming() -> s.upstream();
                    case LocalPostgres.Starting s when s.standby() -> s.upstream();
                    default -> null;
                };
        if (seen instanceof LocalPostgres.Standby s && s.isStreaming()) {
            limit = FIRST_LIMIT;
            upstreamIsNew = false;
        }
        watch(instance, upstream);
        if (watched == null && seen instanceof LocalPostgres.Standby) {
            job.poll(FIRST_LIMIT, () -> endAbandonedPromotion(instance));
        }
    }

    private void watch(PostgresInstance instance, @Nullable Upstream upstream) {
        watched =
                upstream != null && RecoverySettings.address(upstream, instance.settings) != null
                        ? instance
                        : null;
        if (watched != null) {
            job.repeat(this::check);
        }
    }

    /// Gives a new upstream its turn at once. Returns immediately.
    public synchronized void follows(PostgresInstance instance, Upstream upstream) {
        limit = FIRST_LIMIT;
        request = null;
        upstreamIsNew = true;
        watch(instance, upstream);
    }

    /// A promotion decides by itself how long it waits.
    void promoting(boolean now) {
        turn.lock();
        try {
            promoting = now;
        } finally {
            turn.unlock();
        }
    }

    /// A promotion that failed, or whose agent was killed, has left the gate closed.
    private void endAbandonedPromotion(PostgresInstance instance) throws IOException {
        if (new RestoreGate(instance.data).isClosed()) {
            giveStreamItsTurn(instance);
        }
    }

    private @Nullable Duration check() throws IOException {
        PostgresInstance instance = watched();
        if (instance == null
                || instance.files.writtenRecoverySetting(RestoreGate.SETTING).isEmpty()) {
            return null;
        }
        endAbandonedPromotion(instance);
        // The requests before the first segment are for a history file that the server must get.
        if (new RestoreGate(instance.data).hasSeenSegment() && isStreamsTurn(running(instance))) {
            giveStreamItsTurn(instance);
        }
        return POLL;
    }

    private synchronized @Nullable PostgresInstance watched() {
        return watched;
    }

    private synchronized boolean isStreamsTurn(@Nullable OsProcess script) {
        if (upstreamIsNew) {
            upstreamIsNew = false;
            return true;
        }
        Request known = request;
        if (script == null || known == null || !known.script().equals(script)) {
            request = script == null ? null : new Request(script, Deadline.after(time, limit));
            return false;
        }
        if (promoting || !known.until().hasPassed()) {
            return false;
        }
        LOG.log(
                System.Logger.Level.INFO,
                "restore_command has not answered within {0} s: trying the upstream",
                limit.toSeconds());
        request = null;
        limit = limit.multipliedBy(2);
        return true;
    }

    private void giveStreamItsTurn(PostgresInstance instance) throws IOException {
        turn.lock();
        try {
            if (!promoting) {
                new RestoreGate(instance.data).hold();
                OsProcess script = running(instance);
                if (script != null) {
                    cancel(script);
                }
            }
        } finally {
            turn.unlock();
        }
    }

    /// Returns the script if it is running; null otherwise.
    static @Nullable OsProcess running(PostgresInstance instance) {
        OsProcess startup = ServerProcesses.listedStartup(instance);
        return startup == null
                ? null
                : startup.listedChildren().stream()
                        .filter(child -> RestoreGate.isScript(child.title()))
                        .findFirst()
                        .orElse(null);
    }

    /// The gate must not be open, or the server would shut down.
    static void cancel(OsProcess script) {
        script.listedChildren()
                .forEach(child -> ProcessHandle.of(child.pid()).ifPresent(CommandRunner::killTree));
    }
}
