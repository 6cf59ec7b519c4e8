package io.tamada.pg.timeline;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.RecoverySettings;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Keeps a standby on the cluster's timelines.
///
/// A standby normally has `recovery_target_timeline = latest`, so that it follows a failover
/// without a restart. That means the highest history file, and a trial restore or a lost primary
/// may have left one that is not the cluster's. The standby is then *pinned* to the cluster's
/// timeline. The setting is read only at startup, so it is restarted once when the cluster moves
/// on.
public final class TargetTimeline {

    private static final System.Logger LOG = System.getLogger(TargetTimeline.class.getName());

    private static final String SETTING = "recovery_target_timeline";
    private static final String LATEST = "latest";

    /// How long a standby may be without streaming before a timeline that is not the cluster's is
    /// assumed to be the cause.
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RESTORE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(10);

    /// The time allowed for fetching a history file before a start. It is short, because a standby
    /// with its own WAL may be needed for an election, and asks the archive again once it runs.
    private static final Duration RESTORE_BEFORE_START = Duration.ofSeconds(3);

    private final PgInstance instance;
    private final ConfigFiles files;
    private final ClosedStandby closed;
    private final HistorySource source;
    private final HistoryFiles histories;
    private final IncompleteRecord incomplete;
    private final Job restoring;
    private volatile NavigableSet<Integer> clusterTimelines = new TreeSet<>();

    /// The newest timeline that had a history file at the last start. History files up to this one
    /// are no reason to restart again.
    private volatile int newestAtStart;

    /// The newest timeline at the last start, if the data was already past its fork point;
    /// otherwise 0.
    private volatile int unreachableTimeline;

    /// The timeline to which the next start is pinned; 0 for none.
    private final AtomicInteger pinForNextStart = new AtomicInteger();

    // Used only by the probing thread.
    private Deadline stalledAfter;

    private boolean outdated;

    /// The archive, as a source of history files.
    @FunctionalInterface
    public interface HistorySource {
        /// Copies a history file into the WAL directory.
        ///
        /// @return false if the archive does not have it or did not respond in time
        boolean fetch(String restoreCommand, int timeline, Duration timeout)
                throws IOException, InterruptedException;
    }

    public TargetTimeline(
            Background background,
            PgInstance instance,
            ClosedStandby closed,
            HistorySource source) {
        this.instance = instance;
        files = instance.files();
        this.closed = closed;
        this.source = source;
        histories = new HistoryFiles(instance.data());
        incomplete = new IncompleteRecord(instance.data(), instance.control());
        stalledAfter = Deadline.after(instance.time(), STALL_TIMEOUT);
        restoring = background.job(JobKind.RESTORE_HISTORY);
    }

    /// @param timelines the cluster's timelines; empty if unknown
    public void expect(Set<Timeline> timelines) {
        clusterTimelines =
                timelines.stream()
                        .map(Timeline::value)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean isForeign(int timeline) {
        NavigableSet<Integer> known = clusterTimelines;
        return known.lower(timeline) != null && !known.contains(timeline);
    }

    /// Returns the settings with which a stopped standby follows the cluster.
    public RecoverySettings forStart(RecoverySettings recovery, ControlData control)
            throws IOException, InterruptedException {
        int pinned = pinForNextStart.getAndSet(0);
        if (pinned != 0) {
            return recovery.with(SETTING, Integer.toString(pinned));
        }
        int own = ownTimeline(control);
        fetch(
                recovery.parameters().getOrDefault("restore_command", ""),
                own,
                instance.data().hasBackupLabel() ? RESTORE_TIMEOUT : RESTORE_BEFORE_START);
        newestAtStart = histories.newest(own);
        Lsn fork =
                own == control.latestTimeline().value()
                        ? histories.forkOf(newestAtStart, own)
                        : null;
        unreachableTimeline = fork != null && hasPassed(control, fork) ? newestAtStart : 0;
        if (unreachableTimeline != 0) {
            // The data is past the fork point. With the later timeline as its target, PostgreSQL
            // would refuse to start, and the data that only this member has could not be read.
            return recovery.with(SETTING, Integer.toString(own));
        }
        String target = choose(own);
        if (!target.equals(LATEST)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Timeline {0} has a history file but does not belong to this cluster: following timeline {1} instead",
                    Integer.toString(newestAtStart),
                    target);
        }
        incomplete.bypass(own, target.equals(LATEST) ? newestAtStart : Integer.parseInt(target));
        return recovery.with(SETTING, target);
    }

    /// Returns the timeline of the local data, including WAL that is received but not replayed.
    /// That WAL is never ignored, because the DCS may be older than the data. But it must continue
    /// the data: a rewind can leave a segment of the abandoned timeline behind.
    private int ownTimeline(ControlData control) throws IOException {
        int replayed = control.latestTimeline().value();
        int received = histories.newestWithWal();
        Lsn fork = histories.forkOf(received, replayed);
        return fork != null && !hasPassed(control, fork) ? received : replayed;
    }

    /// Whether the data cannot follow a timeline that leaves its own at this position. Rewound data
    /// has an early checkpoint, but is consistent only at its minimum recovery point.
    static boolean hasPassed(ControlData control, Lsn fork) {
        Lsn replayed = control.minRecoveryEnd();
        return !control.checkpoint().isBefore(fork) || (replayed != null && replayed.isAfter(fork));
    }

