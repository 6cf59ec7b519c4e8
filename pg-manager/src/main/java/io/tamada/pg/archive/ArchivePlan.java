package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.pg.archive.RestoreTimeout.Need;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.format.WalSegment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes the agent's decisions about the archive: when to kill a standby's `restore_command`, how
/// long a promotion waits for the archive, and which leftover WAL files to archive.
///
/// A *request* is one run of `restore_command`. PostgreSQL reads its local WAL and starts streaming
/// only between two requests, and treats a cancelled request as a file that is not in the archive.
///
/// This class has no side effects, and its callers pass the time. Thread-safe.
public final class ArchivePlan {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration QUICK_POLL = Duration.ofMillis(10);

    /// The minimum and maximum time that a promotion waits for an archive that returns no WAL.
    static final Duration PROMOTION_WAIT_MIN = Duration.ofSeconds(1);

    static final Duration PROMOTION_WAIT_MAX = Duration.ofSeconds(10);

    /// The number of requests that may pass without progress in replay. A standby that finds a new
    /// timeline requests its history file several times, and then a segment on each timeline.
    private static final int REQUESTS_PER_ROUND = 8;

    /// Allows for the time that a standby sleeps before it repeats its requests.
    private static final Duration RETRY = Duration.ofSeconds(2);

    /// What to do with a running `restore_command`.
    public sealed interface Step {
        record Wait() implements Step {}

        /// Cancel the request.
        ///
        /// @param isFirst false for later requests that are cancelled because of the same decision
        record GiveUp(String why, boolean isFirst) implements Step {}

        /// Cancel the request and promote without the archive. The server can then no longer look
        /// up timeline numbers, so it must first be made to skip those that the archive is known to
        /// have.
        record PromoteWithout(String why) implements Step {}
    }

    /// The run of `restore_command` for which a standby's startup process waits.
    ///
    /// @param process identifies one run of the command
    /// @param hasCopy whether the standby has a complete local copy of the segment
    /// @param isIndispensable whether the file is the history of the standby's own timeline, and is
    ///   missing locally. Without it, the server would assume that the timeline has no parents
    public record Request(long process, String file, boolean hasCopy, boolean isIndispensable) {}

    /// The situation of the standby while a request runs.
    ///
    /// @param upstreamIsAlive whether the upstream has just accepted a connection; matters only
    ///   while the cluster is paused
    /// @param isBackup whether recovery has yet to reach the end of a base backup or rewind
    /// @param isPromotionRequested whether the agent or anybody else has requested a promotion
    public record Standby(
            boolean paused,
            boolean hasUpstream,
            boolean upstreamIsAlive,
            boolean isBackup,
            boolean isPromotionRequested) {}

    private final RestoreTimeout limit = new RestoreTimeout();
    private boolean watched;
    private boolean replaysOwnWal = true;
    private boolean hasBacklog;
    private boolean upstreamWasDown;
    private @Nullable Promotion promotion;

    // Requests of a standby that is not streaming.

    /// Records the result of a probe.
    ///
    /// @return whether the server's `restore_command` must be watched
    public synchronized boolean observe(LocalPostgres seen) {
        switch (seen) {
            case LocalPostgres.Standby s when s.isStreaming() -> {
                watched = false;
                replaysOwnWal = false;
                resetLimit();
                return false;
            }
            case LocalPostgres.Standby s -> {
                replaysOwnWal = s.isReplayingLocalWal();
                hasBacklog = s.replayed().isBefore(s.received());
            }
            case LocalPostgres.Starting s when s.standby() -> replaysOwnWal = true;
            default -> {
                return false;
            }
        }
        watched = true;
        return true;
    }

    public synchronized void launched() {
        replaysOwnWal = true;
        upstreamChanged();
    }

    /// Called when the standby has a new upstream.
    public synchronized void upstreamChanged() {
        watched = true;
        resetLimit();
    }

    private void resetLimit() {
        upstreamWasDown = false;
        limit.reset();
    }

    /// Whether the agent should try to connect to the upstream while a request runs.
    public synchronized boolean shouldProbeUpstream(boolean paused) {
        return paused || limit.hasGrown();
    }

