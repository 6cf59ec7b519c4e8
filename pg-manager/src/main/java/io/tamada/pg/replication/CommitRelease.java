package io.tamada.pg.replication;

import java.time.Duration;

/// Decides how to release commits that still wait, although the new `synchronous_standby_names`
/// does not require it. PostgreSQL does not recheck waiting commits when the parameter changes.
public enum CommitRelease {

    /// Nothing is left to do.
    DONE,

    /// Write a WAL record. The standbys then send a reply, which makes PostgreSQL recheck the
    /// commits. A standby that has caught up otherwise replies only every ten seconds. The reply
    /// has no effect until the WAL senders of both the old and the new standby have reloaded the
    /// parameter, so one record may not be enough.
    WRITE_WAL,

    /// Cancel the waits, which lets the commits succeed with a warning. When the parameter is
    /// empty, only the checkpointer would release them, and not before an immediate checkpoint has
    /// ended. Until then new commits wait too.
    CANCEL_WAITS;

    /// The delay before the first check, in which PostgreSQL may release the commits itself.
    public static final Duration FIRST_PAUSE = Duration.ofMillis(100);

    private static final Duration CANCEL_PAUSE = Duration.ofMillis(20);
    private static final int WRITES_MAX = 8;

    /// The state of the server.
    ///
    /// @param hasStandbyNames whether `synchronous_standby_names` is not empty
    /// @param checkpointerHasRead whether the checkpointer is known to have loaded that value
    public record Facts(
            boolean primary,
            boolean hasStandbyNames,
            boolean checkpointerHasRead,
            boolean commitsWait) {}

    /// Returns the next step.
    ///
    /// @param writes how often [#WRITE_WAL] was returned since the parameter changed
    public static CommitRelease next(Facts facts, int writes) {
        if (!facts.primary()) {
            return DONE;
        }
        if (facts.hasStandbyNames()) {
            return facts.commitsWait() && writes < WRITES_MAX ? WRITE_WAL : DONE;
        }
        return facts.checkpointerHasRead() ? DONE : CANCEL_WAITS;
    }

    /// Returns the pause between this step and the next check.
    ///
    /// @param writes as for [#next], but including this step
    public Duration pause(int writes) {
        return this == WRITE_WAL ? FIRST_PAUSE.multipliedBy(1L << writes) : CANCEL_PAUSE;
    }
}
