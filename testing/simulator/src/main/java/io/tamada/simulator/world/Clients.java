package io.tamada.simulator.world;

import java.util.SplittableRandom;

/// Applications that write continuously to every writable server that they can reach.
public final class Clients {

    private final World world;
    private long meanPauseNanos;
    private long written;
    private long acknowledged;
    private long lastAcknowledgedNanos;
    private boolean stopped;
    private boolean largeCommits = true;

    public Clients(World world, long meanPauseNanos) {
        this.world = world;
        this.meanPauseNanos = meanPauseNanos;
    }

    /// The number of commits started.
    public long written() {
        return written;
    }

    public long acknowledged() {
        return acknowledged;
    }

    /// When the last acknowledgement arrived.
    public long lastAcknowledgedNanos() {
        return lastAcknowledgedNanos;
    }

    public void pauseBetweenWrites(long nanos) {
        meanPauseNanos = nanos;
    }

    /// Leaves out the rare commits of megabytes.
    public Clients withoutLargeCommits() {
        largeCommits = false;
        return this;
    }

    public void start() {
        world.machines().forEach(this::startAt);
    }

    /// Starts sending writes to one host, until the clients are stopped.
    public void startAt(Machine machine) {
        next(machine);
    }

    public void stop() {
        stopped = true;
    }

    private void next(Machine machine) {
        long pause = meanPauseNanos / 2 + world.scheduler().random().nextLong(meanPauseNanos);
        world.scheduler()
                .in(
                        pause,
                        () -> {
                            if (!stopped) {
                                write(machine);
                                next(machine);
                            }
                        });
    }

    private void write(Machine machine) {
        PostgresServer server = machine.postgres();
        if (!server.isWritable()
                || server.has(Obstruction.POSTMASTER_HANGS)
                || !world.network().connects(Network.CLIENTS, machine.name())) {
            return;
        }
        SplittableRandom random = world.scheduler().random();
        long bytes =
                largeCommits && random.nextInt(200) == 0
                        ? random.nextLong(3_000_000)
                        : 80 + random.nextLong(2000);
        written++;
        server.commit(
                bytes,
                done -> {
                    if (done) {
                        acknowledged++;
                        lastAcknowledgedNanos = world.scheduler().nowNanos();
                    }
                });
    }
}
