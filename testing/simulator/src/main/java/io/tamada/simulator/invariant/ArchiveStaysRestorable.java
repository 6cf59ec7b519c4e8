package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Archive;
import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Invariant 18: a former primary that has rejoined delivers the cluster's WAL that it has not
/// archived, and never a segment that leads a recovery past a fork point.
public final class ArchiveStaysRestorable extends Watching {

    private static final long EVERY = 10_000_000_000L;
    private static final int LOOKS_MAX = 12;

    /// For how many looks in a row a member has owed a segment.
    private final Map<Machine, Integer> owing = new HashMap<>();

    public ArchiveStaysRestorable(Judgement judgement) {
        super(judgement);
        world().scheduler().in(EVERY, this::look);
    }

    @Override
    public void delivered(PostgresServer server, Archive.File segment) {
        Branch followed = Objects.requireNonNull(server.disk()).branch();
        long fork = followed.reachInto(segment.branch(), Long.MAX_VALUE);
        if (fork < 0 || fork >= segment.end()) {
            return;
        }
        Archive.File found =
                Objects.requireNonNull(world().archive()).find(segment.systemId(), followed, fork);
        if (segment.equals(found)) {
            violated(
                    server.machine().name()
                            + " has archived "
                            + segment.name()
                            + ", which a recovery would replay past "
                            + fork);
        }
    }

    private void look() {
        Archive archive = world().archive();
        if (archive != null) {
            for (Machine machine : world().machines()) {
                Archive.File owed = owed(archive, machine);
                if (owed == null) {
                    owing.remove(machine);
                } else if (owing.merge(machine, 1, Integer::sum) == LOOKS_MAX) {
                    violated(machine.name() + " does not deliver " + owed.name());
                }
            }
        }
        world().scheduler().in(EVERY, this::look);
    }

    private static Archive.@Nullable File owed(Archive archive, Machine machine) {
        DataDirectory data = machine.postgres().disk();
        if (data == null
                || !archive.isSound()
                || !machine.isTended()
                || !machine.postgres().isStreaming()) {
            return null;
        }
        return archive.unarchived(machine).stream()
                .filter(file -> file.branch().timeline() < data.branch().timeline())
                .filter(file -> data.branch().contains(data.position(), file.branch(), file.end()))
                .findFirst()
                .orElse(null);
    }
}
