package io.tamada.pg.rewind;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.action.Actions;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.SourceDataDirectory;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Saves the WAL of the commits that a rewind or a clone is about to discard. An alarm is raised
/// for as long as the saved WAL holds commits that may have been acknowledged to clients.
final class DivergedWal {

    private static final System.Logger LOG = System.getLogger(DivergedWal.class.getName());
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(10);

    /// How often to check while saved WAL exists, so that the alarm clears soon after an operator
    /// removes it.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private volatile ClusterStatus cluster = ClusterStatus.UNKNOWN;
    private volatile Lineage lineage = Lineage.UNKNOWN;

    /// The number of lost commits in each directory with saved WAL.
    private volatile Map<Path, Long> lost = Map.of();

    private final PgInstance instance;
    private final DataStore store;
    private final RewindSource source;
    private final DataDirectory data;
    private final Job job;

    DivergedWal(Background background, PgInstance instance, DataStore store, RewindSource source) {
        this.instance = instance;
        this.store = store;
        this.source = source;
        data = store.directory();
        job = background.job(JobKind.SAVED_WAL);
    }

    /// Returns why a member with these settings has no directory in which to save WAL; empty if it
    /// has one.
    static Optional<Finding> obstacle(ServerSettings settings) {
        return new SavedWal(settings, DataStore.of(settings, new Actions(() -> false))).obstacle();
    }

    /// See [io.tamada.ha.port.PostgresControl#expectStatus].
    void expect(ClusterStatus status) {
        cluster = status;
    }

    /// Called after each probe. Returns immediately.
    ///
    /// @param own the lineage of the local data
    void update(Lineage own) {
        lineage = own;
        job.poll(
                JobKind.SAVED_WAL.interval(),
                () -> findLost(new SavedWal(instance.settings(), store)));
    }

    /// Finds the directories with lost commits. Their lists can be long, so each is counted only
    /// once.
    private void findLost(SavedWal saved) throws IOException {
        Map<Path, Long> found = new TreeMap<>();
        for (Path directory : saved.lost()) {
            Long known = lost.get(directory);
            found.put(directory, known != null ? known : SavedWal.count(directory));
        }
        lost = found;
        if (!found.isEmpty()) {
            job.dueWithin(CHECK_INTERVAL);
        }
    }

    List<Finding> problems() {
        return lost.entrySet().stream()
                .map(saved ->
                        ServerAlarms.COMMITS_LOST.finding(
                                "the cluster has lost %s that clients may have seen acknowledged, and their WAL is saved in %s"
                                        .formatted(commits(saved.getValue()), saved.getKey()),
                                "see transactions.txt there, recover what you need, and then move or delete that directory"))
                .toList();
    }

    private static String commits(long count) {
        return count == 0 ? "commits" : count == 1 ? "1 commit" : count + " commits";
    }

    /// Finds the commits of the stopped server that the source lacks, logs them and saves them.
    ///
    /// @param diverged whether the WAL is known to have diverged, as before a rewind; otherwise a
    ///   clone follows
    /// @return what was found; null if there is no WAL after a divergence point
    /// @throws IOException if acknowledged commits could be erased; the data must be kept then
    @Nullable String save(ServerAddress address, boolean diverged)
            throws IOException, InterruptedException {
        ControlFile.ControlFileContent read = instance.control().readAll(CONTROL_WAIT);
        List<LostCommits.Wal> branches = branches(read);
        if (branches.isEmpty()) {
            return null;
        }
        SourceHistory theirs = history(address);
        ControlData control = read == null ? null : read.control();
        if (!theirs.systemId().equals(systemId(control, branches.getFirst()))) {
            return null;
        }
        // The end is known only after a clean shutdown. After a crash or on a standby, only the WAL
        // shows it.
        Lsn end =
                control != null && control.state() == ControlData.State.SHUT_DOWN
                        ? control.checkpoint()
                        : Lsn.of(Long.MAX_VALUE);
        for (LostCommits.Wal wal : branches) {
            Fork fork = fork(wal.timeline(), end, theirs, diverged);
            OverwrittenWal.DetectedFork found =
                    fork == null && read != null && wal.timeline().equals(theirs.timeline())
                            ? overwritten(
                                    new OverwrittenWal(data, source, address, wal), theirs, read)
                            : null;
            fork = found != null ? found.fork() : fork;
            if (fork != null) {
                try (LostCommits commits =
                        LostCommits.after(fork, data, instance.walRecords(), wal)) {
                    if (found != null && !found.exact()) {
                        commits.noteInexactFork();
                    }
                    boolean acknowledged =
                            mayBeAcknowledged(wal, fork) || exceedMaxConnections(commits, read);
                    ToLongFunction<RepairSpace> need =
                            diverged ? RepairSpace::expected : RepairSpace::expectedForClone;
                    return keep(commits, acknowledged, spaceNeeded(address, need));
                }
            }
        }
        return null;
    }

