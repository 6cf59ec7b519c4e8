package io.tamada.operations.health;

import io.tamada.ha.model.AlarmCode;

/// The codes of the findings that show only when all members are compared.
public final class HealthReasons {

    /// If the primary failed now, no standby would be promoted.
    ///
    /// * `cluster_paused` means that the cluster is paused. End the pause with `tamadactl resume`.
    /// * `failsafe_active` means that the primary runs without the DCS. See [DCS is
    ///   unreachable](#dcs-is-unreachable).
    /// * `no_failover_candidate` means that no standby could take over. The line `Health:` of
    ///   `tamadactl list` gives the [reason](verdict.md#objections-to-a-candidate) for each
    ///   standby.
    public static final AlarmCode PAUSED =
            AlarmCode.warning("cluster_paused", "Failover would fail");

    /// `member_missing` means that the member's key has disappeared from the DCS, because its agent
    /// is stopped or cannot reach the DCS. `member_unreachable` means that its REST API does not
    /// respond, and `member_down` that its PostgreSQL is not running.
    ///
    /// Start its agent. If that is already running, `tamadactl why --member NAME` shows what it is
    /// doing. If the member is gone for good, [remove it](../operations.md#remove-a-member).
    public static final AlarmCode UNREACHABLE =
            AlarmCode.warning("member_unreachable", "Member is missing, unreachable or down");

    /// `tamadactl` or `ClusterClient` does not trust the member's certificate, so it could not ask
    /// the member for its state. The member may well be healthy. Put the CA or the self-signed
    /// certificate into `ctl.cacert`. If the certificate has expired or lacks the host of
    /// `restapi.connect_address`, replace it.
    public static final AlarmCode NOT_CHECKED =
            AlarmCode.warning("member_not_checked", "Member was not checked");

    /// The holder of the leader key has stopped renewing its lease, or its PostgreSQL is not
    /// running as the leader. The line `Health:` says [who takes over and
    /// when](../monitoring.md#during-and-after-a-failover), or why nobody can.
    public static final AlarmCode LEADER_DOWN =
            AlarmCode.critical("leader_down", "Leader does not serve");

    /// More than one member reports the role of the leader. If this lasts longer than a switchover,
    /// see [ClusterWithTwoPrimaries](alerts.md#clusterwithtwoprimaries).
    static final AlarmCode SEVERAL_LEADERS =
            AlarmCode.critical("several_leaders", "Several members lead");

    /// A voter of the embedded DCS does not respond. If you have three voters, the DCS would stop
    /// when one more host fails. Start the voter's agent. Only if its host is gone for good,
    /// replace it and [remove it](../operations.md#remove-a-member).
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

    /// Someone has [drained](../operations.md#drain-a-member) the member for maintenance. The code
    /// `member_away` means that its agent is also stopped. The member cannot take over in a
    /// failover until you run `tamadactl undrain`.
    public static final AlarmCode DRAINED = AlarmCode.note("member_drained", "Member is drained");

    // The agent of a drained member is stopped, and with it its voter of an embedded DCS.
    public static final AlarmCode AWAY = AlarmCode.note("member_away", "Member is drained");

    public static final AlarmCode DOWN =
            AlarmCode.critical("member_down", "Member is missing, unreachable or down");

    /// The standby is on another timeline than the leader (`on_other_timeline`), cannot be promoted
    /// (`promotion_obstacle`), does not replicate (`replication_broken`) or lags
    /// (`replication_lag`). For 30 s after a start or a change of the leader, this is only a note.
    ///
    /// If the condition lasts, the standby or the server from which it streams raises another alarm
    /// that names the cause. For lag, see [StandbyFarBehind](alerts.md#standbyfarbehind).
    public static final AlarmCode NOT_REPLICATING =
            AlarmCode.critical("replication_broken", "Standby is not fit to take over");

    public static final AlarmCode OTHER_TIMELINE =
            AlarmCode.critical("on_other_timeline", "Standby is not fit to take over");

    public static final AlarmCode LAGGING =
            AlarmCode.warning("replication_lag", "Standby is not fit to take over");

    /// This standby has received WAL much faster than it replays it. It can be promoted, or confirm
    /// the commits of a new primary, only when it has replayed everything. Check its disk and CPU.
    /// If the other standbys suffice, tag it `nofailover` and `nosync` until it has caught up.
    static final AlarmCode SLOW_FAILOVER =
            AlarmCode.warning("slow_failover", "A failover would be slow");

    public static final AlarmCode NOT_PROMOTABLE =
            AlarmCode.warning("promotion_obstacle", "Standby is not fit to take over");

    /// The leader archives WAL, offers TLS or accepts writes, but this standby would not do so
    /// after a promotion. It can be promoted all the same. Compare `archive_mode`,
    /// `archive_command`, `ssl` and `default_transaction_read_only` on both servers, and give this
    /// member the leader's values. The column `sourcefile` of `pg_settings` shows where each is
    /// set. A change of `archive_mode` needs a restart.
    static final AlarmCode LACKS_SETTING =
            AlarmCode.warning("candidate_lacks_setting", "Candidate lacks a setting");

    /// The agents of the candidates have just started, and have not yet checked the connections
    /// that a failover needs. This ends within seconds.
    static final AlarmCode NOT_REHEARSED =
            AlarmCode.warning("not_rehearsed", "Failover is not rehearsed yet");

    private HealthReasons() {}
}
