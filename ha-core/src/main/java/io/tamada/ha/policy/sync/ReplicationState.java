package io.tamada.ha.policy.sync;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.DecisionContext;

/// What the primary's WAL senders have shown about its synchronous standbys.
public record ReplicationState(SyncMemory sync, SenderMemory senders) {

    public static final ReplicationState NONE =
            new ReplicationState(SyncMemory.UNKNOWN, SenderMemory.NONE);

    public static void update(DecisionContext d, ClusterView view) {
        ReplicationState s = d.memory.replication;
        SenderMemory senders = ApplicationNameConflicts.remembered(d.seen, view, s.senders);
        d.memory.replication = new ReplicationState(s.sync, senders);
    }

    static void confirmed(DecisionContext d, SyncMemory sync) {
        d.memory.replication = new ReplicationState(sync, d.memory.replication.senders);
    }
}
