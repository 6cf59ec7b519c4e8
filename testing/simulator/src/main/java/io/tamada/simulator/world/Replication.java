package io.tamada.simulator.world;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Upstream;
import org.jspecify.annotations.Nullable;

/// A streaming replication connection. Each end has its own state, since one may notice a
/// disconnect before the other.
final class Replication {

    private static final long MILLIS = 1_000_000L;
    private static final long SOCKET_BYTES = 200_000;

    private final World world;
    final PostgresServer source;
    final PostgresServer standby;

    /// The standby's `primary_conninfo` when it connected.
    final Upstream upstream;

    /// The timeline that is being sent, from the start of a segment; 0 before the first message.
    private int timeline;

    private boolean sourceOpen = true;
    private boolean standbyOpen = true;
    private boolean streaming;
    private boolean inFlight;
    private long confirmed;
    private @Nullable Lsn sourceEnd;
    private @Nullable Long blockedSince;

    Replication(World world, PostgresServer source, PostgresServer standby) {
        this.world = world;
        this.source = source;
        this.standby = standby;
        this.upstream = standby.data().upstream;
        this.confirmed = standby.data().position;
    }

    String standbyName() {
        return standby.machine().name();
    }

    /// The standby's flush position, as known to the source.
    long confirmed() {
        return confirmed;
    }

    /// The standby's replay position. The delay of its reports is not modeled.
    Lsn replayed() {
        boolean lags = standbyOpen && standby.hasData() && standby.replay().busyNanos() > 0;
        return Lsn.of(lags ? Math.min(confirmed, standby.replay().position()) : confirmed);
    }

    /// The end of the source's WAL, as the last message gave it; null before the first.
    @Nullable Lsn sourceEnd() {
        return sourceEnd;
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

    /// Sends the WAL that the standby lacks, one message at a time and one timeline after another.
    void pump() {
        DataDirectory there = standby.disk();
        if (inFlight
                || !sourceOpen
                || !source.machine().isRunning()
                || there == null
                || !standbyOpen) {
            return;
        }
        DataDirectory here = source.data();
        int theirs = there.branch.timeline();
        Long end = Divergences.endOf(theirs, here);
        if (end == null) {
            send(0, this::closeAtStandby);
        } else if (timeline < theirs) {
            resend(theirs, Math.min(end, there.position), () -> {});
        } else if (there.position < end) {
            Branch branch =
                    here.branch.lineage().stream()
                            .filter(b -> b.timeline() == theirs)
                            .findFirst()
                            .orElseThrow();
            send(end - there.position, () -> deliver(branch, end));
        } else if (theirs == here.branch.timeline()) {
            caughtUp();
        } else if (there.position > end) {
            // The sender has caught up at the end of the timeline, so the standby's last reply
            // counts.
            caughtUp();
            send(0, this::closeAtStandby);
        } else {
            switchTimeline(there, here);
        }
    }

    private void switchTimeline(DataDirectory there, DataDirectory here) {
        streaming = false;
        Branch next =
                here.branch.lineage().reversed().stream()
                        .filter(b -> b.timeline() > there.branch.timeline())
                        .findFirst()
                        .orElseThrow();
        if (standby.replay().hasCaughtUp() && reachesStandby()) {
            there.halfResent = true;
            there.newestTimeline = Math.max(there.newestTimeline, here.branch.timeline());
            long first =
                    Math.min(
                            next.forkAt() + PostgresServer.CHECKPOINT_BYTES,
                            here.branch.reachInto(next, here.position));
            resend(next.timeline(), there.position, () -> deliver(next, first));
        }
    }

    /// Every stream begins at the start of a segment.
    private void resend(int of, long upTo, Runnable then) {
        send(
                upTo - world.streaming().segmentStart(upTo),
                () -> {
                    timeline = of;
                    then.run();
                });
    }

    private void send(long bytes, Runnable arrival) {
        inFlight = true;
        Lsn end = Lsn.of(source.data().position);
        long delay = world.network().delayNanos(source.machine().name(), standbyName());
        world.scheduler()
                .in(
                        delay + bytes * world.streaming().nanosPerByte(),
                        () -> {
                            inFlight = false;
                            if (reachesStandby()) {
                                sourceEnd = end;
                                arrival.run();
                                pump();
                            }
                        });
    }

    boolean isSending() {
        return inFlight && reachesStandby();
    }

    /// Whether the sender waits for room in its socket.
    boolean isUnread() {
        return !reachesStandby() && source.data().position - confirmed > SOCKET_BYTES;
    }

    private boolean reachesStandby() {
        return sourceOpen
                && standbyOpen
                && connected()
                && standby.machine().isRunning()
                && standby.writesWalFrom(this);
    }

    private void deliver(Branch branch, long position) {
        standby.receive(branch, position);
        long delay = world.network().delayNanos(standbyName(), source.machine().name());
        world.scheduler().in(delay, () -> acknowledged(position));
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

    /// The standby's periodic status and feedback.
    void report() {
        if (reachesStandby() && source.machine().isRunning() && !source.isHung()) {
            source.slots().takeFeedback(this);
            if (source.commitsWait()) {
                source.confirmedMore();
            }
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