    /// Returns null if the comparison fails. Such a failure does not show a divergence, and must
    /// not block the repair of an ordinary standby.
    private static OverwrittenWal.@Nullable DetectedFork overwritten(
            OverwrittenWal wal, SourceHistory theirs, ControlFile.ControlFileContent control)
            throws InterruptedException {
        try {
            return wal.fork(theirs.position(), control.pageSize());
        } catch (IOException | SQLException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not compare the local WAL with that of the source: {0}",
                    Errors.text(e));
            return null;
        }
    }

    private String systemId(@Nullable ControlData control, LostCommits.Wal wal) throws IOException {
        return control != null
                ? control.systemId().value()
                : WalSegment.containing(wal.timeline(), wal.known(), wal.segmentSize())
                        .systemIdIn(data.walDirectory());
    }

    private SourceHistory history(ServerAddress address) throws IOException {
        try {
            return source.history(address);
        } catch (SQLException e) {
            throw new IOException(
                    "could not ask the source which commits it lacks: " + Sql.problem(e), e);
        }
    }

    /// Returns the timelines on which the local WAL may end, the latest first. A standby's control
    /// file lags behind its WAL, and a damaged one shows nothing.
    private List<LostCommits.Wal> branches(ControlFile.@Nullable ControlFileContent read)
            throws IOException {
        long size = read != null ? read.segmentSize() : data.segmentSize();
        List<LostCommits.Wal> branches = new ArrayList<>();
        List<WalSegment> files = Long.bitCount(size) == 1 ? data.segments(size) : List.of();
        WalSegment last = lastUsedSegment(files);
        if (read == null) {
            return last == null
                    ? List.of()
                    : List.of(new LostCommits.Wal(last.timeline(), last.start(), size, files));
        }
        ControlData control = read.control();
        if (last != null
                && !control.state().wasPrimary()
                && last.timeline().isAfter(control.latestTimeline())) {
            branches.add(new LostCommits.Wal(last.timeline(), control.checkpoint(), size, files));
        }
        branches.add(
                new LostCommits.Wal(control.latestTimeline(), control.checkpoint(), size, files));
        return branches;
    }

    private @Nullable WalSegment lastUsedSegment(List<WalSegment> files) throws IOException {
        for (WalSegment segment : files.reversed()) {
            if (segment.hasWalIn(data.walDirectory()) && data.history(segment.timeline()) != null) {
                return segment;
            }
        }
        return null;
    }

    private @Nullable Fork fork(Timeline ours, Lsn end, SourceHistory theirs, boolean diverged) {
        TimelineHistory known =
                Objects.requireNonNullElse(data.effectiveHistory(ours), TimelineHistory.EMPTY);
        Fork fork = Fork.between(ours, known, end, theirs.timeline(), theirs.history());
        // Two promotions may have started timelines with the same number at the same position.
        for (Lineage.Promotion own : lineage.promotions()) {
            if (new Lineage(List.of(own)).conflictsWith(cluster.lineage())
                    && !own.timeline().isAfter(ours)
                    && (fork == null || own.at().isBefore(fork.at()))) {
                return new Fork(own.timeline(), own.at());
            }
        }
        if (fork != null || theirs.timeline().isAfter(ours)) {
            return fork;
        }
        // The source of a clone may be a standby that has not replayed up to the promotion yet.
        for (Lineage.Promotion next : cluster.lineage().promotions()) {
            if (next.timeline().isAfter(ours)) {
                return end.isAfter(next.at()) ? new Fork(ours, next.at()) : null;
            }
        }
        return diverged && ours.equals(theirs.timeline()) && !known.isEmpty()
                ? new Fork(ours, known.last().at())
                : null;
    }

    /// Whether commits after the fork may have been acknowledged to clients. That is ruled out only
    /// if the cluster has recorded that the timeline ended without loss, and it has no such record
    /// for a timeline that only this member has.
    private boolean mayBeAcknowledged(LostCommits.Wal wal, Fork fork) {
        return !fork.timeline().equals(wal.timeline())
                || lineage.conflictsWith(cluster.lineage())
                || !cluster.losslessEnds().containsKey(fork.timeline());
    }

    /// A session has at most one commit that waits for a synchronous standby. If there are more
    /// commits than `max_connections`, some were therefore acknowledged, as with
    /// `synchronous_commit = off`.
    private static boolean exceedMaxConnections(
            LostCommits commits, ControlFile.@Nullable ControlFileContent control) {
        return control == null || commits.count() > control.maxConnections();
    }

    /// Deletes the saved WAL of unacknowledged commits if the rewind needs the space.
    void makeRoomForRewind(ServerAddress address) {
        makeRoomFor(spaceNeeded(address, RepairSpace::expected));
    }

    /// Deletes the saved WAL of unacknowledged commits if the clone needs the space.
    void makeRoomForClone(ServerAddress address) {
        makeRoomFor(spaceNeeded(address, RepairSpace::expectedForClone));
    }

    private void makeRoomFor(SavedWal.SpaceNeeded repair) {
        try {
            new SavedWal(instance.settings(), store).makeRoomFor(repair);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not delete saved WAL to make room: {0}",
                    Errors.text(e));
        }
    }

    private SavedWal.SpaceNeeded spaceNeeded(
            ServerAddress address, ToLongFunction<RepairSpace> need) {
        return path -> {
            try (RemoteSession session = source.asRewind(address, SourceDataDirectory.TIMEOUT)) {
                return need.applyAsLong(
                        RepairSpace.on(path, data, new SourceDataDirectory(session)));
            } catch (IOException | SQLException e) {
                LOG.log(
                        System.Logger.Level.INFO,
                        "Could not determine how much disk space the repair needs: {0}",
                        Errors.text(e));
                return 0;
            }
        };
    }

    private String keep(LostCommits commits, boolean acknowledged, SavedWal.SpaceNeeded repair)
            throws IOException, InterruptedException {
        String sentence = commits.summary();
        if (commits.isEmpty()) {
            LOG.log(System.Logger.Level.INFO, sentence);
            return sentence;
        }
        sentence +=
                acknowledged ? "" : "; they were probably still waiting for a synchronous standby";
        SavedWal saved = new SavedWal(instance.settings(), store);
        try {
            sentence += "; their WAL is saved in " + saved.save(commits, acknowledged, repair);
        } catch (IOException e) {
            if (acknowledged) {
                throw new IOException(
                        "the WAL of commits that only this member may have could not be saved: free some space, or set"
                                + " postgresql.keep_diverged_wal to a directory on another disk ("
                                + Errors.text(e)
                                + ")",
                        e);
            }
            sentence += "; their WAL is not saved: " + Errors.text(e);
        } finally {
            job.dueIn(Duration.ZERO);
        }
        LOG.log(acknowledged ? System.Logger.Level.WARNING : System.Logger.Level.INFO, sentence);
        findLost(saved);
        return sentence;
    }
}
