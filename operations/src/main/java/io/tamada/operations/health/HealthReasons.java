package io.tamada.operations.health;

import io.tamada.ha.model.AlarmCode;

/// The codes of the findings that show only when all members are compared.
public final class HealthReasons {

    /// Automatic failover is disabled.
    public static final AlarmCode PAUSED =
            AlarmCode.warning("cluster_paused", "Failover would fail");

    /// A member does not respond to the caller, so its state is unknown.
    public static final AlarmCode UNREACHABLE =
            AlarmCode.warning("member_unreachable", "Member is missing, unreachable or down");

    /// The caller does not accept a member's certificate, so it has not asked that member.
    public static final AlarmCode NOT_CHECKED =
            AlarmCode.warning("member_not_checked", "Member was not checked");

    public static final AlarmCode LEADER_DOWN =
            AlarmCode.critical("leader_down", "Leader does not serve");
    static final AlarmCode SEVERAL_LEADERS =
            AlarmCode.critical("several_leaders", "Several members lead");
    public static final AlarmCode VOTER_LOST =
            AlarmCode.critical("dcs_voter_lost", "Voter of the embedded DCS is lost");
    public static final AlarmCode FEW_SYNC_STANDBYS =
            AlarmCode.warning("too_few_sync_standbys", "Too few synchronous standbys");
    public static final AlarmCode FAILSAFE_ACTIVE =
            AlarmCode.critical("failsafe_active", "Failover would fail");
    public static final AlarmCode NO_FAILOVER =
            AlarmCode.critical("no_failover_candidate", "Failover would fail");
    public static final AlarmCode MISSING =
            AlarmCode.warning("member_missing", "Member is missing, unreachable or down");

    public static final AlarmCode DRAINED = AlarmCode.note("member_drained", "Member is drained");

    /// The agent of a drained member is stopped, and with it its voter of an embedded DCS.
    public static final AlarmCode AWAY = AlarmCode.note("member_away", "Member is drained");

    public static final AlarmCode DOWN =
            AlarmCode.critical("member_down", "Member is missing, unreachable or down");
    public static final AlarmCode NOT_REPLICATING =
            AlarmCode.critical("replication_broken", "Standby is not fit to take over");
    public static final AlarmCode OTHER_TIMELINE =
            AlarmCode.critical("on_other_timeline", "Standby is not fit to take over");
    public static final AlarmCode LAGGING =
            AlarmCode.warning("replication_lag", "Standby is not fit to take over");
    static final AlarmCode SLOW_FAILOVER =
            AlarmCode.warning("slow_failover", "A failover would be slow");
    public static final AlarmCode NOT_PROMOTABLE =
            AlarmCode.warning("promotion_obstacle", "Standby is not fit to take over");

    static final AlarmCode LACKS_SETTING =
            AlarmCode.warning("candidate_lacks_setting", "Candidate lacks a setting");
    static final AlarmCode NOT_REHEARSED =
            AlarmCode.warning("not_rehearsed", "Failover is not rehearsed yet");

    private HealthReasons() {}
}
