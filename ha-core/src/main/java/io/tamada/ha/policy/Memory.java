package io.tamada.ha.policy;

import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.policy.state.AgentState;
import io.tamada.ha.policy.state.BootstrapState;
import io.tamada.ha.policy.state.ClusterState;
import io.tamada.ha.policy.state.ElectionState;
import io.tamada.ha.policy.state.FailsafeListState;
import io.tamada.ha.policy.state.LeaderState;
import io.tamada.ha.policy.state.LeaseState;
import io.tamada.ha.policy.state.ReplicationState;
import io.tamada.ha.policy.state.RequestState;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.StandbyState;
import io.tamada.ha.policy.state.StartState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.policy.state.UpgradeState;
import io.tamada.ha.policy.state.WaitState;
import org.jspecify.annotations.Nullable;

/// The state that the policy carries between HA cycles, with one immutable record for each subject.
/// The update methods of a record return its next value, which the rules assign to the [Draft].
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
        @Nullable SteppingDown steppingDown,
        UpgradeState upgrade) {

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
                    null,
                    UpgradeState.NONE);

    /// Returns the memory of an agent that has just started and has read these cluster records from
    /// disk.
    public static Memory starting(StoredRecords stored) {
        Draft draft = new Draft(EMPTY);
        draft.cluster = ClusterState.starting(stored);
        return draft.build();
    }

    /// Returns a copy that causes the PostgreSQL configuration to be rewritten.
    public Memory withoutConfiguration() {
        Draft draft = new Draft(this);
        draft.agent = agent.withConfigured(null);
        return draft.build();
    }

    /// The mutable memory during one decision. It exists only inside [HaPolicy#decide].
    public static final class Draft {
        public AgentState agent;
        public WaitState waits;
        public RequestState requests;
        public ClusterState cluster;
        public BootstrapState bootstrap;
        public StartState start;
        public RewindState rewind;
        public StandbyState standby;
        public ElectionState election;
        public LeaseState lease;
        public FailsafeListState failsafeList;
        public LeaderState leader;
        public ReplicationState replication;
        public @Nullable SteppingDown steppingDown;
        public UpgradeState upgrade;

        public Draft(Memory from) {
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
            upgrade = from.upgrade;
        }

        /// Forgets what is known about the local data and the cluster's WAL, because a major
        /// upgrade replaces both. What is known about leases and failsafe consent is kept.
        public void forgetData() {
            agent = agent.withConfigured(null);
            waits = WaitState.NONE;
            requests = RequestState.NONE;
            cluster = cluster.forgetData();
            start = StartState.NONE;
            rewind = EMPTY.rewind;
            standby = StandbyState.NONE;
            election = ElectionState.NONE;
            leader = LeaderState.NONE;
            replication = ReplicationState.NONE;
            steppingDown = null;
        }

        public Memory build() {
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
                    steppingDown,
                    upgrade);
        }
    }
}
