package io.tamada.ha.model;

import io.tamada.ha.model.Alarm.Severity;
import java.time.Duration;

/// A kind of [Finding]. A module declares its own kinds as constants; those of the engine, and
/// those that the verdict reads, are here. The doc comment of a constant is its entry in the
/// manual's list of alarms, which is generated from it. Codes with the same title share the entry
/// of one of them.
///
/// @param id the name that programs read, in `snake_case`; it never changes
/// @param severity the usual severity of its findings
/// @param title the heading of its entry in the manual
/// @param grace how long the condition can be part of planned work; until then it is a note
public record AlarmCode(String id, Severity severity, String title, Duration grace) {

    /// A grace period that is long enough for a restart, a switchover or a reload of all members on
    /// a slow host.
    public static final Duration SHORT_GRACE = Duration.ofSeconds(30);

    /// The WAL volume or the data volume has a fault. The agent tests both with a write every five
    /// seconds. One of them has rejected the write, has not completed it within `ttl`, or has less
    /// free space than one WAL segment.
    ///
    /// Free some space, or repair the disk. If `pg_wal` has grown, look for an inactive replication
    /// slot or a failing `archive_command`. **Never delete WAL files by hand.**
    ///
    /// Until then, and unless the cluster is paused, the agent does the following:
    ///
    /// * If the member is the primary, it switches over once, provided that a healthy standby has
    ///   caught up. Otherwise the primary keeps running.
    /// * It does not restart a stopped server until there is free space.
    /// * It keeps the member from being elected. So that Patroni members understand this too, the
    ///   REST API reports it as `watchdog_failed`. The real reason is in
    ///   `tamada.promotion_obstacles`.
    ///
    /// The alarm may say instead that the data directory or `postmaster.pid` does not belong to the
    /// running server. Someone has then [unmounted or moved the
    /// directory](failures.md#detached-data-directory). Mount it or move it back, and the member
    /// rejoins. If it is gone for good, run `tamadactl reinit`.
    public static final AlarmCode STORAGE_FAULT =
            critical("storage_fault", "Disk is full, read-only or unresponsive");

    /// The directory contains files that are not a complete cluster, or the control file is
    /// damaged. The agent [will not delete them](files.md#a-members-data). Check
    /// `postgresql.data_dir`, its permissions and that the volume is mounted.
    ///
    /// If these are correct and another member is the leader, run `tamadactl reinit demo NAME`.
    /// Copy the directory first if this member may have commits that the leader lacks. If the
    /// cluster has no leader, keep the directory, because it may hold the only copy of the latest
    /// commits.
    public static final AlarmCode DATA_DIRECTORY_UNUSABLE =
            critical("data_directory_unusable", "Data directory is unusable");

    /// The member has WAL that the leader never received, typically because it was the primary
    /// before a failover, and the agent cannot rewind it. The member does not stream from the
    /// leader, and [load balancers send it no reads](../clients.md#standbys-that-serve-no-reads).
    /// In strict mode, commits block if there is no other standby.
    ///
    /// Run `tamadactl reinit demo NAME`. **If the alarm mentions [different
    /// promotions](../internals/timelines.md#lineage), first check whether this member has commits
    /// that the leader lacks.** In that case two servers were promoted to the same timeline number,
    /// and clients may have written to both.
    ///
    /// These are the other reasons why a member cannot be rewound:
    ///
    /// * `use_pg_rewind` is off.
    /// * Neither data checksums nor `wal_log_hints` are on.
    /// * `pg_rewind` has failed.
    /// * A second point-in-time recovery has gone back to a time before the first one. `pg_rewind`
    ///   would then leave diverged data in place.
    ///
    /// To let the agent reinitialize such a member by itself in future, set
    /// `remove_data_directory_on_diverged_timelines` or `remove_data_directory_on_rewind_failure`.
    /// It never does so after different promotions.
    public static final AlarmCode DATA_DIVERGED = critical("data_diverged", "Data has diverged");

    /// The member's timeline is later than the leader's, so it may be the leader that has outdated
    /// data. This can happen after the [DCS was restored](../recovery.md#the-dcs-lost-its-data).
    /// The agent keeps the member's data.
    ///
    /// Stop the applications, and find out which server has the commits that you need. If the
    /// leader has them, run `tamadactl reinit demo NAME`. If this member has them, stop all agents,
    /// back up both data directories, delete the cluster's state from the DCS, and [start this
    /// member first](../recovery.md#the-dcs-lost-its-data).
    public static final AlarmCode DATA_ON_LATER_TIMELINE =
            critical("data_on_later_timeline", "Data is on a later timeline");

    /// If `pg_rewind` failed before it changed a file, the data is intact. Fix the cause that the
    /// alarm reports, which is usually the login or the privileges of the rewind role.
    ///
    /// If it was interrupted after it had changed a file, the data is inconsistent, and the agent
    /// [never starts it](files.md#the-intent-record). Run `tamadactl reinit demo NAME`, unless you
    /// have set a `remove_data_directory_on_*` option, with which the agent clones the member by
    /// itself. In a standby cluster that has no leader, the member is cloned from the primary
    /// cluster.
    ///
    /// Stopping or killing the agent does not interrupt a rewind. `pg_rewind` keeps running, and
    /// the next agent waits for it.
    public static final AlarmCode REWIND_INTERRUPTED =
            critical("rewind_interrupted", "pg_rewind failed or was interrupted");

