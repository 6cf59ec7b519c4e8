package io.tamada.pg.archive;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.pg.archive.RequestLimit.Need;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.format.WalSegment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides what the agent does about the archive by itself: when it kills a standby's
/// `restore_command`, how long a promotion waits, and which unarchived WAL it delivers.
///
/// It has no effects, and is told the time. PostgreSQL reads its own WAL and its stream only
/// between two requests, and takes a request that is given up for a file that is not archived.
/// Thread-safe.
public final class ArchivePlan {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration QUICK_POLL = Duration.ofMillis(10);

    /// The limits of a promotion's wait for an archive that delivers no WAL.
    static final Duration SHORT = Duration.ofSeconds(1);

    static final Duration LONG = Duration.ofSeconds(10);

    /// A standby that finds a new timeline asks for its history file several times, and then for a
    /// segment on each timeline.
    private static final int REQUESTS_PER_ROUND = 8;

    /// Covers a standby's sleep between two rounds.
    private static final Duration RETRY = Duration.ofSeconds(2);

    /// What happens to a running request.
    public sealed interface Step {
        record Wait() implements Step {}

        /// @param isFirst false for the requests that follow from the same decision
        record GiveUp(String why, boolean isFirst) implements Step {}

        /// The promotion gets no further answer, so it must first pass over the timeline numbers
        /// that the archive is known to have.
        record PromoteWithout(String why) implements Step {}
    }

    /// The request for which a standby's startup process waits.
    ///
    /// @param process identifies one run of the command
    /// @param hasCopy whether the standby has that segment complete
    /// @param isIndispensable whether it is the history file of the standby's own timeline, and the
    ///   standby lacks it. The server would take that timeline for one without ancestors
    public record Request(long process, String file, boolean hasCopy, boolean isIndispensable) {}

    /// @param upstreamIsAlive whether it has just accepted a connection; matters only in a pause
    /// @param isBackup whether it has not reached the end of its base backup or rewind
    /// @param isToldToPromote by anybody
    public record Standby(
            boolean paused,
            boolean hasUpstream,
            boolean upstreamIsAlive,
            boolean isBackup,
            boolean isToldToPromote) {}

    private final RequestLimit limit = new RequestLimit();
    private boolean watched;
    private boolean replaysOwnWal = true;
    private boolean hasBacklog;
    private boolean upstreamWasDown;
    private @Nullable Promotion promotion;

    // A standby that does not stream.

    /// @return whether the server's requests are to be watched
    public synchronized boolean observe(LocalPostgres seen) {
        switch (seen) {
            case LocalPostgres.Standby s when s.isStreaming() -> {
                watched = false;
                replaysOwnWal = false;
                resetLimit();
                return false;
            }
            case LocalPostgres.Standby s -> {
                replaysOwnWal = s.isReplayingOwn();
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
        follows();
    }

    /// The standby has a new upstream.
    public synchronized void follows() {
        watched = true;
        resetLimit();
    }

    private void resetLimit() {
        upstreamWasDown = false;
        limit.reset();
    }

    /// Whether the upstream is to be tried while a request runs.
    public synchronized boolean triesUpstream(boolean paused) {
        return paused || limit.hasGrown();
    }

    /// The limit grows for as long as the upstream is down, so it starts again when that returns.
    /// One that stays up changes nothing, because it may lack the WAL that a slow archive has.
    public synchronized void upstreamTried(boolean accepted) {
        if (accepted && upstreamWasDown) {
            resetLimit();
        }
        upstreamWasDown = !accepted;
    }

    /// Whether a request can keep the standby from anything.
    public synchronized boolean watches(boolean hasUpstream, long nowNanos) {
        return watched
                && (replaysOwnWal || hasBacklog || hasUpstream || limit.hasMissedHistory(nowNanos));
    }

    /// Returns the time until the next look for a request.
    public synchronized Duration interval(long nowNanos) {
        return limit.isImpatient(nowNanos) ? QUICK_POLL : POLL;
    }

    /// Called repeatedly while the request runs.
    public synchronized Step next(Request request, Standby standby, long nowNanos) {
        return limit.next(request, need(request, standby), nowNanos);
    }

    private Need need(Request request, Standby standby) {
        // In a pause an operator may promote the server at any time, once its upstream is gone.
        if (standby.paused() && !standby.upstreamIsAlive()) {
            return Need.NEEDS_ANSWER;
        }
        if (request.hasCopy()) {
            return Need.HAS_FILE;
        }
        if (promotion != null || standby.isToldToPromote() || request.isIndispensable()) {
            return Need.NEEDS_ANSWER;
        }
        if (standby.hasUpstream()) {
            return Need.HAS_UPSTREAM;
        }
        return replaysOwnWal && !standby.isBackup() ? Need.HAS_OWN_WAL : Need.HAS_NOTHING;
    }

    // A promotion.

    /// From now on, the result decides how long the standby waits for WAL that it lacks.
    ///
    /// @param latency how long the archive took for its last answer; zero if it gave none
    public synchronized Promotion beginPromotion(
            ArchiveNeed need, Duration latency, long nowNanos) {
        Promotion begun = new Promotion(need, latency, nowNanos);
        promotion = begun;
        return begun;
    }

    public synchronized void endPromotion() {
        promotion = null;
    }

    /// The wait of one promotion, for the thread that runs it. When the archive has delivered no
    /// WAL for as long as the [ArchiveNeed] allows, the promotion goes on without it.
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
            Duration usual = Collections.min(List.of(latency.multipliedBy(2), LONG));
            return need == ArchiveNeed.NONE ? Collections.max(List.of(SHORT, usual)) : LONG;
        }

        /// Whether a standby that is not yet told to promote may get needed WAL from the archive.
        /// Called repeatedly; false once its replay has stood still for a round of requests.
        public boolean mayDeliver(Lsn position, long nowNanos) {
            replays(position, nowNanos);
            return need != ArchiveNeed.NONE
                    && nowNanos - advancedNanos
                            < latency.multipliedBy(REQUESTS_PER_ROUND).plus(RETRY).toNanos();
        }

        /// The server is about to be told to promote.
        public void ordered(Lsn position, long nowNanos) {
            replayed = position;
            advancedNanos = nowNanos;
        }

        /// Whether a request that runs now is a case for [#next].
        public boolean isOverdue(long nowNanos) {
            return need != ArchiveNeed.UNKNOWN && nowNanos - advancedNanos >= limit().toNanos();
        }

        /// Whether [#next] no longer depends on the position.
        public boolean hasGivenUp() {
            return givenUp;
        }

        /// Called repeatedly while a request runs.
        ///
        /// @param position how far the standby has replayed
        public Step next(Lsn position, long nowNanos) {
            String why = "the archive has delivered no WAL for " + limit().toMillis() + " ms";
            if (givenUp) {
                return new Step.GiveUp(why, false);
            }
            replays(position, nowNanos);
            givenUp = isOverdue(nowNanos);
            return givenUp ? new Step.PromoteWithout(why) : new Step.Wait();
        }

        private void replays(Lsn position, long nowNanos) {
            if (!position.equals(replayed)) {
                replayed = position;
                advancedNanos = nowNanos;
            }
        }
    }

