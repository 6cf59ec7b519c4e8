package io.tamada.ha.model;

import io.tamada.ha.model.Alarm.Severity;

/// A kind of alarm. A module declares its own kinds as constants; those of the engine, and those
/// that the verdict reads, are here. The runbook has an entry for each.
///
/// @param id the name that programs read, in `snake_case`; it never changes
public record AlarmCode(String id, Severity severity) {

    public static final AlarmCode STORAGE_FAULT = critical("storage_fault");
    public static final AlarmCode DATA_DIRECTORY_UNUSABLE = critical("data_directory_unusable");
    public static final AlarmCode DATA_DIVERGED = critical("data_diverged");
    public static final AlarmCode DATA_ON_LATER_TIMELINE = critical("data_on_later_timeline");
    public static final AlarmCode REWIND_INTERRUPTED = critical("rewind_interrupted");
    public static final AlarmCode WAL_MISSING = critical("wal_missing");
    public static final AlarmCode CLONE_FAILED = critical("clone_failed");
    public static final AlarmCode REINIT_FAILED = warning("reinit_failed");
    public static final AlarmCode START_FAILED = critical("start_failed");
    public static final AlarmCode LOGIN_REFUSED = critical("login_refused");
    public static final AlarmCode NO_FREE_CONNECTION = critical("no_free_connection");
    public static final AlarmCode OVERLOADED = warning("overloaded");
    public static final AlarmCode MONITORING_FAILS = critical("monitoring_fails");
    public static final AlarmCode NOT_ACCEPTING = critical("not_accepting_connections");
    public static final AlarmCode NO_PROGRESS = critical("no_progress");
    public static final AlarmCode SLOW_RECOVERY = critical("slow_recovery");
    public static final AlarmCode NO_LEADER = critical("no_leader");
    public static final AlarmCode LEADER_IN_OTHER_DCS = critical("leader_in_other_dcs");
    public static final AlarmCode NO_MEMBER_HAS_DATA = critical("no_member_has_data");
    public static final AlarmCode DCS_UNREACHABLE = critical("dcs_unreachable");
    public static final AlarmCode LONG_WAIT = critical("long_wait");
    public static final AlarmCode STANDBY_WITHOUT_WAL = critical("standby_without_wal");
    public static final AlarmCode APPLICATION_NAME_IN_USE = warning("application_name_in_use");
    public static final AlarmCode LOGICAL_SLOT_LOST = warning("logical_slot_lost");
    public static final AlarmCode SLOT_NOT_PERMANENT = warning("slot_not_permanent");
    public static final AlarmCode STALE_FAILOVER_SLOT = warning("stale_failover_slot");
    public static final AlarmCode NOT_ARCHIVED = warning("shutdown_checkpoint_not_archived");
    public static final AlarmCode SITE_HANDOVER_INCOMPLETE = critical("site_handover_incomplete");
    public static final AlarmCode CALLBACK_FAILED = warning("callback_failed");

    public static final AlarmCode COMMITS_BLOCKED = critical("commits_blocked");
    public static final AlarmCode REPLICATION_SLOTS_DIFFER = warning("replication_slots_differ");
    public static final AlarmCode SLOT_RETAINS_WAL = warning("slot_retains_wal");
    public static final AlarmCode MEMBER_SLOT_DROPPED = warning("member_slot_dropped");
    public static final AlarmCode STANDBY_REFUSES_QUERIES = warning("standby_refuses_queries");
    public static final AlarmCode REPLICATION_LOGIN_REFUSED = warning("replication_login_refused");
    public static final AlarmCode COMMITS_WAITING = critical("commits_waiting");
    public static final AlarmCode ARCHIVING_FAILED = warning("archiving_failed");
    public static final AlarmCode ARCHIVING_OFF = warning("archiving_off");
    public static final AlarmCode WAL_NOT_ARCHIVED = warning("wal_not_archived");
    public static final AlarmCode ARCHIVE_INCOMPLETE = warning("archive_incomplete");
    public static final AlarmCode ARCHIVE_UNGUARDED = warning("archive_unguarded");
    public static final AlarmCode TIMELINE_GAP = warning("timeline_gap");
    public static final AlarmCode FOREIGN_TIMELINE = warning("foreign_timeline");
    public static final AlarmCode CERTIFICATE_EXPIRED = critical("certificate_expired");
    public static final AlarmCode PRIMARY_READ_ONLY = warning("primary_read_only");
    public static final AlarmCode LOCALE_MISSING = warning("locale_missing");
    public static final AlarmCode COLLATION_DIFFERS = warning("collation_version_differs");
    public static final AlarmCode DCS_NO_MAJORITY = critical("dcs_no_majority");
    public static final AlarmCode DCS_VOTER_UNREACHABLE = warning("dcs_voter_unreachable");
    public static final AlarmCode AGENT_TOO_OLD = warning("agent_too_old");
    public static final AlarmCode CONFIG_UNREADABLE = warning("config_unreadable");

    /// Stands for an alarm that has no code of its own.
    public static final AlarmCode OTHER = warning("other");

    public static AlarmCode warning(String id) {
        return new AlarmCode(id, Severity.WARNING);
    }

    public static AlarmCode critical(String id) {
        return new AlarmCode(id, Severity.CRITICAL);
    }

    public Problem problem(String message, String remedy) {
        return new Problem(this, message, remedy);
    }
}
