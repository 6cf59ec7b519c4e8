package io.tamada.ha.model;

import io.tamada.ha.model.Alarm.Severity;
import java.time.Duration;

/// A kind of [Finding]. A module declares its own kinds as constants; those of the engine, and
/// those that the verdict reads, are here. The runbook has an entry for each.
///
/// @param id the name that programs read, in `snake_case`; it never changes
/// @param severity the usual severity of its findings
/// @param title the heading of its entry in the runbook
/// @param grace how long the condition can be part of planned work; until then it is a note
public record AlarmCode(String id, Severity severity, String title, Duration grace) {

    /// A grace period that is long enough for a restart, a switchover or a reload of all members on
    /// a slow host.
    public static final Duration SHORT_GRACE = Duration.ofSeconds(30);

    public static final AlarmCode STORAGE_FAULT =
            critical("storage_fault", "Disk is full, read-only or unresponsive");
    public static final AlarmCode DATA_DIRECTORY_UNUSABLE =
            critical("data_directory_unusable", "Data directory is unusable");
    public static final AlarmCode DATA_DIVERGED = critical("data_diverged", "Data has diverged");
    public static final AlarmCode DATA_ON_LATER_TIMELINE =
            critical("data_on_later_timeline", "Data is on a later timeline");
    public static final AlarmCode REWIND_INTERRUPTED =
            critical("rewind_interrupted", "pg_rewind failed or was interrupted");
    public static final AlarmCode WAL_MISSING = critical("wal_missing", "Required WAL is missing");
    public static final AlarmCode CLONE_FAILED = critical("clone_failed", "Clone failed");
    public static final AlarmCode REINIT_FAILED = warning("reinit_failed", "Clone failed");
    public static final AlarmCode START_FAILED =
            critical("start_failed", "PostgreSQL does not start");
    public static final AlarmCode LOGIN_REFUSED =
            critical("login_refused", "Agent cannot log in").after(SHORT_GRACE);
    public static final AlarmCode NO_FREE_CONNECTION =
            critical("no_free_connection", "All connection slots are in use");
    public static final AlarmCode OVERLOADED =
            warning("overloaded", "PostgreSQL is overloaded").after(SHORT_GRACE);
    public static final AlarmCode MONITORING_FAILS =
            critical("monitoring_fails", "Agent cannot monitor PostgreSQL");
    public static final AlarmCode NOT_ACCEPTING =
            critical("not_accepting_connections", "PostgreSQL accepts no connections");
    public static final AlarmCode NO_PROGRESS =
            critical("no_progress", "Operation makes no progress");
    public static final AlarmCode SLOW_RECOVERY =
            critical("slow_recovery", "Recovery exceeds primary_start_timeout");
    public static final AlarmCode NO_LEADER = critical("no_leader", "No leader");
    public static final AlarmCode LEADER_IN_OTHER_DCS =
            critical("leader_in_other_dcs", "The leader uses another DCS");
    public static final AlarmCode NO_MEMBER_HAS_DATA =
            critical("no_member_has_data", "No member has data");
    public static final AlarmCode DCS_UNREACHABLE =
            critical("dcs_unreachable", "DCS is unreachable");
    public static final AlarmCode LONG_WAIT = critical("long_wait", "Member is stuck waiting");
    public static final AlarmCode STANDBY_WITHOUT_WAL =
            critical("standby_without_wal", "Standby receives no WAL")
                    .after(Duration.ofSeconds(15));
    public static final AlarmCode APPLICATION_NAME_IN_USE =
            warning("application_name_in_use", "Another client uses a member's application_name");
    public static final AlarmCode LOGICAL_SLOT_LOST =
            warning("logical_slot_lost", "Logical slot has lost its position");
    public static final AlarmCode SLOT_NOT_PERMANENT =
            warning("slot_not_permanent", "Slot would not survive a failover");
    public static final AlarmCode STALE_FAILOVER_SLOT =
            warning("stale_failover_slot", "Stale failover slot");
    public static final AlarmCode NOT_ARCHIVED =
            warning("shutdown_checkpoint_not_archived", "Shutdown checkpoint was not archived");
    public static final AlarmCode SITE_HANDOVER_INCOMPLETE =
            critical("site_handover_incomplete", "The other site lacks the last WAL");
    public static final AlarmCode CALLBACK_FAILED = warning("callback_failed", "Callback failed");