    /// The standby cannot catch up, because the server from which it streams has removed a WAL
    /// segment that it needs. Usually the standby was away for longer than `member_slots_ttl`,
    /// which is 30 minutes by default.
    ///
    /// * If your WAL archive has the segment, set or repair
    ///   `postgresql.recovery_conf.restore_command`. The alarm clears when the segment is found
    ///   there. A member that was restored from a backup needs this setting, and restoring it again
    ///   does not help.
    /// * Otherwise run `tamadactl reinit demo NAME`. If the member is a standby leader,
    ///   reinitialize another member instead, and make that one the leader.
    ///
    /// A delayed standby raises this alarm only after it has replayed the WAL that is on its own
    /// disk.
    ///
    /// To let the agent clone such a member by itself, set
    /// `postgresql.remove_data_directory_on_missing_wal: true`. It then does so after one `ttl`, or
    /// after ten minutes if there is an archive. It clones one member at a time, at most once an
    /// hour, and only while the leader is running and is known to have all of this member's WAL. It
    /// never does so during a pause or for a synchronous standby.
    ///
    /// [Replication slots](../replication.md#replication-slots) prevent missing WAL, within the
    /// limits of `max_slot_wal_keep_size` and `member_slots_ttl`.
    public static final AlarmCode WAL_MISSING = critical("wal_missing", "Required WAL is missing");

    /// The member could not copy the database with `pg_basebackup` or another replica method. Fix
    /// the cause that the alarm names. Typical causes are a missing `pg_hba.conf` rule on the
    /// source, a wrong replication password, no free WAL sender and a full disk.
    ///
    /// A member that has no data tries again by itself. If a `reinit` has failed and the member
    /// still has its old data, it keeps that data and shows the alarm for an hour. In that case,
    /// run `tamadactl reinit demo NAME` again.
    public static final AlarmCode CLONE_FAILED = critical("clone_failed", "Clone failed");

    public static final AlarmCode REINIT_FAILED = warning("reinit_failed", "Clone failed");

    /// The alarm quotes PostgreSQL's error, and the [server
    /// log](../troubleshooting.md#logs-and-diagnostics) has the details. Fix the cause, and the
    /// agent tries again by itself. You can correct the configuration while the server is down,
    /// because the agent still applies changes.
    ///
    /// You need not remove the lock files of a killed server, because the agent does that. It never
    /// removes a socket lock file that belongs to another server.
    public static final AlarmCode START_FAILED =
            critical("start_failed", "PostgreSQL does not start");

    /// PostgreSQL rejects the agent's login, or its client key is unusable. The primary keeps
    /// serving clients, but [some actions are blocked](failures.md#connection-failures). Correct
    /// `postgresql.authentication.superuser` or `postgresql.pg_hba`, then run `systemctl reload
    /// tamada`.
    ///
    /// An agent that has no session sends a refused password less and less often, but at least once
    /// a minute. A reload makes it try again at once.
    public static final AlarmCode LOGIN_REFUSED =
            critical("login_refused", "Agent cannot log in").after(SHORT_GRACE);

    /// PostgreSQL refuses new connections, but the agent does not fail over. Terminate idle
    /// sessions, or raise `max_connections` or `superuser_reserved_connections`. Do not let
    /// applications connect as a superuser.
    public static final AlarmCode NO_FREE_CONNECTION =
            critical("no_free_connection", "All connection slots are in use");

    /// The server is working, but it accepts connections too slowly. The agent does not fail over
    /// because of this, and gives the busy sessions a [lower priority](../failover.md#overload).
    /// Reduce the load, for example with a connection pool.
    public static final AlarmCode OVERLOADED =
            warning("overloaded", "PostgreSQL is overloaded").after(SHORT_GRACE);

    /// The agent's own queries fail, or it cannot use the server's socket. Clients may be
    /// unaffected. Read the server log, look in `pg_locks` for a lock on a system catalog, and
    /// check that the Unix-domain socket file still exists. If clients fail too, run `tamadactl
    /// restart` or `tamadactl failover`.
    public static final AlarmCode MONITORING_FAILS =
            critical("monitoring_fails", "Agent cannot monitor PostgreSQL");

    /// The postmaster hangs, and no client can connect. Within `primary_start_timeout`, the agent
    /// promotes a standby or restarts the server. To act sooner, run `tamadactl failover`. If the
    /// cluster is paused, the agent does nothing, so restart the server yourself or resume the
    /// cluster.
    public static final AlarmCode NOT_ACCEPTING =
            critical("not_accepting_connections", "PostgreSQL accepts no connections");