    // The files that a member has not archived before a change of roles.

    /// What happens to such a file.
    public sealed interface Fate {
        record Deliver() implements Fate {}

        record Keep() implements Fate {}

        record Discard() implements Fate {}

        /// That depends on whether the archive has the named file.
        record Ask(String name) implements Fate {}
    }

    /// The archive's answer to a [Fate.Ask].
    public enum Answer {
        NOT_ASKED,
        ARCHIVED,
        MISSING,
        TIMED_OUT
    }

    /// The cluster's history, as this member knows it.
    ///
    /// @param timeline the one on which its server runs; 0 if that is unknown
    /// @param segmentSize 0 if it is unknown
    /// @param handedOver whether it has ended a timeline for a switchover
    public record Course(
            int timeline, TimelineHistory history, long segmentSize, boolean handedOver) {}

    /// A file is delivered only when its timeline has ended. Until then this member may be promoted
    /// again and archive the file itself, or its timeline may turn out not to be the cluster's.
    ///
    /// A recovery that finds no segment of its timeline takes the parent's, and replays it past the
    /// fork point. So a segment with abandoned WAL waits until the archive has the one that
    /// replaces it.
    ///
    /// @param isPlaceholder whether it only stands for the history file of a skipped number
    public static Fate fate(String name, boolean isPlaceholder, Course course, Answer answer) {
        int timeline = WalQueue.timeline(name);
        boolean ended =
                timeline < course.timeline()
                        || (timeline == course.timeline() && course.handedOver());
        Fate whenDue = ended ? new Fate.Deliver() : new Fate.Keep();
        if (isPlaceholder) {
            return switch (answer) {
                case NOT_ASKED -> new Fate.Ask(name);
                case ARCHIVED -> new Fate.Discard();
                case MISSING -> whenDue;
                case TIMED_OUT -> new Fate.Keep();
            };
        }
        String replacement = replacement(name, course);
        if (replacement == null) {
            return whenDue;
        }
        return switch (answer) {
            case NOT_ASKED -> new Fate.Ask(replacement);
            case ARCHIVED -> whenDue;
            case MISSING, TIMED_OUT -> new Fate.Keep();
        };
    }

    /// Returns the segment with which the cluster's history leaves this one's timeline; null if the
    /// file has no WAL after that point.
    static @Nullable String replacement(String name, Course course) {
        long size = course.segmentSize();
        WalSegment segment = size == 0 ? null : WalSegment.parse(name, size);
        TimelineHistory history = course.history().effective();
        for (TimelineHistory.Switch fork : history.switches()) {
            if (segment != null
                    && fork.parent().equals(segment.timeline())
                    && segment.end().isAfter(fork.at())) {
                return WalSegment.name(
                        history, Timeline.of(course.timeline()), fork.at().value() / size, size);
            }
        }
        return null;
    }
}
