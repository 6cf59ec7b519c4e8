package io.tamada.pg.replication;

import java.time.Duration;

/// Decides how to release the commits that a changed `synchronous_standby_names` no longer holds
/// back. PostgreSQL does not recheck them when the names change.
public enum CommitRelease {

    /// Nothing is left to do.
    DONE,

    /// Write a WAL record, so that the standbys report, which makes PostgreSQL recheck the commits.
    /// A standby that has caught up otherwise reports only every ten seconds. The report has no
    /// effect until the WAL senders of both the old and the new standby have read the names, so one
    /// record may not be enough.
    WRITE_WAL,

    /// Cancel the waits, which ends them with a warning, and lets the commits succeed. With empty
    /// names only the checkpointer would release them, and not before an immediate checkpoint has
    /// ended. Until then new commits wait too.
    CANCEL_WAITS;

    /// The time that PostgreSQL gets before the first look.
    public static final Duration FIRST_PAUSE = Duration.ofMillis(100);

    private static final Duration CANCEL_PAUSE = Duration.ofMillis(20);
    private static final int WRITES_MAX = 8;

    /// What a server shows.
    ///
    /// @param named whether `synchronous_standby_names` is not empty
    /// @param checkpointerHasRead whether the checkpointer is known to have that value
    public record Facts(
            boolean primary, boolean named, boolean checkpointerHasRead, boolean commitsWait) {}

    /// @param writes how often [#WRITE_WAL] was the answer since the names changed
    public static CommitRelease next(Facts facts, int writes) {
        if (!facts.primary()) {
            return DONE;
        }
        if (facts.named()) {
            return facts.commitsWait() && writes < WRITES_MAX ? WRITE_WAL : DONE;
        }
        return facts.checkpointerHasRead() ? DONE : CANCEL_WAITS;
    }

    /// Returns the pause between this step and the next look.
    ///
    /// @param writes as for [#next], but with this step
    public Duration pause(int writes) {
        return this == WRITE_WAL ? FIRST_PAUSE.multipliedBy(1L << writes) : CANCEL_PAUSE;
    }
}