    /// A start, recovery, shutdown, clone, rewind or bootstrap seems to hang, because its processes
    /// use neither CPU nor disk. The agent's log and the server log show what it is waiting for,
    /// which is often a `restore_command`, a script or the network.
    ///
    /// The agent ends some of these operations after a [timeout](failures.md#timeouts). To start a
    /// clone again from the beginning, run `tamadactl reinit demo NAME --force`.
    public static final AlarmCode NO_PROGRESS =
            critical("no_progress", "Operation makes no progress");

    /// The leader's crash recovery is slow but progressing, so the agent lets it continue. Wait for
    /// it; the PostgreSQL log shows the progress.
    public static final AlarmCode SLOW_RECOVERY =
            critical("slow_recovery", "Recovery exceeds primary_start_timeout");

    /// The cluster has had no leader for about one `ttl`, because no member may be promoted. Run
    /// `tamadactl why`, which works even without the DCS. Its line `No leader` gives the reason,
    /// which you can look up in this table. The words in brackets, such as `[too_few_votes]`, are
    /// [rule IDs](decision-table.md).
    ///
    /// | Reason in `tamadactl why` | Solution |
    /// |---|---|
    /// | The DCS is unreachable | See [DCS is unreachable](#dcs-is-unreachable). |
    /// | All candidates lag by more than `maximum_lag_on_failover` | Bring the old primary back. If you can accept the loss of its last commits, run `tamadactl failover demo --candidate NAME` instead. |
    /// | No candidate is a synchronous standby | The old primary may have commits that the candidates lack. Bring it back, or accept the loss with `tamadactl failover`. |
    /// | In quorum mode, no candidate is known to have every commit | Bring back the standby that is missing or cannot reach the DCS. If you run `tamadactl failover` instead, you lose any acknowledged commits that only that standby has. |
    /// | The candidate is a copy, has a gap in its WAL, or lacks WAL that was confirmed | The old primary has commits that the candidate lacks, for example because the candidate was restored from a backup. Bring the old primary back, or accept the loss with `tamadactl failover`. |
    /// | The former leader is ahead by more than `maximum_lag_on_failover` | Read the former leader's log, which says why it does not become the leader again. Correct that, or accept the loss of its last commits with `tamadactl failover`. |
    /// | A member that is far ahead is not ready (`wait_for_member_ahead`) | The others are waiting for the member with the most WAL. Check its connection to the DCS at once. When [the wait ends](failures.md#eligible-standbys), another member is promoted, and the WAL that only this member has is lost. |
    /// | The only candidate is not in the failsafe list (`not_in_failsafe`) | In failsafe mode, only a member on the last leader's [list of members](../internals/mechanisms.md#how-failsafe-mode-works) can be elected, and this one was absent when the list was written. Start one of the listed members. If they are all lost, make sure that their servers are stopped, and run `tamadactl edit-config demo -s failsafe_mode=off`. The commits that only they had are then lost. Turn the mode on again when there is a leader. |
    /// | The cluster is paused | Make sure that no primary is running without its agent, then run `tamadactl resume demo`. |
    /// | The only remaining member has diverged | Promoting it would discard acknowledged commits. Bring another member back, or accept the loss with `tamadactl failover demo --candidate NAME`. |
    /// | A standby was promoted manually, or two timelines may both have commits | See [Promoted without the lease](#promoted-without-the-lease) and [Two branches](#two-branches). |
    /// | A major upgrade is in progress | `tamadactl upgrade demo --status` names the next step. |
    /// | All members have the tag `nofailover` | Remove the tag from one member's file, and run `systemctl reload tamada` there. If it was set with `tamadactl tag`, [remove it in the same way](../operations.md#change-a-members-tags). |
    /// | Too few votes (`too_few_votes`) | See [Recover from the loss of a majority](../troubleshooting.md#recover-from-the-loss-of-a-majority). |
    /// | The DCS is empty or older than the data (`dcs_outdated`) | See [Disaster recovery](../recovery.md#the-dcs-lost-its-data). |
    /// | No member has data (`wait_for_bootstrap`) | See [No member has data](#no-member-has-data). |
    /// | Another member is to restore the cluster (`wait_for_restore`, `wait_for_partners`) | See [A member is set to restore](#a-member-is-set-to-restore). |
    /// | The system identifier differs | The data belongs to another cluster, or two clusters use the same `scope`. |
    public static final AlarmCode NO_LEADER = critical("no_leader", "No leader");

    /// This member uses another DCS or another `namespace` than the rest of the cluster. That
    /// usually happens when you move a cluster to a new DCS, and this member was the first to be
    /// moved. To prevent a second primary, the agent does not promote the member, and leaves a
    /// former primary stopped. If the new DCS is empty, a standby keeps streaming as before.
    ///
    /// If the change was a mistake, correct the member's file and restart its agent. If you are
    /// moving the cluster, stop the other agents, and start them with the new DCS, the former
    /// primary first. **Never leave a standby in the old DCS while the primary runs with the new
    /// one,** because that standby would be promoted.
    ///
    /// **If you change both the DCS and the members' addresses, stop all agents first.** A member
    /// with a new `restapi.connect_address` does not look for the others, and so does not raise
    /// this alarm. In asynchronous mode it is promoted after one `ttl`, even if the primary still
    /// runs. The same happens to the standby of a two-member cluster in strict synchronous mode.
    ///
    /// The member may go on waiting after the other leader has stopped, and `tamadactl why` then
    /// gives the reason. To promote it yourself, run `tamadactl failover demo --candidate NAME`
    /// with this member's configuration file. Do that only if no other member can be a primary, or
    /// if this server is [a copy](../backups.md#start-a-copy-as-a-cluster-of-its-own) whose
    /// configuration still has the original's address.
    public static final AlarmCode LEADER_IN_OTHER_DCS =
            critical("leader_in_other_dcs", "The leader uses another DCS");

