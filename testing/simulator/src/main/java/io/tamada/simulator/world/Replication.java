package io.tamada.simulator.world;

import org.jspecify.annotations.Nullable;

/// A streaming replication connection. Each end has its own state, since one may notice a
/// disconnect before the other.
final class Replication {

    private static final long MILLIS = 1_000_000L;

    private final World world;
    final PostgresServer source;
    final PostgresServer standby;
    private boolean sourceOpen = true;
    private boolean standbyOpen = true;
    private boolean streaming;
    private boolean inFlight;
    private long confirmed;
    private @Nullable Long blockedSince;

    Replication(World world, PostgresServer source, PostgresServer standby) {
        this.world = world;
        this.source = source;
        this.standby = standby;
        this.confirmed = standby.data().position;
    }

    String standbyName() {
        return standby.machine().name();
    }

    /// The standby's flush position, as known to the source.
    long confirmed() {
        return confirmed;
    }

    /// Whether the standby has caught up once, and so can confirm synchronous commits.
    boolean isStreaming() {
        return streaming;
    }

    boolean isOpenAtSource() {
        return sourceOpen;
    }

    boolean isOpenAtStandby() {
        return standbyOpen;
    }

    private boolean connected() {
        return world.network().connects(source.machine().name(), standby.machine().name());
    }

    /// Sends the WAL that the standby lacks, one message at a time.
    void pump() {
        if (inFlight || !sourceOpen || !source.machine().isRunning()) {
            return;
        }
        Branch branch = source.data().branch;
        long position = source.data().position;
        DataDirectory there = standby.disk();
        if (there == null || !standbyOpen) {
            return;
        }
        if (there.contains(branch, position)) {
            caughtUp();
            return;
        }
        long bytes = Math.max(0, position - there.position);
        long transfer = bytes * world.streaming().nanosPerByte();
        inFlight = true;
        String from = source.machine().name();
        String to = standby.machine().name();
        world.scheduler()
                .in(
                        world.network().delayNanos(from, to) + transfer,
                        () -> arrived(branch, position));
    }

    private void arrived(Branch branch, long position) {
        inFlight = false;
        if (!sourceOpen || !standbyOpen || !connected()) {
            return;
        }
        if (!standby.machine().isRunning()) {
            return;
        }
        if (!standby.receive(this, branch, position)) {
            return;
        }
        String from = standby.machine().name();
        String to = source.machine().name();
        world.scheduler().in(world.network().delayNanos(from, to), () -> acknowledged(position));
        pump();
    }

    private void acknowledged(long position) {
        if (sourceOpen && connected() && source.machine().isRunning()) {
            confirmed = Math.max(confirmed, position);
            source.confirmedMore();
        }
    }

    private void caughtUp() {
        if (!streaming) {
            streaming = true;
            source.confirmedMore();
        }
    }

    /// Checks the connection, and closes it after it has been interrupted for the timeout.
    void check(long now) {
        boolean alive =
                connected() && source.machine().isRunning() && standby.machine().isRunning();
        if (alive && sourceOpen != standbyOpen) {
            // One end has closed meanwhile, so its host responds to the other with a reset.
            closeAtSource();
            closeAtStandby();
            return;
        }
        if (alive) {
            blockedSince = null;
            pump();
            return;
        }
        if (blockedSince == null) {
            blockedSince = now;
        }
        if (now - blockedSince >= world.streaming().timeoutNanos()) {
            closeAtSource();
            closeAtStandby();
        }
    }

    /// Closes the source's end. The standby is notified if the network allows; otherwise it times
    /// out.
    void closeAtSource() {
        if (sourceOpen && source.machine().isRunning()) {
            sourceOpen = false;
            source.forget(this);
            tell(source, standby, this::closeAtStandby);
        }
    }

    void closeAtStandby() {
        if (standbyOpen && standby.machine().isRunning()) {
            standbyOpen = false;
            standby.lostSource(this);
            tell(standby, source, this::closeAtSource);
        }
    }

    private void tell(PostgresServer from, PostgresServer to, Runnable news) {
        String sender = from.machine().name();
        String receiver = to.machine().name();
        if (world.network().passes(sender, receiver)) {
            world.scheduler().in(MILLIS, news);
        }
    }

    /// Closes one end without notifying the other, because its host lost power.
    void vanishedAt(PostgresServer end) {
        if (end == source) {
            sourceOpen = false;
        } else {
            standbyOpen = false;
        }
    }
}
