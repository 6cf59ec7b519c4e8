package io.tamada.simulator.world;

import io.tamada.ha.model.SystemId;
import org.jspecify.annotations.Nullable;

/// The WAL archive of a cluster whose standbys have a `restore_command`. It is some seconds behind
/// the leader, takes time for each request, and can be silent.
public final class Archive {

    private static final long LAG = 7 * PostgresServer.SECONDS;

    /// A request to a silent archive fails after this time.
    private static final long TIMEOUT = 60 * PostgresServer.SECONDS;

    private final World world;
    private final long latencyNanos;
    private final boolean returnsUnfinished;
    private boolean silent;
    private @Nullable End end;

    private record End(SystemId systemId, Branch branch, long position) {}

    /// @param returnsUnfinished whether it also returns the segment that is still being written
    Archive(World world, long latencyNanos, boolean returnsUnfinished) {
        this.world = world;
        this.latencyNanos = latencyNanos;
        this.returnsUnfinished = returnsUnfinished;
        receive();
    }

    private void receive() {
        String holder = world.store().value("leader");
        Machine leader = holder == null ? null : world.machine(holder);
        if (!silent && leader != null && leader.postgres().isWritable()) {
            DataDirectory data = leader.postgres().data();
            long upTo =
                    returnsUnfinished
                            ? data.position
                            : world.streaming().segmentStart(data.position);
            if (upTo > data.branch.forkAt() && !data.isUnauthorized()) {
                end = new End(data.systemId, data.branch, upTo);
            }
        }
        world.scheduler().in(LAG, this::receive);
    }

    public void silence(boolean on) {
        silent = on;
        world.note("archive", "archive", () -> on ? "is silent" : "answers again");
    }

    /// How long one request takes now.
    long requestNanos() {
        return silent ? TIMEOUT : latencyNanos;
    }

    /// Gives a standby what the archive has of its current segment and after it, on its timeline.
    ///
    /// @param mayShorten whether the archive's file replaces the standby's even if it has less WAL
    void restoreTo(PostgresServer standby, boolean mayShorten) {
        DataDirectory data = standby.data();
        End known = end;
        if (silent
                || known == null
                || !known.systemId().equals(data.systemId)
                || known.branch() != data.branch) {
            return;
        }
        boolean sameSegment = known.position() > world.streaming().segmentStart(data.position);
        if (known.position() > data.position || (mayShorten && sameSegment)) {
            world.note(
                    standby.machine(), "postgres", () -> "restores WAL up to " + known.position());
            data.recoveryPoint = Math.min(data.recoveryPoint, known.position());
            standby.receive(known.branch(), known.position());
        }
    }
}