    /// The DCS holds the state of a cluster with this name, but there is no leader to clone and no
    /// running member has data. If a stopped member has the data, start it. If the cluster was
    /// deleted, run `tamadactl remove demo`; the members then bootstrap a new, empty cluster. See
    /// also [Kubernetes](../kubernetes.md#remove-leftover-state).
    public static final AlarmCode NO_MEMBER_HAS_DATA =
            critical("no_member_has_data", "No member has data");

    /// The member cannot reach the DCS. Check that a majority of the DCS servers is running, and
    /// then check the network, the certificates and the credentials. `tamada doctor` tests them
    /// from this host, and `tamadactl why` shows what the agents know.
    public static final AlarmCode DCS_UNREACHABLE =
            critical("dcs_unreachable", "DCS is unreachable");

    /// The agent has been waiting for the same thing for about one `ttl`. Run `tamadactl why` to
    /// see for what, and look up the rule ID in the [decision table](decision-table.md). If the
    /// agent is waiting to compare timelines, check that the replication role can connect to the
    /// leader.
    public static final AlarmCode LONG_WAIT = critical("long_wait", "Member is stuck waiting");

    /// The standby should be streaming, but [its WAL position does not
    /// advance](failures.md#standbys-that-receive-no-wal). Read its server log, and check the
    /// network. On the server from which it should stream, check `pg_hba.conf`, the replication
    /// role and the slot.
    ///
    /// The leader of a standby cluster may get its WAL only from an archive. It raises this alarm
    /// after 15 s without WAL, if it finds one of these causes:
    ///
    /// | The alarm says | Remedy |
    /// |---|---|
    /// | It has replayed WAL that a later timeline does not continue | A failover in the source cluster has abandoned that WAL. Set `standby_cluster.host`, so that the members are rewound, or create the standby cluster again from a backup. |
    /// | The archive lacks a segment | Archive it from the source cluster, or set `standby_cluster.host`. |
    /// | `restore_command` returns neither the next segment nor the one before it | Repair the command or the archive. |
    public static final AlarmCode STANDBY_WITHOUT_WAL =
            critical("standby_without_wal", "Standby receives no WAL")
                    .after(Duration.ofSeconds(15));

    /// Another replication client has connected under this member's name. The primary cannot tell
    /// the two apart, so the member cannot be a synchronous standby. Find the other client in
    /// `pg_stat_replication`, and change its `application_name`.
    ///
    /// If there is no other client, the member's agent may be unable to query its own server, and
    /// so cannot confirm that the connection is its own. That member then has another alarm, which
    /// you should handle first.
    public static final AlarmCode APPLICATION_NAME_IN_USE =
            warning("application_name_in_use", "Another client uses a member's application_name");

    /// A permanent [logical slot](../replication.md#lost-logical-slots) was invalidated or did not
    /// survive a failover. Resynchronize its consumer, then drop and create the slot on the
    /// primary. Set `recreate_if_lost: true` only if the consumer accepts a gap.
    public static final AlarmCode LOGICAL_SLOT_LOST =
            warning("logical_slot_lost", "Logical slot has lost its position");

    /// The leader has a replication slot that no other member has. After a failover or a
    /// switchover, its consumer would get an error, or would create the slot again and skip
    /// changes. Do one of the following:
    ///
    /// * If the slot must survive, declare it as a [permanent
    ///   slot](../replication.md#permanent-slots). It keeps its position.
    /// * If its consumer can start over, list it in `ignore_slots`.
    /// * If it has no consumer any more, drop it with `pg_drop_replication_slot()`.
    ///
    /// There is no alarm for temporary slots, for the slots with which a subscriber copies a table,
    /// or for those of Citus. Nor is there one for failover slots if `sync_replication_slots` is
    /// on.
    public static final AlarmCode SLOT_NOT_PERMANENT =
            warning("slot_not_permanent", "Slot would not survive a failover");

    /// This standby was the primary, and still has a logical slot with the option `failover` from
    /// that time. The agent has not dropped it, because it is listed in `ignore_slots`. The slot
    /// retains WAL, and its name keeps PostgreSQL from synchronizing slots to this standby. After a
    /// failover to this member, the consumers would find outdated slots or none.
    ///
    /// Run `SELECT pg_drop_replication_slot('name')` on this standby. You can also take failover
    /// slots out of `ignore_slots`, because the agent drops them only when they are stale in this
    /// way.
    public static final AlarmCode STALE_FAILOVER_SLOT =
            warning("stale_failover_slot", "Stale failover slot");