    /// Records an attempt to connect to the upstream. The timeout for requests grows while the
    /// upstream is down, so it is reset when the upstream returns. It is not reset for an upstream
    /// that stays up, because that may lack WAL that a slow archive has.
    public synchronized void upstreamProbed(boolean accepted) {
        if (accepted && upstreamWasDown) {
            resetLimit();
        }
        upstreamWasDown = !accepted;
    }

    /// Whether requests must be watched, because a slow one could keep the standby from making
    /// progress in another way.
    public synchronized boolean shouldWatch(boolean hasUpstream, long nowNanos) {
        return watched
                && (replaysOwnWal || hasBacklog || hasUpstream || limit.hasMissedHistory(nowNanos));
    }

    /// Returns the time until the next check for a running request.
    public synchronized Duration interval(long nowNanos) {
        return limit.mayGiveUpAtOnce(nowNanos) ? QUICK_POLL : POLL;
    }

    /// Decides whether to cancel a request. Called repeatedly while it runs.
    public synchronized Step next(Request request, Standby standby, long nowNanos) {
        return limit.next(request, need(request, standby), nowNanos);
    }

    private Need need(Request request, Standby standby) {
        // While the cluster is paused and the upstream is gone, an operator may promote the server
        // at any time.
        if (standby.paused() && !standby.upstreamIsAlive()) {
            return Need.NEEDS_ANSWER;
        }
        if (request.hasCopy()) {
            return Need.HAS_FILE;
        }
        if (promotion != null || standby.isPromotionRequested() || request.isIndispensable()) {
            return Need.NEEDS_ANSWER;
        }
        if (standby.hasUpstream()) {
            return Need.HAS_UPSTREAM;
        }
        return replaysOwnWal && !standby.isBackup() ? Need.HAS_OWN_WAL : Need.HAS_NOTHING;
    }

    // Requests during a promotion.

    /// Begins a promotion. The returned object then decides how long the standby waits for WAL that
    /// it lacks.
    ///
    /// @param latency the archive's last response time; zero if it did not respond
    public synchronized Promotion beginPromotion(
            ArchiveNeed need, Duration latency, long nowNanos) {
        Promotion begun = new Promotion(need, latency, nowNanos);
        promotion = begun;
        return begun;
    }

    public synchronized void endPromotion() {
        promotion = null;
    }

    /// Limits how long one promotion waits for the archive. When the archive has returned no WAL
    /// for as long as the [ArchiveNeed] allows, the promotion continues without it. Only the
    /// promoting thread uses this object.
    public static final class Promotion {
        private final ArchiveNeed need;
        private final Duration latency;
        private Lsn replayed = Lsn.ZERO;
        private long advancedNanos;
        private boolean givenUp;

        private Promotion(ArchiveNeed need, Duration latency, long nowNanos) {
            this.need = need;
            this.latency = latency;
            advancedNanos = nowNanos;
        }

        public Duration limit() {
            Duration usual = Collections.min(List.of(latency.multipliedBy(2), PROMOTION_WAIT_MAX));
            return need == ArchiveNeed.NONE
                    ? Collections.max(List.of(PROMOTION_WAIT_MIN, usual))
                    : PROMOTION_WAIT_MAX;
        }

        /// Whether the standby may still get needed WAL from the archive. Called repeatedly before
        /// the promotion is requested. Returns false once replay has not advanced for the duration
        /// of one round of requests.
        public boolean mayDeliver(Lsn position, long nowNanos) {
            recordReplay(position, nowNanos);
            return need != ArchiveNeed.NONE
                    && nowNanos - advancedNanos
                            < latency.multipliedBy(REQUESTS_PER_ROUND).plus(RETRY).toNanos();
        }

        /// Called just before the promotion is requested.
        public void promotionRequested(Lsn position, long nowNanos) {
            replayed = position;
            advancedNanos = nowNanos;
        }

        /// Whether the time limit has passed, so that a running request must be passed to [#next].
        public boolean isOverdue(long nowNanos) {
            return need != ArchiveNeed.UNKNOWN && nowNanos - advancedNanos >= limit().toNanos();
        }

