package io.tamada.simulator.world;

import io.tamada.ha.port.ArchiveNeed;
import java.util.EnumSet;
import java.util.Set;

/// The requests of a standby's startup process to the [Archive]. It does nothing else until a
/// request has ended.
public final class RestoreCommand {

    /// What the agent adds to PostgreSQL's behavior.
    public enum Safeguard {
        /// The archive's file replaces the standby's only if it has more WAL.
        KEEPS_OWN_WAL,
        /// The agent learns from the files when the standby has replayed its own WAL.
        READS_END_OF_WAL
    }

    private static final long SECONDS = PostgresServer.SECONDS;

    /// After a stream has failed: the next history file, and the segment.
    private static final int REQUESTS_PER_ROUND = 2;

    /// Also the last record again, and the parent's history file.
    private static final int REQUESTS_PER_PROMOTION = 4;

    private static final long FIRST_LIMIT = 2 * SECONDS;

    private final World world;
    private final PostgresServer server;
    private final Set<Safeguard> safeguards = EnumSet.allOf(Safeguard.class);
    private long busyUntilNanos;
    private long round;
    private long limitNanos = FIRST_LIMIT;
    private boolean hasStreamed;
    private ArchiveNeed need = ArchiveNeed.UNKNOWN;

    RestoreCommand(World world, PostgresServer server) {
        this.world = world;
        this.server = server;
    }

    void leaveOut(Safeguard safeguard) {
        safeguards.remove(safeguard);
    }

    void expect(ArchiveNeed next) {
        need = next;
    }

    /// The server starts or stops.
    void reset() {
        round++;
        busyUntilNanos = 0;
        limitNanos = FIRST_LIMIT;
        hasStreamed = false;
        need = ArchiveNeed.UNKNOWN;
    }

    /// A new upstream waits for the running requests, unless they take too long.
    void follows() {
        limitNanos = FIRST_LIMIT;
        Archive archive = world.archive();
        if (archive != null && archive.requestNanos() > limitNanos) {
            round++;
            busyUntilNanos = Math.min(busyUntilNanos, world.scheduler().nowNanos() + limitNanos);
        }
    }

    void streams() {
        hasStreamed = true;
        limitNanos = FIRST_LIMIT;
    }

    boolean isRunning() {
        return world.scheduler().nowNanos() < busyUntilNanos;
    }

    /// Whether the server is never seen to wait for WAL, because a round of requests takes longer
    /// than `wal_retrieve_retry_interval`.
    boolean hidesEndOfReplay() {
        Archive archive = world.archive();
        return archive != null
                && !safeguards.contains(Safeguard.READS_END_OF_WAL)
                && !hasStreamed
                && REQUESTS_PER_ROUND * archive.requestNanos() >= SECONDS;
    }

    /// Begins a round of requests, because there is no stream.
    ///
    /// @param then tries the stream again
    void ask(Runnable then) {
        Archive archive = world.archive();
        if (archive == null || isRunning()) {
            return;
        }
        boolean cancelled =
                server.machine().agent() != null
                        && !server.data().upstream.isNone()
                        && archive.requestNanos() > limitNanos;
        long nanos = cancelled ? limitNanos : REQUESTS_PER_ROUND * archive.requestNanos();
        limitNanos *= cancelled ? 2 : 1;
        busyUntilNanos = world.scheduler().nowNanos() + nanos;
        long mine = ++round;
        server.later(
                nanos,
                () -> {
                    if (round == mine && server.phase() == PostgresServer.Phase.STANDBY) {
                        if (!cancelled && server.source() == null) {
                            restore(archive);
                        }
                        then.run();
                    }
                });
    }

    /// Makes the requests of a promotion, for as long as the agent lets them take.
    void beforePromotion(Runnable then) {
        Archive archive = world.archive();
        if (archive == null) {
            then.run();
            return;
        }
        round++;
        long limit =
                switch (need) {
                    case NONE -> 2 * SECONDS;
                    case LATEST_COMMITS -> 10 * SECONDS;
                    case UNKNOWN -> Long.MAX_VALUE;
                };
        long request = archive.requestNanos();
        server.later(
                Math.min(limit, REQUESTS_PER_PROMOTION * request),
                () -> {
                    if (request <= limit) {
                        restore(archive);
                    }
                    then.run();
                });
    }

    private void restore(Archive archive) {
        archive.restoreTo(server, !safeguards.contains(Safeguard.KEEPS_OWN_WAL));
    }
}