    /// `demote-cluster` could not archive the last WAL. Fix `archive_command` and archive the
    /// remaining segments manually before you promote a cluster that reads from the archive.
    public static final AlarmCode NOT_ARCHIVED =
            warning("shutdown_checkpoint_not_archived", "Shutdown checkpoint was not archived");

    /// You have turned this cluster into a standby cluster with `demote-cluster`, but no server of
    /// the other site (`standby_cluster.host`) is known to have its last WAL. The alarm clears when
    /// one has received it. Until then no member is rewound, so the last commits are safe here. The
    /// setting `standby_cluster.handover_from` records this state, and names the former primary.
    ///
    /// * If the other site is still a standby cluster, do not promote it. Run `tamadactl
    ///   promote-cluster` for this cluster, which loses nothing. Let the other site catch up, and
    ///   then demote this cluster again.
    /// * If the other site has already been promoted, this cluster has the only copy of some
    ///   commits. Save what you need. Then run `tamadactl edit-config -s
    ///   standby_cluster.handover_from=`, which lets the agents rewind the members.
    public static final AlarmCode SITE_HANDOVER_INCOMPLETE =
            critical("site_handover_incomplete", "The other site lacks the last WAL");

    /// A [callback](../clients.md#callbacks) has exited with a code other than 0, could not be
    /// started, or has run for longer than `pg_ctl_timeout`. Its task may not have finished. For
    /// example, the virtual IP address may be on no host. The alarm gives the callback's name and
    /// exit code, and its output is in that member's log.
    ///
    /// 1. Remove the cause. A script must exit with 0 even if it has nothing to do. A script that
    ///    uses `sudo` needs the [systemd drop-in](../security.md#sudo-and-pam), which takes effect
    ///    when the agent restarts.
    /// 2. Run `tamadactl reload demo NAME`. The agent runs the failed callback again with the same
    ///    arguments, and first kills it if it hangs. PostgreSQL keeps running.
    ///
    /// If you must restart the primary's agent, [pause the cluster](../operations.md#pause) first
    /// to avoid a failover. The restarted agent runs `on_start`, but does not repeat the callback
    /// that had failed. If you have no `on_start` callback, run the script by hand.
    ///
    /// The agent does not repeat a callback whose arguments are out of date. That is the case if
    /// the server has since stopped, started or changed its role, and you have no callback for that
    /// event. The alarm says so, and a reload then only clears it. Check the result by hand, for
    /// example that the address is on the primary's host only.
    ///
    /// The alarm makes the cluster `degraded`. It does not prevent a failover, a switchover, a
    /// rolling restart or an upgrade, and the member can still be promoted.
    public static final AlarmCode CALLBACK_FAILED = warning("callback_failed", "Callback failed");

    /// Fewer standbys than `synchronous_node_count` are synchronous and receive WAL. If none is
    /// left, commits block in strict mode. Repair a standby, and check that it does not have the
    /// tag `nosync`. [Commits hang](../troubleshooting.md#commits-hang) says what to do if you
    /// cannot wait.
    ///
    /// A standby that is behind and has confirmed nothing for 5 s is not counted. If it is the only
    /// one, commits are blocked even without strict mode. The primary also raises `commits_blocked`
    /// itself, when too few of the standbys in `synchronous_standby_names` have been connected for
    /// 15 s.
    public static final AlarmCode COMMITS_BLOCKED =
            critical("commits_blocked", "Too few synchronous standbys");

    /// The agent cannot create, copy, advance or drop a replication slot. A standby cannot stream
    /// while its slot is missing, and `reinit` does not help with that. The remedy depends on what
    /// the alarm says:
    ///
    /// * If it names `max_replication_slots`, drop the slots that you no longer need, or increase
    ///   the parameter and restart the members.
    /// * If it names `sync_replication_slots`, the standby's server log says why PostgreSQL does
    ///   not synchronize the slot.
    /// * If a logical slot differs from its definition, correct the definition, or [replace the
    ///   slot](slots.md#changes-to-a-permanent-slot).
    /// * For any other problem with a logical slot, check `wal_level`, the database and the
    ///   [plugin](#output-plugin-is-not-allowed).
    public static final AlarmCode REPLICATION_SLOTS_DIFFER =
            warning("replication_slots_differ", "Replication slots are not as required");

    /// A replication slot keeps PostgreSQL from removing WAL, which can fill the disk. Let the
    /// slot's consumer catch up. If the consumer is gone for good, remove the slot: delete a
    /// permanent slot from `slots`, and drop any other with `pg_drop_replication_slot()`. A slot
    /// with a name like `pg_16400_sync_…` was left behind by a subscriber that was copying a table.
    ///
    /// The alarm is raised in two cases:
    ///
    /// * The slot is behind by more than `max_wal_size` and by at least 1 GB, and its position is
    ///   older than the last checkpoint.
    /// * The slot has had no consumer for 15 s and is 128 MB behind. In addition, it is not in the
    ///   configuration, or it would fill the disk within ten minutes.
    ///
    /// If the slot belongs to a member, the agent [drops it](#slot-of-an-absent-member-was-dropped)
    /// before the disk is full, unless the cluster is paused.
    public static final AlarmCode SLOT_RETAINS_WAL =
            warning("slot_retains_wal", "Slot retains WAL");