    /// Pins a standby to its own timeline before its promotion, if it has the history file of a
    /// former primary, but not all WAL up to the start of that timeline. PostgreSQL would otherwise
    /// name that timeline as the parent of the new one, with a fork point that this server never
    /// reached, and `pg_rewind` would rely on it.
    ///
    /// @param skipped the timelines after the standby's own
    /// @return whether the standby must be restarted first
    public boolean pinForPromotion(List<Timeline> skipped)
            throws SQLException, InterruptedException {
        int own = skipped.isEmpty() ? 0 : skipped.getFirst().value() - 1;
        List<Lsn> forks =
                skipped.stream()
                        .flatMap(later -> Stream.ofNullable(histories.forkOf(later.value(), own)))
                        .toList();
        if (forks.isEmpty() || pinned(files) == own) {
            return false;
        }
        Lsn end =
                closed.position(
                        "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())");
        boolean lacksWal = forks.stream().anyMatch(end::isBefore);
        pinForNextStart.set(lacksWal ? own : 0);
        return lacksWal;
    }

    /// Ends the effect of [#pinForPromotion] on a start that has not taken place.
    public void unpin() {
        pinForNextStart.set(0);
    }

    /// Returns the settings for a running standby, which keeps the target that it was started with.
    public static RecoverySettings asStarted(ConfigFiles files, RecoverySettings recovery) {
        int pinned = pinned(files);
        return pinned == 0 ? recovery : recovery.with(SETTING, Integer.toString(pinned));
    }

    /// Brings the history files after `own` up to date with the archive and the cluster.
    private void fetch(String command, int own, Duration timeout)
            throws IOException, InterruptedException {
        for (int timeline = own + 1; ; timeline++) {
            if (!isForeign(timeline)) {
                histories.removePlaceholder(timeline);
            }
            if (!histories.exists(timeline) && !source.fetch(command, timeline, timeout)) {
                return;
            }
            if (isForeign(timeline)) {
                // The file may be removed from the archive, and the number then used by the
                // cluster.
                histories.writePlaceholder(timeline);
            }
        }
    }

    private String choose(int own) {
        int newest = histories.newest(own);
        int target = newest;
        while (target > own && (isForeign(target) || !histories.isReal(target))) {
            target--;
        }
        return target == newest ? LATEST : Integer.toString(target);
    }

    /// Checks the target timeline of a probed standby. If the standby needs a restart, the returned
    /// state has no upstream, so that the policy orders it to follow the leader again.
    public LocalPostgres checked(LocalPostgres seen) {
        boolean inRecovery =
                seen instanceof LocalPostgres.Standby
                        || (seen instanceof LocalPostgres.Starting s && s.standby());
        if (!(seen instanceof LocalPostgres.Standby standby) || standby.isStreaming()) {
            stalledAfter = Deadline.after(instance.time(), STALL_TIMEOUT);
        }
        boolean streams = seen instanceof LocalPostgres.Standby standby && standby.isStreaming();
        Timeline own = seen.timeline();
        outdated = inRecovery && !streams && own != null && isOutdated(own.value());
        return switch (seen) {
            case LocalPostgres.Standby s when outdated ->
                    new LocalPostgres.Standby(
                            s.server(),
                            s.received(),
                            s.replayed(),
                            s.replayedAt(),
                            s.replayPaused(),
                            s.replicationState(),
                            null,
                            s.sourceEnd());
            case LocalPostgres.Starting s when outdated ->
                    new LocalPostgres.Starting(s.control(), true, Upstream.none(), s.elapsed());
            default -> seen;
        };
    }

    /// Whether a standby lacks WAL before a position that it has confirmed.
    public boolean hasGap(LocalPostgres seen) {
        Timeline own = seen.timeline();
        return seen instanceof LocalPostgres.Standby standby
                && own != null
                && incomplete.hasLeftGap(own.value(), standby.replayed());
    }

    /// Whether the last probe found a standby that follows the cluster only after a restart.
    public boolean needsRestart() {
        return outdated;
    }

    private boolean isOutdated(int own) {
        int pinned = pinned(files);
        if (pinned == 0) {
            // PostgreSQL may already have chosen a timeline that is not the cluster's, and then
            // never leaves it.
            return hasAbandonedHistory(own)
                    || isBlocked(own)
                    || (stalledAfter.hasPassed()
                            && IntStream.rangeClosed(
                                            Math.max(own, newestAtStart) + 1, histories.newest(own))
                                    .anyMatch(t -> isForeign(t) && histories.isReal(t)));
        }
        if (clusterTimelines.isEmpty() || clusterTimelines.higher(pinned) != null) {
            fetchInBackground(pinned);
        }
        return IntStream.rangeClosed(
                        Math.max(pinned, unreachableTimeline) + 1, histories.newest(pinned))
                .anyMatch(t -> !isForeign(t) && histories.isReal(t));
    }

    /// Whether the standby has fetched the cluster's latest history file after that of a timeline
    /// which is not part of it.
    private boolean hasAbandonedHistory(int own) {
        int newest = histories.newest(own);
        return newest > newestAtStart
                && clusterTimelines.contains(newest)
                && histories.forkOf(newest, own) != null
                && IntStream.range(own + 1, newest)
                        .anyMatch(t -> histories.isReal(t) && histories.forkOf(newest, t) == null);
    }

    private boolean isBlocked(int own) {
        int newest = histories.newest(own);
        return newest > newestAtStart && !isForeign(newest) && incomplete.blocks(own, newest);
    }

    /// A pinned server does not look for new timelines in the archive.
    private void fetchInBackground(int pinned) {
        restoring.poll(
                RESTORE_INTERVAL,
                () ->
                        fetch(
                                files.writtenRecoverySetting("restore_command"),
                                pinned,
                                RESTORE_TIMEOUT));
    }

    /// Returns the timeline in the configuration file; 0 if it is not a number.
    private static int pinned(ConfigFiles files) {
        String value = files.writtenRecoverySetting(SETTING);
        return value.matches("\\d{1,9}") ? Integer.parseInt(value) : 0;
    }
}
