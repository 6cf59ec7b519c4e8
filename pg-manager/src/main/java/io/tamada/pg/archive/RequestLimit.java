package io.tamada.pg.archive;

import io.tamada.pg.format.WalQueue;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides which of a standby's requests to the archive are given up. It has no effects, and is
/// told the time.
///
/// PostgreSQL takes a request that is given up for a file that is not archived. So nothing is given
/// up before the standby has waited for [#FIRST]:
///
/// - After a request that took too long, the standby's own WAL and its stream get a *turn*, in
///   which it waits for no request. The time allowed then doubles, so that a slow archive still
///   delivers the WAL that only it has.
/// - After that much waiting for copies of complete segments that it has, it reads its own.
///
/// A standby that has missed a history file could take segments of an abandoned timeline. So it
/// gets none until it asks for a history file again.
final class RequestLimit {

    static final Duration FIRST = Duration.ofSeconds(2);

    /// A turn ends this long after the standby last asked for another file.
    static final Duration TURN = Duration.ofSeconds(3);

    /// The first limit of a standby without an upstream, for which the archive may be the only
    /// source of a later timeline.
    static final Duration FIRST_ALONE = Duration.ofSeconds(10);

    /// A recovery that is kept on one timeline never asks for a history file again.
    static final Duration HISTORY_AWAITED = Duration.ofSeconds(30);

    /// What the standby can do without the answer.
    enum Need {
        /// It has the complete segment.
        HAS_FILE,

        /// It may get further with a stream.
        HAS_UPSTREAM,

        /// It may get further with its own WAL.
        HAS_OWN_WAL,

        /// It has no other source.
        HAS_NOTHING,

        /// It may draw a conclusion that cannot be undone, such as the end of its recovery.
        NEEDS_ANSWER
    }

    /// @param process identifies one run of the command
    record Request(long process, String file, Need need) {}

    private final Set<String> givenUpInTurn = new HashSet<>();
    private long factor = 1;
    private long turnEndNanos;
    private boolean missedHistory;

    private long waitedForCopiesNanos;
    private String lastCopyGivenUp = "";

    private @Nullable Request running;
    private boolean runningIsGivenUp;
    private long sinceNanos;
    private long seenNanos;

    /// The standby was started, has a new upstream, or streams.
    void reset() {
        factor = 1;
        waitedForCopiesNanos = 0;
        lastCopyGivenUp = "";
    }

    /// Whether the next request may be given up as soon as it is seen.
    boolean isImpatient(long nowNanos) {
        return isTurn(nowNanos)
                || hasMissedHistory(nowNanos)
                || (hasWaitedForCopies() && nowNanos - seenNanos < FIRST.toNanos());
    }

    private boolean isTurn(long nowNanos) {
        return !givenUpInTurn.isEmpty() && nowNanos - turnEndNanos < 0;
    }

    /// Whether requests must be watched even if the standby has no other source.
    boolean hasMissedHistory(long nowNanos) {
        return missedHistory && nowNanos - turnEndNanos < HISTORY_AWAITED.toNanos();
    }

    private boolean hasWaitedForCopies() {
        return waitedForCopiesNanos >= FIRST.toNanos();
    }

    /// Called repeatedly while the request runs.
    boolean givesUp(Request request, long nowNanos) {
        if (running == null || running.process() != request.process()) {
            sinceNanos = nowNanos;
            runningIsGivenUp = false;
        } else if (request.need() == Need.HAS_FILE) {
            waitedForCopiesNanos += nowNanos - seenNanos;
        }
        running = request;
        seenNanos = nowNanos;
        boolean history = WalQueue.isHistory(request.file());
        runningIsGivenUp =
                request.need() != Need.NEEDS_ANSWER
                        && (runningIsGivenUp
                                || givesUpCopy(request)
                                || givesUpForTurn(request, nowNanos)
                                || (!history && hasMissedHistory(nowNanos)));
        if (history) {
            missedHistory = runningIsGivenUp;
        }
        return runningIsGivenUp;
    }

    /// A standby asks for a segment again if it could not read its own, and then needs the copy.
    private boolean givesUpCopy(Request request) {
        if (request.need() != Need.HAS_FILE
                || !hasWaitedForCopies()
                || request.file().compareTo(lastCopyGivenUp) <= 0) {
            return false;
        }
        lastCopyGivenUp = request.file();
        return true;
    }

    private boolean givesUpForTurn(Request request, long nowNanos) {
        if (request.need() == Need.HAS_NOTHING) {
            return false;
        }
        if (!isTurn(nowNanos)) {
            givenUpInTurn.clear();
            Duration first = request.need() == Need.HAS_OWN_WAL ? FIRST_ALONE : FIRST;
            if (nowNanos - sinceNanos < first.toNanos() * factor) {
                return false;
            }
            factor *= 2;
        }
        if (givenUpInTurn.add(request.file())) {
            turnEndNanos = nowNanos + TURN.toNanos();
        }
        return true;
    }
}