    /// The leader has dropped the [slot](../replication.md#member-slots) of a member that is away,
    /// and no longer keeps WAL for it. The slot would have filled the disk or exceeded
    /// `max_slot_wal_keep_size`, or its place within `max_replication_slots` was needed.
    ///
    /// When the member returns, it reads the missing WAL from the archive. If it cannot, run
    /// `tamadactl reinit demo NAME`. If the member is gone for good, run `tamadactl remove-member
    /// demo NAME`.
    public static final AlarmCode MEMBER_SLOT_DROPPED =
            warning("member_slot_dropped", "Slot of an absent member was dropped")
                    .after(SHORT_GRACE);

    /// The standby was started while the primary was running a transaction with many
    /// subtransactions. PostgreSQL [accepts no queries on it until that transaction
    /// ends](failures.md#a-standby-that-accepts-no-connections). Replication and failover are not
    /// affected. Wait, or end the transaction on the primary. It is usually the oldest one in
    /// `pg_stat_activity`.
    public static final AlarmCode STANDBY_REFUSES_QUERIES =
            warning("standby_refuses_queries", "Standby refuses queries")
                    .after(Duration.ofMinutes(1));

    /// The standby is still streaming, but the server from which it streams refuses new replication
    /// connections. Replication would therefore break at the next restart or failover. Correct the
    /// password, the role, the certificate or `pg_hba`, and run `tamadactl reload`.
    ///
    /// You also see this code if the standby [cannot log in to another
    /// member](#a-rehearsal-has-failed) that could become the primary.
    public static final AlarmCode REPLICATION_LOGIN_REFUSED =
            warning("replication_login_refused", "Replication could not log in again")
                    .after(SHORT_GRACE);

    /// A commit has waited for a synchronous standby for more than 15 s. Check that standby's disk
    /// and network. If `synchronous_commit` is `remote_apply`, also check whether its replay is
    /// held up.
    public static final AlarmCode COMMITS_WAITING = critical("commits_waiting", "Commits wait");

    /// PostgreSQL cannot archive WAL. Its archiver has failed on a file, or has finished no file
    /// for a minute although one is waiting. The server log has the output of `archive_command`.
    /// Until you repair the cause, `pg_wal` grows, and a restore cannot get past that file.
    ///
    /// If you have just rolled back a major upgrade, look for "post_upgrade failed" in the leader's
    /// log. The archive then still expects the new version, so run the `post_upgrade` command
    /// again.
    ///
    /// If the archive refuses a `.partial` file, another server was promoted within the same
    /// segment. A recovery does not read that file, so you can skip it. To do so, rename its
    /// `.ready` file in `pg_wal/archive_status` to `.done`.
    public static final AlarmCode ARCHIVING_FAILED = warning("archiving_failed", "Archiving fails");

    /// | Cause | Remedy |
    /// |---|---|
    /// | `archive_mode` was turned on, and needs a restart. | Run `tamadactl restart demo --rolling`. |
    /// | The cluster was [restored](../recovery.md#restore-the-whole-cluster) without its dynamic configuration. | Install the configuration from the backup with `tamadactl edit-config demo --replace DATA_DIR/patroni.dynamic.json.restored`. Then run a rolling restart. |
    /// | The cluster is a copy for testing, and should not archive. | Run `tamadactl edit-config demo -p archive_mode=off`. |
    ///
    /// The WAL that PostgreSQL wrote while archiving was off is never archived, so take a full
    /// backup after the restart.
    public static final AlarmCode ARCHIVING_OFF =
            warning("archiving_off", "The primary does not archive").after(Duration.ofMinutes(1));

    /// This member was the primary, and still has WAL files from that time that are not in the
    /// archive. Until it [has archived
    /// them](archive.md#what-a-change-of-roles-does-to-the-archive), the archive has a hole, and
    /// the member's `pg_wal` may grow.
    ///
    /// Repair the archive, and **do not remove the member.** It tries again by itself as soon as it
    /// follows the new leader. You need to step in only in these cases:
    ///
    /// * If the archive refuses a file because it already has one of that name, check the archive's
    ///   copy. If that copy is incomplete, delete it. If it is complete, delete the `.ready` file
    ///   that the alarm names.
    /// * If you have archived a file yourself, delete its `.ready` file.
    /// * If you decide to do without this WAL, delete all these `.ready` files, and take a base
    ///   backup.
    public static final AlarmCode WAL_NOT_ARCHIVED =
            warning("wal_not_archived", "A former primary has WAL that is not archived")
                    .after(SHORT_GRACE);