    public static final AlarmCode COMMITS_BLOCKED =
            critical("commits_blocked", "Too few synchronous standbys");
    public static final AlarmCode REPLICATION_SLOTS_DIFFER =
            warning("replication_slots_differ", "Replication slots are not as required");
    public static final AlarmCode SLOT_RETAINS_WAL =
            warning("slot_retains_wal", "Slot retains WAL");
    public static final AlarmCode MEMBER_SLOT_DROPPED =
            warning("member_slot_dropped", "Slot of an absent member was dropped")
                    .after(SHORT_GRACE);
    public static final AlarmCode STANDBY_REFUSES_QUERIES =
            warning("standby_refuses_queries", "Standby refuses queries")
                    .after(Duration.ofMinutes(1));
    public static final AlarmCode REPLICATION_LOGIN_REFUSED =
            warning("replication_login_refused", "Replication could not log in again")
                    .after(SHORT_GRACE);
    public static final AlarmCode COMMITS_WAITING = critical("commits_waiting", "Commits wait");
    public static final AlarmCode ARCHIVING_FAILED = warning("archiving_failed", "Archiving fails");
    public static final AlarmCode ARCHIVING_OFF =
            warning("archiving_off", "The primary does not archive").after(Duration.ofMinutes(1));
    public static final AlarmCode WAL_NOT_ARCHIVED =
            warning("wal_not_archived", "A former primary has WAL that is not archived")
                    .after(SHORT_GRACE);
    public static final AlarmCode ARCHIVE_INCOMPLETE =
            warning("archive_incomplete", "Archive has a hole");
    public static final AlarmCode ARCHIVE_UNGUARDED =
            warning("archive_unguarded", "Standby reads the archive directly");
    public static final AlarmCode TIMELINE_GAP =
            warning("timeline_gap", "Timeline number was skipped");
    public static final AlarmCode FOREIGN_TIMELINE =
            warning("foreign_timeline", "Archive has a foreign timeline");
    public static final AlarmCode CERTIFICATE_EXPIRED =
            critical("certificate_expired", "Certificate expires");
    public static final AlarmCode PRIMARY_READ_ONLY =
            critical("primary_read_only", "Primary refuses writes");
    public static final AlarmCode LOCALE_MISSING =
            warning("locale_missing", "Locale is missing or sorts differently");
    public static final AlarmCode COLLATION_DIFFERS =
            warning("collation_version_differs", "Locale is missing or sorts differently");
    public static final AlarmCode DCS_NO_MAJORITY =
            critical("dcs_no_majority", "Embedded DCS has no majority").after(SHORT_GRACE);
    public static final AlarmCode DCS_VOTER_UNREACHABLE =
            warning("dcs_voter_unreachable", "Voters cannot connect to each other")
                    .after(SHORT_GRACE);
    public static final AlarmCode AGENT_TOO_OLD =
            warning("agent_too_old", "Another member's agent is too old");
    public static final AlarmCode CONFIG_UNREADABLE =
            warning("config_unreadable", "The dynamic configuration cannot be read");

    public static final AlarmCode DCS_AWAITS_PARTNERS =
            critical("dcs_awaits_partners", "Voter awaits its partners");

    /// Stands for an alarm that has no code of its own.
    public static final AlarmCode OTHER = warning("other", "Alarm without a code");

    /// Creates a code without a grace period.
    public AlarmCode(String id, Severity severity, String title) {
        this(id, severity, title, Duration.ZERO);
    }

    public static AlarmCode note(String id, String title) {
        return new AlarmCode(id, Severity.NOTE, title);
    }

    public static AlarmCode warning(String id, String title) {
        return new AlarmCode(id, Severity.WARNING, title);
    }

    public static AlarmCode critical(String id, String title) {
        return new AlarmCode(id, Severity.CRITICAL, title);
    }

    /// Returns this code with a grace period: its findings are notes until they have lasted for the
    /// given time.
    public AlarmCode after(Duration time) {
        return new AlarmCode(id, severity, title, time);
    }

    /// Returns a finding of this kind, with the usual severity and no subject.
    public Finding finding(String message, String remedy) {
        return new Finding(this, severity, "", message, remedy);
    }
}