        /// Whether the promotion has stopped waiting for the archive. [#next] then ignores the
        /// position.
        public boolean hasGivenUp() {
            return givenUp;
        }

        /// Decides whether to cancel a request. Called repeatedly while it runs.
        ///
        /// @param position how far the standby has replayed
        public Step next(Lsn position, long nowNanos) {
            String why = "the archive has delivered no WAL for " + limit().toMillis() + " ms";
            if (givenUp) {
                return new Step.GiveUp(why, false);
            }
            recordReplay(position, nowNanos);
            givenUp = isOverdue(nowNanos);
            return givenUp ? new Step.PromoteWithout(why) : new Step.Wait();
        }

        private void recordReplay(Lsn position, long nowNanos) {
            if (!position.equals(replayed)) {
                replayed = position;
                advancedNanos = nowNanos;
            }
        }
    }

    // Files that a member left unarchived at a change of roles.

    /// What to do with a file that was left unarchived at a change of roles.
    public sealed interface FileDisposition {
        record Deliver() implements FileDisposition {}

        record Keep() implements FileDisposition {}

        record Discard() implements FileDisposition {}

        /// The decision depends on whether the archive has the named file.
        record Ask(String name) implements FileDisposition {}
    }

    /// Whether the archive has the file that a [FileDisposition.Ask] names.
    public enum ArchiveLookup {
        NOT_ASKED,
        ARCHIVED,
        MISSING,
        TIMED_OUT
    }

    /// The cluster's timeline history, as this member knows it.
    ///
    /// @param timeline the timeline of the member's server; 0 if it is unknown
    /// @param segmentSize 0 if it is unknown
    /// @param handedOver whether the member has ended that timeline for a switchover
    public record ClusterTimelines(
            int timeline, TimelineHistory history, long segmentSize, boolean handedOver) {}

    /// Decides what to do with an unarchived file. It is archived only after its timeline has
    /// ended. Until then this member may be promoted again and archive the file itself, or its
    /// timeline may turn out not to be the cluster's.
    ///
    /// A recovery that finds no segment of its timeline uses that of the parent timeline, and
    /// replays it past the fork point. So a segment with abandoned WAL is held back until the
    /// archive has the segment that replaces it.
    ///
    /// @param isPlaceholder whether the file is a placeholder for the history file of a skipped
    ///   timeline number
    public static FileDisposition disposition(
            String name, boolean isPlaceholder, ClusterTimelines timelines, ArchiveLookup answer) {
        int timeline = WalQueue.timeline(name);
        boolean ended =
                timeline < timelines.timeline()
                        || (timeline == timelines.timeline() && timelines.handedOver());
        FileDisposition whenDue =
                ended ? new FileDisposition.Deliver() : new FileDisposition.Keep();
        if (isPlaceholder) {
            return switch (answer) {
                case NOT_ASKED -> new FileDisposition.Ask(name);
                case ARCHIVED -> new FileDisposition.Discard();
                case MISSING -> whenDue;
                case TIMED_OUT -> new FileDisposition.Keep();
            };
        }
        String replacement = replacement(name, timelines);
        if (replacement == null) {
            return whenDue;
        }
        return switch (answer) {
            case NOT_ASKED -> new FileDisposition.Ask(replacement);
            case ARCHIVED -> whenDue;
            case MISSING, TIMED_OUT -> new FileDisposition.Keep();
        };
    }

    /// Returns the name of the segment in which the cluster's history forks off this file's
    /// timeline; null if the file has no WAL after the fork point.
    static @Nullable String replacement(String name, ClusterTimelines timelines) {
        long size = timelines.segmentSize();
        WalSegment segment = size == 0 ? null : WalSegment.parse(name, size);
        TimelineHistory history = timelines.history().effective();
        for (TimelineHistory.Switch fork : history.switches()) {
            if (segment != null
                    && fork.parent().equals(segment.timeline())
                    && segment.end().isAfter(fork.at())) {
                return WalSegment.name(
                        history, Timeline.of(timelines.timeline()), fork.at().value() / size, size);
            }
        }
        return null;
    }
}
