package io.tamada.ha.policy.sync;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.policy.DecisionContext;
import java.util.List;

/// What the primary's WAL senders have shown about its synchronous standbys.
public record ReplicationState(
        SyncMemory sync, SenderMemory senders, Stalls stalls, Streams streams) {

    public static final ReplicationState NONE =
            new ReplicationState(SyncMemory.UNKNOWN, SenderMemory.NONE);

    public ReplicationState(SyncMemory sync, SenderMemory senders) {
        this(sync, senders, Stalls.NONE, Streams.NONE);
    }

    public static void update(DecisionContext d, ClusterView view) {
        ReplicationState s = d.memory.replication;
        SenderMemory senders = ApplicationNameConflicts.remembered(d.seen, view, s.senders);
        d.memory.replication =
                new ReplicationState(
                        s.sync,
                        senders,
                        d.seen.postgres() instanceof LocalPostgres.Primary ? s.stalls : Stalls.NONE,
                        s.streams.seeing(d));
    }

    static void confirmed(DecisionContext d, SyncMemory sync) {
        ReplicationState s = d.memory.replication;
        d.memory.replication = new ReplicationState(sync, s.senders, s.stalls, s.streams);
    }

    static Stalls stalls(DecisionContext d, Lsn primary, List<SyncCandidates.Row> rows) {
        ReplicationState s = d.memory.replication;
        d.memory.replication =
                new ReplicationState(
                        s.sync, s.senders, s.stalls.seeing(d, primary, rows), s.streams);
        return d.memory.replication.stalls;
    }
}
