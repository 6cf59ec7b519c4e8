package io.tamada.pg.os;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import java.time.Duration;
import java.util.Locale;

/// The list of the background jobs, each with its usual interval.
///
/// Each job runs on a thread of its own, such as `tamada-storage-probe`, so one that hangs delays
/// neither another job nor the HA loop. The thread exists only while the job has work.
public enum JobKind {

    // `PostgresManager.maintain` starts these, and they then repeat on their own timer.

    /// Tests the data and WAL disks with a write.
    STORAGE_PROBE(ofSeconds(5)),

    /// Truncates the server's log, saves the lineage and the copies of the configuration files, and
    /// checks for a pending restart.
    FILE_MAINTENANCE(ofSeconds(5)),

    /// On a primary with a spare standby: wakes the engine when a synchronous standby fails.
    STANDBY_WATCH(ofMillis(400)),

    /// On a primary with logical consumers and a spare quorum standby: finds standbys that lag.
    CONSUMER_WATCH(ofSeconds(1)),

    /// On a standby that is not streaming: cancels a `restore_command` that takes too long.
    /// `ArchivePlan` sets the interval. A start and a change of the upstream also start this job.
    ARCHIVE_REQUESTS(ZERO),

    /// Connects to the upstream when [#ARCHIVE_REQUESTS] needs to know whether it is reachable.
    UPSTREAM_ALIVE(ofSeconds(2)),

    // `PostgresManager.maintain` starts these when they are due, so at most once per HA cycle.

    /// Opens a new connection to the server; more often if `primary_start_timeout` is short, or a
    /// failure is suspected.
    CONNECTION_CHECK(ofMinutes(1)),

    /// Runs the checks of a `CheckSchedule`; sooner after a change. Each slow check has its own
    /// job.
    CHECKS(ofSeconds(30)),

    /// On a standby that is stuck at one segment: asks its source for that segment.
    WAL_SUPPLY(ofSeconds(30)),

    /// On a standby with copies of logical slots: compares them with the leader's slots.
    LOGICAL_SLOT_COPIES(ofSeconds(30)),

    /// On a standby: asks the archive which timeline numbers are already used. A promotion asks
    /// again.
    ARCHIVE_TIMELINES(ofMinutes(1)),

    /// Archives the WAL that was left unarchived at a change of roles.
    ARCHIVE_DELIVERY(ofSeconds(3)),

    /// Checks for the saved WAL of lost commits. It runs at once after WAL was saved, and in every
    /// cycle while such WAL exists.
    SAVED_WAL(ofMinutes(1)),

    // `PostgresManager.maintain` starts these once, after an event.

    /// Completes a start that has outlasted its task, and rewrites outdated configuration files.
    SETTLE_SERVER(ZERO),

    /// Updates the script around `restore_command` when the agent first sees a running server.
    RESTORE_SCRIPT(ZERO),

    /// After the start of a primary: marks the segments that its archiver would overlook.
    UNMARKED_SEGMENTS(ZERO),

    /// After a change of `synchronous_standby_names`: releases commits that need not wait.
    WAITING_COMMITS(ZERO),

    // An order or a task starts these, and does not wait for them.

    /// Validates new settings, and installs them if they pass.
    CONFIGURATION_TRIAL(ZERO),

    /// Tests changed replication credentials before they replace working ones.
    TRY_REPLICATION_LOGIN(ZERO),

    /// Installs the configuration of a primary after a promotion.
    CONFIGURE_PRIMARY(ZERO),

    /// Runs the first checkpoint after a promotion.
    PROMOTION_CHECKPOINT(ZERO),

    /// Ends the sessions that hold up replay.
    REPLAY_BLOCKERS(ZERO),

    /// Advances a standby's copies of logical slots.
    ADVANCE_LOGICAL_SLOTS(ZERO),

    /// Fetches timeline history files from the archive.
    RESTORE_HISTORY(ZERO),

    /// Writes `tamada.origin`.
    TIMELINE_ORIGIN(ZERO),

    /// Flushes the removal of `tamada.copied`.
    COPY_MARK(ZERO);

    private final Duration interval;

    JobKind(Duration interval) {
        this.interval = interval;
    }

    /// Returns the usual time between two runs; zero if the job has no fixed interval.
    public Duration interval() {
        return interval;
    }

    /// Returns the name of the job in its thread and in an alarm.
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
