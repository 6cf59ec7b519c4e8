package io.tamada.pg.archive;

import io.tamada.pg.archive.ArchivePlan.Request;
import io.tamada.pg.archive.ArchivePlan.Step;
import io.tamada.pg.format.WalQueue;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The part of the [ArchivePlan] that decides when a standby's `restore_command` times out. No
/// request is cancelled before the standby has waited for [#INITIAL_TIMEOUT].
///
/// - After a request has timed out, further requests are cancelled at once for a short period, so
///   that the standby tries its local WAL and streaming. This is the *bypass period*. The timeout
///   then doubles, so that a slow archive can still deliver WAL that only it has.
/// - When the standby has waited that long in total for segments of which it has complete local
///   copies, such requests are cancelled, and it reads the local copies.
///
/// A standby whose request for a history file was cancelled could restore segments of an abandoned
/// timeline. So its requests for segments are cancelled until it requests a history file again.
final class RestoreTimeout {

    static final Duration INITIAL_TIMEOUT = Duration.ofSeconds(2);

    /// The bypass period ends this long after the standby last requested a different file.
    static final Duration BYPASS_PERIOD = Duration.ofSeconds(3);

    /// The initial timeout for a standby without an upstream, for which the archive may be the only
    /// source of a later timeline.
    static final Duration INITIAL_TIMEOUT_WITHOUT_UPSTREAM = Duration.ofSeconds(10);

    /// How long to wait for the next request for a history file. A recovery whose target is a fixed
    /// timeline never makes one.
    static final Duration HISTORY_REQUEST_WAIT = Duration.ofSeconds(30);

    /// What the standby can do if the request is cancelled.
    enum Need {
        /// It has the complete segment.
        HAS_FILE,

        /// It may make progress by streaming.
        HAS_UPSTREAM,

        /// It may make progress with its local WAL.
        HAS_OWN_WAL,

        /// It has no other source.
        HAS_NOTHING,

        /// It might take a step that cannot be undone, such as ending recovery. The request must
        /// not be cancelled.
        NEEDS_ANSWER
    }

    private final Set<String> givenUpInBypass = new HashSet<>();
    private long factor = 1;
    private long bypassEndNanos;
    private boolean missedHistory;

    private long waitedForCopiesNanos;
    private String lastCopyGivenUp = "";

    private @Nullable Request running;
    private boolean runningIsGivenUp;
    private long sinceNanos;
    private long seenNanos;

    /// Whether the timeout has doubled since the last [#reset].
    boolean hasGrown() {
        return factor > 1;
    }

    /// Resets the timeout. Called when the standby starts, begins to stream, gets a new upstream,
    /// or can reach its old one again.
    void reset() {
        factor = 1;
        waitedForCopiesNanos = 0;
        lastCopyGivenUp = "";
    }

    /// Whether the next request may be cancelled as soon as it is seen.
    boolean mayGiveUpAtOnce(long nowNanos) {
        return isBypassing(nowNanos)
                || hasMissedHistory(nowNanos)
                || (hasWaitedForCopies() && nowNanos - seenNanos < INITIAL_TIMEOUT.toNanos());
    }

    private boolean isBypassing(long nowNanos) {
        return !givenUpInBypass.isEmpty() && nowNanos - bypassEndNanos < 0;
    }

    /// Whether the last request for a history file was cancelled recently. Requests must then be
    /// watched even if the standby has no other source.
    boolean hasMissedHistory(long nowNanos) {
        return missedHistory && nowNanos - bypassEndNanos < HISTORY_REQUEST_WAIT.toNanos();
    }

    private boolean hasWaitedForCopies() {
        return waitedForCopiesNanos >= INITIAL_TIMEOUT.toNanos();
    }

    /// Decides whether to cancel a request. Called repeatedly while it runs.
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
                    "the standby is waiting for the archive to return segments that it already has",
                    isFirstCopy);
        }
        boolean wasBypassing = isBypassing(nowNanos);
        if (need != Need.HAS_NOTHING && givesUpForBypass(file, need, nowNanos)) {
            return new Step.GiveUp(
                    "the archive has not responded for %d ms, and the standby may be able to continue without it"
                            .formatted(Duration.ofNanos(nowNanos - sinceNanos).toMillis()),
                    !wasBypassing);
        }
        return !WalQueue.isHistory(file) && hasMissedHistory(nowNanos)
                ? new Step.GiveUp("the standby has missed a history file", false)
                : new Step.Wait();
    }

    /// Cancels only the first request for each segment. A standby repeats the request if it could
    /// not read its local copy, and then needs the archived one.
    private boolean givesUpCopy(String file) {
        if (!hasWaitedForCopies() || file.compareTo(lastCopyGivenUp) <= 0) {
            return false;
        }
        lastCopyGivenUp = file;
        return true;
    }

    private boolean givesUpForBypass(String file, Need need, long nowNanos) {
        if (!isBypassing(nowNanos)) {
            givenUpInBypass.clear();
            Duration first =
                    need == Need.HAS_OWN_WAL ? INITIAL_TIMEOUT_WITHOUT_UPSTREAM : INITIAL_TIMEOUT;
            if (nowNanos - sinceNanos < first.toNanos() * factor) {
                return false;
            }
            factor *= 2;
        }
        if (givenUpInBypass.add(file)) {
            bypassEndNanos = nowNanos + BYPASS_PERIOD.toNanos();
        }
        return true;
    }
}
