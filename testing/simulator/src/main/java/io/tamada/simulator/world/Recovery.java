package io.tamada.simulator.world;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How a standby's startup process looks for WAL in the [Archive], after
/// `WaitForWALToBecomeAvailable`. It does nothing else until a request has ended, and cannot tell a
/// request that is killed from a file that is not archived.
///
/// Before each attempt to stream, it counts history files up until one is missing. Then it asks for
/// its segment on each timeline, and reads its own file only after the archive's.
public final class Recovery {

    /// What the agent's script and its probe add to PostgreSQL's behavior.
    public enum Safeguard {
        /// The archive's file replaces the standby's only if it has more WAL.
        KEEPS_OWN_WAL,
        /// The agent learns from the files when the standby has replayed its own WAL.
        READS_END_OF_WAL
    }

    /// The model does not know a crashed standby's last restartpoint.
    private static final int OWN_SEGMENTS_MAX = 6;

    /// One run of `restore_command`.
    ///
    /// @param hasCopy whether the standby has that segment complete
    record Request(
            long process,
            String file,
            boolean hasCopy,
            long sinceNanos,
            Consumer<Archive.@Nullable File> answer) {}

    private final World world;
    private final PostgresServer server;
    private final Set<Safeguard> safeguards = EnumSet.allOf(Safeguard.class);
    private long processes;
    private @Nullable Request running;
    private boolean hasStreamed;

    /// The latest timeline whose history file it has.
    private @Nullable Branch known;

    /// What follows the requests that are under way; null if there are none.
    private @Nullable Runnable afterwards;

    Recovery(World world, PostgresServer server) {
        this.world = world;
        this.server = server;
    }

    void leaveOut(Safeguard safeguard) {
        safeguards.remove(safeguard);
    }

    /// The server starts, or its startup process ends.
    void reset() {
        running = null;
        afterwards = null;
        hasStreamed = false;
    }

    void streams() {
        hasStreamed = true;
    }

    /// A history file has arrived, from an upstream or from the archive.
    void learns(Branch branch) {
        if (branch.timeline() > target().timeline() && continues(branch)) {
            known = branch;
            server.data().newestTimeline =
                    Math.max(server.data().newestTimeline, branch.timeline());
        }
    }

    private boolean continues(Branch branch) {
        DataDirectory data = server.data();
        return branch.lineage().contains(data.branch)
                && branch.contains(Long.MAX_VALUE, data.branch, data.position);
    }

    private Branch target() {
        return known != null && continues(known) ? known : server.data().branch;
    }

    @Nullable Request running() {
        return running;
    }

    /// Returns how long the present request has run; 0 if there is none.
    public long waitedNanos() {
        return running == null ? 0 : world.scheduler().nowNanos() - running.sinceNanos();
    }

    /// Whether the server is never seen to wait for WAL, because a round of two requests takes
    /// longer than `wal_retrieve_retry_interval`.
    boolean hidesEndOfReplay() {
        Archive archive = world.archive();
        return archive != null
                && !safeguards.contains(Safeguard.READS_END_OF_WAL)
                && !hasStreamed
                && 2 * archive.latencyNanos() >= PostgresServer.SECONDS;
    }

    /// A start chooses its timeline, and asks even for the segments that it has.
    void beforeOpening(Runnable then) {
        Archive archive = world.archive();
        if (archive == null) {
            then.run();
            return;
        }
        DataDirectory data = server.data();
        long from =
                Math.max(
                        data.recoveryPoint,
                        data.position - OWN_SEGMENTS_MAX * world.streaming().segmentBytes());
        rescan(archive, () -> readOwn(archive, world.streaming().segmentStart(from), then));
    }

    private void readOwn(Archive archive, long start, Runnable then) {
        long end = start + world.streaming().segmentBytes();
        if (end >= server.data().position) {
            then.run();
        } else {
            ask(
                    archive,
                    archive.segment(server.data().branch.timeline(), start),
                    true,
                    _ -> readOwn(archive, end, then));
        }
    }

    /// Does nothing while earlier requests are under way.
    void beforeStreaming(Runnable then) {
        Archive archive = world.archive();
        if (archive == null) {
            then.run();
        } else if (afterwards == null) {
            afterwards = then;
            rescan(archive, () -> restore(archive, this::ended));
        }
    }