    /// The archive lacks the WAL file that the alarm names. If you restore an earlier backup, the
    /// recovery ends at that file without an error.
    ///
    /// * **If the primary has the alarm,** the missing WAL is on a former primary. Start that
    ///   member, and the alarm ends when it has archived the WAL. If the member is lost, take a
    ///   base backup, and then set `archived_timeline` with the command that the alarm gives. That
    ///   setting tells the agent that your backups no longer need the missing WAL. Remove it after
    ///   a major upgrade, which begins again with timeline 1.
    /// * **If a standby has the alarm,** its WAL was removed before it was archived, either by hand
    ///   or because `ALTER SYSTEM` overrides `wal_keep_size`. Take a base backup, and then delete
    ///   `pg_wal/tamada.unarchived` on this member.
    public static final AlarmCode ARCHIVE_INCOMPLETE =
            warning("archive_incomplete", "Archive has a hole");

    /// The agent normally runs a standby's `restore_command` [through a script that protects the
    /// standby](archive.md#how-a-standby-uses-the-archive). This standby runs the command directly.
    /// Its promotion would therefore have to wait for the archive, and an unfinished segment from
    /// the archive could overwrite commits that it has received.
    ///
    /// | Cause | Remedy |
    /// |---|---|
    /// | Patroni or an earlier release started it, and before PostgreSQL 14 a reload does not change `restore_command`. | Restart it with `tamadactl restart`. |
    /// | The command is set in an included file, such as `postgresql.base.conf`. | Set it in `postgresql.recovery_conf`. |
    /// | Together with the agent's script, the command would be longer than 1023 bytes. PostgreSQL before 17 would cut it off. | Move the command into a script of your own. |
    public static final AlarmCode ARCHIVE_UNGUARDED =
            warning("archive_unguarded", "Standby reads the archive directly");

    /// A promotion was interrupted, and the cluster has [skipped its timeline
    /// number](../internals/timelines.md#reserved-numbers). This matters if you keep a WAL archive
    /// by streaming, with `pg_receivewal` or Barman. Such an archive lacks the history file of the
    /// skipped number, so a recovery to the `latest` timeline ends early without an error. The
    /// alarm is raised if one of these programs streams from the primary, or if a physical slot
    /// belongs to no member.
    ///
    /// 1. Copy the history file that the alarm names from the primary's `pg_wal` to the archive, or
    ///    take a base backup. For Barman, copy it into the `streaming` directory. Skip this step if
    ///    the program keeps no archive.
    /// 2. End the alarm by setting `archived_timeline` with the command that the alarm gives.
    ///
    /// Until then, a recovery works if you name the timeline by its number.
    public static final AlarmCode TIMELINE_GAP =
            warning("timeline_gap", "Timeline number was skipped");

    /// A server outside the cluster's control has written a [later
    /// timeline](../internals/timelines.md#foreign-timelines-in-the-archive) into the archive. That
    /// is usually a trial restore, or a standby that was promoted by hand. A recovery to the
    /// `latest` timeline would follow that server's history instead of the cluster's, or fail.
    ///
    /// Stop that server, and run `tamadactl switchover`. The switchover starts a new timeline, so
    /// the cluster's is the latest again. Until then, name the timeline in any restore, for example
    /// with pgBackRest's `--target-timeline`.
    public static final AlarmCode FOREIGN_TIMELINE =
            warning("foreign_timeline", "Archive has a foreign timeline");

    /// A certificate has expired, or will expire soon. The warning begins 14 days before that, or
    /// when a tenth of the validity period is left, whichever is later. [Renew the
    /// certificate](../security.md#renew-certificates), and then run `tamadactl reload`.
    ///
    /// An expired certificate does not break open connections, so the cluster can seem to work. But
    /// new connections that verify it fail, and a failover needs new connections.
    ///
    /// Each member checks these certificates, together with their intermediate certificates:
    ///
    /// * The one that PostgreSQL presents, and those in `ssl_ca_file`.
    /// * The `sslcert` and `sslrootcert` of its logins.
    /// * The files that are named in `restapi`, `ctl` and the DCS section.
    ///
    /// For the files in `restapi` and `ctl`, you get only a note if nobody verifies them. That is
    /// the case if `ctl.insecure` is set, or if the REST API's certificate is self-signed and no CA
    /// file is named. The cluster then stays `healthy`. Renew the certificate anyway, because a
    /// load balancer may verify it. With `ctl.certfile`, `ctl.verify_peers` or
    /// `restapi.verify_client`, the members verify each other, and you get the alarm.
    ///
    /// If a file has several CA certificates, the member checks those that have signed one of the
    /// above, or else the one that expires last. You must monitor the certificates of external DCS
    /// servers, of standalone Raft voters and in a kubeconfig yourself.
    public static final AlarmCode CERTIFICATE_EXPIRED =
            critical("certificate_expired", "Certificate expires");

