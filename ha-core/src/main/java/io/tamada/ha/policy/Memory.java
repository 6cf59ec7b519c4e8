package io.tamada.ha.policy;

import org.jspecify.annotations.Nullable;

/// The state that the policy carries between HA cycles, one record per concern. Only the file of
/// each record assigns it, through transitions that the rules call.
///
/// @param steppingDown null unless this member is giving up the lease or has just done so
public record Memory(
        AgentState agent,
        WaitState waits,
        RequestState requests,
        ClusterState cluster,
        BootstrapState bootstrap,
        StartState start,
        RewindState rewind,
        StandbyState standby,
        ElectionState election,
        LeaseState lease,
        FailsafeListState failsafeList,
        LeaderState leader,
        ReplicationState replication,
        @Nullable SteppingDown steppingDown) {

    public static final Memory EMPTY =
            new Memory(
                    AgentState.NONE,
                    WaitState.NONE,
                    RequestState.NONE,
                    ClusterState.NONE,
                    BootstrapState.NONE,
                    StartState.NONE,
                    new RewindState.Unsuspected(),
                    StandbyState.NONE,
                    ElectionState.NONE,
                    LeaseState.NONE,
                    FailsafeListState.NONE,
                    LeaderState.NONE,
                    ReplicationState.NONE,
                    null);

    /// Returns a copy that causes the PostgreSQL configuration to be rewritten.
    public Memory withoutConfiguration() {
        Draft draft = new Draft(this);
        AgentState.configured(draft, null);
        return draft.build();
    }

    /// The mutable memory during one decision. It exists only inside [HaPolicy#decide].
    static final class Draft {
        AgentState agent;
        WaitState waits;
        RequestState requests;
        ClusterState cluster;
        BootstrapState bootstrap;
        StartState start;
        RewindState rewind;
        StandbyState standby;
        ElectionState election;
        LeaseState lease;
        FailsafeListState failsafeList;
        LeaderState leader;
        ReplicationState replication;
        @Nullable SteppingDown steppingDown;

        Draft(Memory from) {
            agent = from.agent;
            waits = from.waits;
            requests = from.requests;
            cluster = from.cluster;
            bootstrap = from.bootstrap;
            start = from.start;
            rewind = from.rewind;
            standby = from.standby;
            election = from.election;
            lease = from.lease;
            failsafeList = from.failsafeList;
            leader = from.leader;
            replication = from.replication;
            steppingDown = from.steppingDown;
        }

        Memory build() {
            return new Memory(
                    agent,
                    waits,
                    requests,
                    cluster,
                    bootstrap,
                    start,
                    rewind,
                    standby,
                    election,
                    lease,
                    failsafeList,
                    leader,
                    replication,
                    steppingDown);
        }
    }
}
