package io.tamada.simulator.world;

import org.jspecify.annotations.Nullable;

/// The startup process of a standby. It applies WAL later than the WAL receiver writes it, and it
/// starts or stops that receiver only when it has nothing left to apply.
final class Replay {
    private final World world;
    private final PostgresServer server;
    private long ownUntilNanos;

    /// The position after which all WAL conflicts with a running query; null if there is none.
    private @Nullable Long heldAt;

    /// When the WAL that has been received will have been applied.
    private long busyUntilNanos;

    private boolean pinned;

    /// The transactions that are older than that query, and conflict with nothing.
    private int bystanders;

    private long slowness = 1;

    Replay(World world, PostgresServer server) {
        this.world = world;
        this.server = server;
    }

    /// The server has reached its minimum recovery point, and accepts connections.
    ///
    /// @return how long it takes to replay the rest of its own WAL
    long begin() {
        DataDirectory data = server.data();
        // Derived from the position, so that the random stream is unaffected.
        long nanos =
                data.recoveryPoint >= data.position
                        ? 0
                        : data.position % 20 * world.streaming().replayNanos() / 20;
        if (nanosPerByte() > 0) {
            nanos = Math.max(0, data.position - data.recoveryPoint) * nanosPerByte();
        }
        ownUntilNanos = world.scheduler().nowNanos() + nanos;
        busyUntilNanos = ownUntilNanos;
        heldAt = null;
        return nanos;
    }

    /// Whether it is still replaying the WAL that it had at startup.
    boolean isAtOwnWal() {
        return world.scheduler().nowNanos() < ownUntilNanos;
    }

    long position() {
        DataDirectory data = server.data();
        long backlog = nanosPerByte() == 0 ? 0 : Math.ceilDiv(busyNanos(), nanosPerByte());
        long applied =
                backlog == 0
                        ? data.position
                        : Math.max(data.recoveryPoint, data.position - backlog);
        return isAtOwnWal()
                ? data.recoveryPoint
                : heldAt != null ? Math.min(heldAt, applied) : applied;
    }

    void received(long bytes) {
        busyUntilNanos =
                world.scheduler().nowNanos() + busyNanos() + Math.max(0, bytes) * nanosPerByte();
    }

    /// Returns how long it takes to apply the backlog, if no query is in the way.
    long busyNanos() {
        return nanosPerByte() == 0 ? 0 : Math.max(0, busyUntilNanos - world.scheduler().nowNanos());
    }

    void slowDown(long factor) {
        slowness = factor;
    }

    private long nanosPerByte() {
        Weight weight = world.weight();
        return weight == null ? 0 : weight.replayNanosPerByte() * slowness;
    }

    boolean hasCaughtUp() {
        return position() >= server.data().position;
    }

    boolean hasConflict() {
        return heldAt != null && !isAtOwnWal() && position() == heldAt && !hasCaughtUp();
    }

    void beginQuery() {
        if (heldAt == null) {
            heldAt = server.data().position;
            pinned = false;
            bystanders = 2;
        }
    }

    void pin() {
        pinned = true;
    }

    boolean isPinned() {
        return pinned;
    }

    /// @return false if none is left
    boolean endBystander() {
        return bystanders-- > 0;
    }

    void endQuery() {
        heldAt = null;
    }

    /// The first record of a timeline conflicts with no query.
    void enteredTimeline(long position) {
        server.data().recoveryPoint = position;
        if (heldAt != null) {
            heldAt = position;
        }
    }
}
