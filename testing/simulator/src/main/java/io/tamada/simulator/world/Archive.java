package io.tamada.simulator.world;

import io.tamada.ha.model.SystemId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The WAL archive of a cluster whose standbys have a `restore_command`, and the archivers that
/// fill it. It is some seconds behind the leader, takes time for each request, and can be silent.
public final class Archive {

    private static final long LAG = 7 * PostgresServer.SECONDS;

    /// A request to a silent archive fails after this time.
    static final long TIMEOUT = 60 * PostgresServer.SECONDS;

    /// A segment with the WAL of a branch up to `end`, or the history file of that branch.
    public record File(SystemId systemId, String name, Branch branch, long end) {}

    /// The server that has written a branch, and how far its own archiver has come.
    private record Archiver(Machine machine, SystemId systemId, long position) {}

    private final World world;
    private final long latencyNanos;
    private final boolean returnsUnfinished;
    private final Map<SystemId, Map<String, File>> files = new HashMap<>();
    private final Map<Branch, Archiver> archivers = new LinkedHashMap<>();
    private boolean silent;
    private long answersSinceNanos = -TIMEOUT;

    /// @param returnsUnfinished whether it also returns the segment that is still being written
    Archive(World world, long latencyNanos, boolean returnsUnfinished) {
        this.world = world;
        this.latencyNanos = latencyNanos;
        this.returnsUnfinished = returnsUnfinished;
        receive();
    }

    static String history(int timeline) {
        return String.format(Locale.ROOT, "%08X.history", timeline);
    }

    String segment(int timeline, long position) {
        long size = world.streaming().segmentBytes();
        return String.format(
                Locale.ROOT,
                "%08X%08X%08X",
                timeline,
                position >> 32,
                (position & 0xFFFF_FFFFL) / size);
    }

    private void receive() {
        String holder = world.store().value("leader");
        Machine leader = holder == null ? null : world.machine(holder);
        if (leader != null
                && leader.postgres().isWritable()
                && !leader.postgres().data().isUnauthorized()) {
            DataDirectory data = leader.postgres().data();
            Branch branch = data.branch;
            archivers.putIfAbsent(
                    branch,
                    new Archiver(
                            leader,
                            data.systemId,
                            world.streaming().segmentStart(branch.forkAt())));
            if (!silent) {
                archive(leader, data);
            }
        }
        world.scheduler().in(LAG, this::receive);
    }

    /// The history files of skipped numbers are archived too. Nobody can follow them.
    private void archive(Machine leader, DataDirectory data) {
        Branch branch = data.branch;
        for (int timeline = 2; timeline <= branch.timeline(); timeline++) {
            if (get(data.systemId, history(timeline)) == null) {
                int number = timeline;
                Branch described =
                        branch.lineage().stream()
                                .filter(b -> b.timeline() == number)
                                .findFirst()
                                .orElseGet(() -> new Branch(number, null, 0, data, 0));
                put(new File(data.systemId, history(timeline), described, 0));
            }
        }
        finished(branch).forEach(this::put);
        long start = world.streaming().segmentStart(data.position);
        archivers.put(branch, new Archiver(leader, data.systemId, start));
        if (returnsUnfinished && data.position > start) {
            put(new File(data.systemId, segment(branch.timeline(), start), branch, data.position));
        }
    }

    /// Returns the complete segments of a branch that its archiver has not reached.
    private List<File> finished(Branch branch) {
        Archiver archiver = archivers.get(branch);
        long size = world.streaming().segmentBytes();
        List<File> found = new ArrayList<>();
        for (long at = archiver == null ? 0 : archiver.position();
                archiver != null && at + size <= branch.end();
                at += size) {
            found.add(
                    new File(
                            archiver.systemId(),
                            segment(branch.timeline(), at),
                            branch,
                            at + size));
        }
        return found;
    }

    /// Returns the segments that a host has written as a primary, and that are not archived.
    public List<File> unarchived(Machine machine) {
        DataDirectory data = machine.postgres().disk();
        List<File> found = new ArrayList<>();
        archivers.forEach((branch, archiver) -> {
            if (data != null
                    && archiver.machine().equals(machine)
                    && archiver.systemId().equals(data.systemId)) {
                finished(branch).stream()
                        .filter(file -> !isComplete(get(file.systemId(), file.name())))
                        .forEach(found::add);
            }
        });
        return found;
    }

    private boolean isComplete(@Nullable File file) {
        return file != null && file.end() == world.streaming().segmentStart(file.end());
    }

    void put(File file) {
        files.computeIfAbsent(file.systemId(), _ -> new HashMap<>()).put(file.name(), file);
    }

    @Nullable File get(SystemId systemId, String name) {
        return files.getOrDefault(systemId, Map.of()).get(name);
    }

    /// Returns the timelines on which PostgreSQL looks for the segment with a position, in its
    /// order: those of the target's history that have begun by that segment, the latest first
    /// (`XLogFileReadAnyTLI`).
    ///
    /// @param lowest the timeline of the last file that it has read
    List<Integer> searchOrder(Branch target, int lowest, long position) {
        Streaming wal = world.streaming();
        return target.lineage().stream()
                .filter(b ->
                        b.timeline() >= lowest
                                && wal.segmentStart(b.forkAt()) <= wal.segmentStart(position))
                .map(Branch::timeline)
                .distinct()
                .toList();
    }

    /// Returns the file that a recovery without an agent finds for a position.
    public @Nullable File find(SystemId systemId, Branch target, long position) {
        for (int timeline : searchOrder(target, 1, position)) {
            File file = get(systemId, segment(timeline, position));
            if (file != null) {
                return file;
            }
        }
        return null;
    }

    public void silence(boolean on) {
        if (silent && !on) {
            answersSinceNanos = world.scheduler().nowNanos();
        }
        silent = on;
        world.note("archive", "archive", () -> on ? "is silent" : "answers again");
    }

    boolean isSilent() {
        return silent;
    }

    /// Whether it answers, and no request from before can still hang.
    public boolean isSound() {
        return !silent && world.scheduler().nowNanos() - answersSinceNanos >= TIMEOUT;
    }

    /// How long it takes to answer.
    long latencyNanos() {
        return latencyNanos;
    }
}
