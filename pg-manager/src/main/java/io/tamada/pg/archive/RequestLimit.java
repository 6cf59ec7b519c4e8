package io.tamada.pg.archive;

import io.tamada.pg.archive.ArchivePlan.Request;
import io.tamada.pg.archive.ArchivePlan.Step;
import io.tamada.pg.format.WalQueue;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The part of the [ArchivePlan] that times a standby's requests. Nothing is given up before the
/// standby has waited for [#FIRST]:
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

    /// Whether the limit has doubled since the last [#reset].
    boolean hasGrown() {
        return factor > 1;
    }

    /// The standby was started, has a new upstream or its old one back, or streams.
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
    Step next(Request request, Need need, long nowNanos) {
        if (running == null || running.process() != request.process()) {
            sinceNanos = nowNanos;
            runningIsGivenUp = false;
        } else if (need == Need.HAS_FILE) {
            waitedForCopiesNanos += nowNanos - seenNanos;
        }
        running = request;
        seenNanos = nowNanos;
        Step step =
                need == Need.NEEDS_ANSWER
                        ? new Step.Wait()
                        : decide(request.file(), need, nowNanos);
        runningIsGivenUp = step instanceof Step.GiveUp;
        if (WalQueue.isHistory(request.file())) {
            missedHistory = runningIsGivenUp;
        }
        return step;
    }

    private Step decide(String file, Need need, long nowNanos) {
        if (runningIsGivenUp) {
            return new Step.GiveUp("the request is still running", false);
        }
        boolean isFirstCopy = lastCopyGivenUp.isEmpty();
        if (need == Need.HAS_FILE && givesUpCopy(file)) {
            return new Step.GiveUp(
                    "the standby waits for copies of segments that it has", isFirstCopy);
        }
        boolean wasTurn = isTurn(nowNanos);
        if (need != Need.HAS_NOTHING && givesUpForTurn(file, need, nowNanos)) {
            return new Step.GiveUp(
                    "the archive has not answered for %d ms, and the standby may get further without it"
                            .formatted(Duration.ofNanos(nowNanos - sinceNanos).toMillis()),
                    !wasTurn);
        }
        return !WalQueue.isHistory(file) && hasMissedHistory(nowNanos)
                ? new Step.GiveUp("the standby has missed a history file", false)
                : new Step.Wait();
    }

    /// A standby asks for a segment again if it could not read its own, and then needs the copy.
    private boolean givesUpCopy(String file) {
        if (!hasWaitedForCopies() || file.compareTo(lastCopyGivenUp) <= 0) {
            return false;
        }
        lastCopyGivenUp = file;
        return true;
    }

    private boolean givesUpForTurn(String file, Need need, long nowNanos) {
        if (!isTurn(nowNanos)) {
            givenUpInTurn.clear();
            Duration first = need == Need.HAS_OWN_WAL ? FIRST_ALONE : FIRST;
            if (nowNanos - sinceNanos < first.toNanos() * factor) {
                return false;
            }
            factor *= 2;
        }
        if (givenUpInTurn.add(file)) {
            turnEndNanos = nowNanos + TURN.toNanos();
        }
        return true;
    }
}
