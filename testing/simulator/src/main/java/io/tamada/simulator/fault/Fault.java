package io.tamada.simulator.fault;

import java.time.Duration;

/// A temporary failure or an operator action.
///
/// Hosts are identified by name. [FaultInjector] defines a fault's effect and [FaultPlan] its
/// duration.
public sealed interface Fault {

    /// The direction in which messages are blocked.
    enum Direction {
        IN,
        OUT,
        BOTH
    }

    /// The agent is killed. A supervisor restarts it when the fault ends.
    record KillAgent(String machine) implements Fault {}

    /// The agent is shut down cleanly, and restarted when the fault ends.
    record StopAgent(String machine) implements Fault {}

    /// The postmaster is killed.
    record CrashPostgres(String machine) implements Fault {}

    /// The host loses power. Its disk is preserved.
    record PowerOff(String machine) implements Fault {}

    /// The agent is frozen while PostgreSQL and the lease guard keep running.
    record FreezeAgent(String machine) implements Fault {}

    /// The whole host is frozen.
    record FreezeMachine(String machine) implements Fault {}

    /// PostgreSQL is running but unresponsive.
    record HangPostgres(String machine) implements Fault {}

    /// PostgreSQL serves its clients, but the agent has lost its session and its login is rejected.
    record RefuseLogin(String machine) implements Fault {}

    /// The agent has lost its session, and clients occupy all connection slots.
    record ExhaustConnections(String machine) implements Fault {}

    /// The server is too busy to accept the agent's connections in time.
    record Overload(String machine) implements Fault {}

    /// The agent has lost its session, and the Unix-domain socket has been deleted.
    record DeleteSocket(String machine) implements Fault {}

    /// The running postmaster accepts no new connections, while open sessions work.
    record HangPostmaster(String machine) implements Fault {}

    /// A smart shutdown is requested and waits for a client that never disconnects.
    record SmartShutdown(String machine) implements Fault {}

    /// A fast shutdown never writes its checkpoint.
    record BlockShutdown(String machine) implements Fault {}

    /// A promotion never ends recovery.
    record HangPromotion(String machine) implements Fault {}

    /// A client writes a large transaction, if the server accepts writes.
    record BulkWrite(String machine) implements Fault {}

    /// PostgreSQL removes WAL that standbys may still need.
    record RemoveLog(String machine) implements Fault {}

    /// The host is partitioned from the DCS.
    record CutFromStore(String machine, Direction direction) implements Fault {}

    /// Two hosts are partitioned from each other.
    record CutFromPeer(String machine, String peer, Direction direction) implements Fault {}

    /// The host reaches the DCS and the clients but no other member, so a standby falls behind.
    record CutFromPeers(String machine) implements Fault {}

    /// The host is partitioned from the DCS and all peers. Clients may still reach it.
    record Isolate(String machine, boolean fromClients) implements Fault {}

    /// The DCS is unreachable for all members.
    record SilentStore() implements Fault {}

    /// The leader key is deleted, optionally with all sessions. This breaks the lease contract, so
    /// the invariants hold only while members can reach each other.
    record LoseLeaderKey(boolean withSessions) implements Fault {}

    /// A backup of the DCS is taken.
    record BackUpStore() implements Fault {}

    /// The DCS is restored from the backup. The invariants hold only while members can reach each
    /// other.
    record RestoreStore() implements Fault {}

    /// A clone of the host runs with the same disk, member name and advertised addresses.
    record DuplicateMember(String machine) implements Fault {}

    /// The standby is healthy and reachable, but every upstream rejects its replication connection.
    record StopStreaming(String machine) implements Fault {}

    /// `ALTER SYSTEM` empties `synchronous_standby_names`. The invariants hold again after the
    /// agent's next HA cycle.
    record OverrideSyncNames(String machine) implements Fault {}

    /// Messages to and from an address get a random delay of up to `upTo`.
    record SlowNetwork(String address, Duration upTo) implements Fault {}

    /// Responses from the DCS to a host are delayed; requests are not.
    record LateAnswers(String machine, Duration by) implements Fault {}

    /// A fraction of all messages is lost, and another is duplicated.
    record LossyNetwork(double lost, double doubled) implements Fault {}

    /// Starts, stops, checkpoints and promotions get a random delay of up to `upTo`.
    record SlowPostgres(String machine, Duration upTo) implements Fault {}

    /// The monotonic clock drifts within the supported range.
    record ClockRate(String machine, double rate) implements Fault {}

    /// The wall clock jumps, and jumps back when the fault ends.
    record WallJump(String machine, Duration by) implements Fault {}

    /// An operator requests a switchover. An empty candidate leaves the choice to the cluster.
    record Switchover(String candidate) implements Fault {}

    /// An operator schedules a switchover, by the leader's wall clock.
    record ScheduleSwitchover(String candidate, Duration in) implements Fault {}

    /// An operator requests a failover to this member and accepts any data loss.
    record Failover(String candidate) implements Fault {}

    /// An operator pauses the cluster, and resumes it at the end.
    record Pause() implements Fault {}

    /// An operator runs `pg_ctl promote` on a standby.
    record PromoteByHand(String machine) implements Fault {}

    /// An operator restarts PostgreSQL.
    record Restart(String machine) implements Fault {}

    /// An operator schedules a restart, by that host's wall clock.
    record ScheduleRestart(String machine, Duration in) implements Fault {}

    /// An operator reinitializes a member.
    record Reinitialize(String machine) implements Fault {}

    /// An operator changes a setting temporarily.
    record Configure(String setting, Object value) implements Fault {}

    /// A member is removed temporarily: its agent shuts down cleanly, and its host is powered off a
    /// minute later.
    record RemoveMember(String machine) implements Fault {}

    /// A new host with an empty disk joins the cluster permanently.
    record AddMember(String machine) implements Fault {}

    /// A standby stays connected, but writes no WAL.
    record StallWal(String machine) implements Fault {}

    /// A long query holds up the replay of a standby, which still receives and confirms WAL.
    record RunReport(String machine) implements Fault {}

    /// The host's next write of this key times out, and is applied when the fault ends.
    ///
    /// @param stallsLink whether the host cannot reach the DCS in between
    record LateWrite(String machine, String key, boolean stallsLink) implements Fault {}

    /// The agent is restarted with an empty DCS that no other member uses, and at the end with the
    /// cluster's again.
    record OtherStore(String machine) implements Fault {}

    /// A snapshot of the host's disk is taken.
    record SnapshotDisk(String machine) implements Fault {}

    /// The host loses power, and comes back with the snapshot of its disk.
    record RollBackDisk(String machine) implements Fault {}

    /// A base backup of the host's data is taken. Its next clone restores that instead.
    record BackUpData(String machine) implements Fault {}

    /// A standby is stopped with its agent, and its data is replaced with the backup. Both start
    /// again when the fault ends.
    ///
    /// @param labeled whether the copy has a `backup_label`, which a disk snapshot has not
    record RestoreData(String machine, boolean labeled) implements Fault {}
}