    /// `primary_read_only` means that `default_transaction_read_only` was turned on by `ALTER
    /// SYSTEM`, by `ALTER ROLE ALL` or in an included file. Open a session, run `SET
    /// default_transaction_read_only = off`, and reset the parameter where it was set. Then run
    /// `tamadactl reload demo`. There is no alarm if you turn it on in `postgresql.parameters`, or
    /// only for one database or its owner, but `tamadactl doctor` warns of that.
    ///
    /// `wraparound_near` means that PostgreSQL will soon refuse writes to prevent a transaction ID
    /// wraparound, or already does. A failover does not help. End old transactions and prepared
    /// transactions, and drop unused slots. Then run `VACUUM` in the databases with the highest
    /// `age(datfrozenxid)` or `mxid_age(datminmxid)` in `pg_database`.
    public static final AlarmCode PRIMARY_READ_ONLY =
            critical("primary_read_only", "Primary refuses writes");

    /// This host lacks a locale that the database uses, or sorts text differently. A standby with
    /// this problem streams like any other, and **it can still be promoted and still receives
    /// reads**. `tamadactl list` names it. Give it the tags `nofailover`, `nosync` and
    /// `noloadbalance` until you have repaired it.
    ///
    /// `locale_missing` means that a database, or a collation that is in use, needs a locale that
    /// is not installed on this host. `\l` and `\dOS` in `psql` show the locales. Install the
    /// missing one, for example with `locale-gen`, and run `tamadactl reload demo NAME`. If the
    /// alarm stays, run `tamadactl restart demo NAME`.
    ///
    /// `collation_version_differs` means that the host has another version of the C or ICU library
    /// than the one with which the indexes were built. This is typical during an upgrade of the
    /// operating system. Queries on this member can miss rows, and as the primary it would corrupt
    /// the indexes. Either return to the old library, or finish the upgrade:
    ///
    /// 1. Upgrade all hosts.
    /// 2. On the primary, `REINDEX` the indexes on text columns.
    /// 3. Run `ALTER DATABASE … REFRESH COLLATION VERSION` or `ALTER COLLATION … REFRESH VERSION`,
    ///    also for the databases `postgres` and `template1`.
    /// 4. Run `tamadactl reload demo`.
    ///
    /// Before PostgreSQL 15, a database does not record the version, so Tamada compares the
    /// members' GNU C libraries with each other. The alarm then ends when you have upgraded the
    /// last host, **but you must still rebuild the indexes.**
    public static final AlarmCode LOCALE_MISSING =
            warning("locale_missing", "Locale is missing or sorts differently");

    public static final AlarmCode COLLATION_DIFFERS =
            warning("collation_version_differs", "Locale is missing or sorts differently");

    /// No leader can be elected, because the voters that the alarm names do not respond. Start
    /// their agents or repair the network. Only if their hosts are gone for good, [create a new
    /// Raft group](../recovery.md#the-raft-majority-is-permanently-lost).
    public static final AlarmCode DCS_NO_MAJORITY =
            critical("dcs_no_majority", "Embedded DCS has no majority").after(SHORT_GRACE);

    /// The Raft leader can reach the voter that the alarm names, but this member cannot connect to
    /// it. The DCS works, but may be unable to elect its next leader. Open the Raft port between
    /// all voters, in both directions.
    public static final AlarmCode DCS_VOTER_UNREACHABLE =
            warning("dcs_voter_unreachable", "Voters cannot connect to each other")
                    .after(SHORT_GRACE);

    /// The named member runs a release before 0.6.0, which this release [does not support in one
    /// cluster](../upgrades.md#releases-before-060). Nothing is stopped, but do not rely on a
    /// failover until you have upgraded that member. Upgrade it now, to 0.6.0 or to this release.
    /// The alarm ends when no such member is in the DCS.
    public static final AlarmCode AGENT_TOO_OLD =
            warning("agent_too_old", "Another member's agent is too old");

    /// Another program has written a dynamic configuration to the DCS (the key `config`) that is
    /// not valid UTF-8, or exceeds a [limit](configuration.md). The leader does not overwrite it.
    /// Store a valid configuration with `PUT /config`. The last valid one is in
    /// `patroni.dynamic.json` in the data directory.
    ///
    /// Until then, `tamadactl pause`, `resume` and `edit-config` are refused, so you cannot end a
    /// pause. The members keep their last configuration, and neither create nor drop slots. They
    /// take only these settings from the invalid key: `synchronous_mode`,
    /// `synchronous_mode_strict`, `synchronous_node_count`, `failsafe_mode`,
    /// `maximum_lag_on_failover`, `check_timeline`, `standby_cluster` and `pause: true`.
    public static final AlarmCode CONFIG_UNREADABLE =
            warning("config_unreadable", "The dynamic configuration cannot be read");

    /// This member has no Raft data, so it must ask the other voters (its *partners*) whether the
    /// cluster already exists. The ones that the alarm names have not answered. Start them, or
    /// correct `raft.password`, the TLS settings or the firewall.
    ///
    /// Only if a partner is gone for good, remove it from `raft.partner_addrs` and reload. **If
    /// that host had the only copy of the data, the others then create an empty database.**
    public static final AlarmCode DCS_AWAITS_PARTNERS =
            critical("dcs_awaits_partners", "Voter awaits its partners");

    /// An application that embeds the engine reports a problem of its own. The text says what to
    /// do.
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
