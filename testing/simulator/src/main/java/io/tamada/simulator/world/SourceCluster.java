package io.tamada.simulator.world;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster that a standby cluster replicates from: a primary behind one address, with its own
/// clients. No agent manages it, and the invariants do not watch it.
public final class SourceCluster {

    public static final String ADDRESS = "source";

    /// The value of `standby_cluster` that names it.
    public static final Map<String, Object> SETTING =
            Collections.unmodifiableMap(new TreeMap<>(Map.of("host", ADDRESS, "port", 5432)));

    private final World world;
    private @Nullable Machine machine;

    SourceCluster(World world) {
        this.world = world;
    }

    /// The server behind the address; null if there is none.
    public @Nullable PostgresServer server() {
        return machine == null ? null : machine.postgres();
    }

    /// Starts a new cluster.
    public void create() {
        replace(new DataDirectory(new SystemId("6000000000000000001"), 0x1000000)).start(false);
    }

    /// Promotes a server that has this data without its last `lost` bytes, and discards the
    /// previous primary.
    public void takeOverFrom(DataDirectory last, long lost) {
        DataDirectory data = new DataDirectory(last);
        data.position = Math.max(last.position - lost, last.branch.forkAt());
        data.oldest = 0;
        data.backupLabel = false;
        for (Machine member : world.machines()) {
            // Both clusters share an archive, so they do not repeat timeline numbers.
            DataDirectory theirs = member.postgres().disk();
            data.newestTimeline =
                    Math.max(data.newestTimeline, theirs == null ? 0 : theirs.newestTimeline);
        }
        data.beginTimeline(world.scheduler().nowNanos() / 1000);
        data.append(PostgresServer.CHECKPOINT_BYTES);
        replace(data).start(false);
    }

    /// Shuts the primary down cleanly.
    public void stop() {
        Objects.requireNonNull(server()).stopFast();
    }

    public void remove() {
        if (machine != null) {
            machine.postgres().crash();
            machine.takeOutOfService();
            machine = null;
        }
    }

    private PostgresServer replace(DataDirectory data) {
        remove();
        Machine next =
                new Machine(world, ADDRESS, MemberName.of(ADDRESS), new Announcer(List.of()));
        machine = next;
        next.postgres().install(data);
        next.postgres().tick();
        write(next);
        return next.postgres();
    }

    private void write(Machine on) {
        on.in(
                PostgresServer.SECONDS,
                () -> {
                    if (on.postgres().isWritable()) {
                        on.postgres()
                                .commit(80 + world.scheduler().random().nextLong(4000), _ -> {});
                    }
                    write(on);
                });
    }
}