    private void ended() {
        Runnable next = afterwards;
        afterwards = null;
        if (next != null) {
            next.run();
        }
    }

    /// A promotion restores all that it can, reads its last record again, counts the timeline
    /// numbers that are taken, and copies its parent's history file.
    void beforePromotion(Runnable then) {
        Archive archive = world.archive();
        if (archive == null) {
            then.run();
            return;
        }
        DataDirectory data = server.data();
        Runnable parent =
                () -> ask(archive, Archive.history(data.branch.timeline()), false, _ -> then.run());
        Runnable numbers =
                () ->
                        count(
                                archive,
                                target().timeline() + 1,
                                null,
                                newest -> {
                                    data.newestTimeline =
                                            Math.max(
                                                    data.newestTimeline,
                                                    newest == null ? 0 : newest.timeline());
                                    (data.branch.timeline() == 1 ? then : parent).run();
                                });
        Runnable last =
                () ->
                        ask(
                                archive,
                                archive.segment(data.branch.timeline(), data.position - 1),
                                false,
                                _ -> numbers.run());
        if (afterwards == null) {
            restore(archive, last);
        } else {
            afterwards = last;
        }
    }

    private void rescan(Archive archive, Runnable then) {
        count(
                archive,
                target().timeline() + 1,
                null,
                newest -> {
                    if (newest != null) {
                        learns(newest);
                    }
                    then.run();
                });
    }

    /// `findNewestTimeLine`. A history file in the WAL directory counts too.
    private void count(
            Archive archive,
            int timeline,
            @Nullable Branch newest,
            Consumer<@Nullable Branch> then) {
        ask(
                archive,
                Archive.history(timeline),
                false,
                file -> {
                    if (file == null && timeline > server.data().newestTimeline) {
                        then.accept(newest);
                    } else {
                        count(archive, timeline + 1, file == null ? newest : file.branch(), then);
                    }
                });
    }

    /// Restores segments until the archive has no further WAL.
    private void restore(Archive archive, Runnable then) {
        DataDirectory data = server.data();
        search(archive, archive.searchOrder(target(), data.branch.timeline(), data.position), then);
    }

    private void search(Archive archive, List<Integer> timelines, Runnable then) {
        if (timelines.isEmpty()) {
            then.run();
            return;
        }
        ask(
                archive,
                archive.segment(timelines.getFirst(), server.data().position),
                false,
                file -> {
                    if (file != null && takes(file)) {
                        restore(archive, then);
                    } else {
                        search(archive, timelines.subList(1, timelines.size()), then);
                    }
                });
    }

    /// The agent's script cuts the segment of a parent timeline at the fork point.
    ///
    /// @return whether the standby has more WAL now
    private boolean takes(Archive.File file) {
        DataDirectory data = server.data();
        Branch target = target();
        long end =
                file.branch().timeline() == target.timeline()
                        ? file.end()
                        : Math.min(file.end(), target.reachInto(file.branch(), Long.MAX_VALUE));
        boolean adds =
                end > data.position && file.branch().contains(end, data.branch, data.position);
        boolean shortens =
                !safeguards.contains(Safeguard.KEEPS_OWN_WAL)
                        && file.branch() == data.branch
                        && file.end() < data.position;
        if (adds || shortens) {
            world.note(
                    server.machine(),
                    "postgres",
                    () -> "restores " + file.name() + " up to " + end);
            data.recoveryPoint = Math.min(data.recoveryPoint, end);
            server.receive(file.branch(), end);
        }
        return adds;
    }

    private void ask(
            Archive archive,
            String name,
            boolean hasCopy,
            Consumer<Archive.@Nullable File> answer) {
        Request request =
                new Request(++processes, name, hasCopy, world.scheduler().nowNanos(), answer);
        running = request;
        boolean silent = archive.isSilent();
        server.later(
                silent ? Archive.TIMEOUT : archive.latencyNanos(),
                () -> end(request, silent ? null : archive.get(server.data().systemId, name)));
    }

    /// Kills the command.
    void kill(Request request) {
        server.later(PostgresServer.MILLIS, () -> end(request, null));
    }

    private void end(Request request, Archive.@Nullable File file) {
        if (request.equals(running)) {
            running = null;
            request.answer().accept(file);
        }
    }
}
