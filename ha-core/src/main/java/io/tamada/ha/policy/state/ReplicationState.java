package io.tamada.ha.policy.state;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Observed;

/// What the primary remembers about its WAL senders and synchronous standbys.
public record ReplicationState(
        SyncMemory sync, SenderMemory senders, Stalls stalls, Streams streams) {

    public static final ReplicationState NONE =
            new ReplicationState(SyncMemory.UNKNOWN, SenderMemory.NONE);

    public ReplicationState(SyncMemory sync, SenderMemory senders) {
        this(sync, senders, Stalls.NONE, Streams.NONE);
    }

    public ReplicationState update(Observed seen, SenderMemory nextSenders) {
        return new ReplicationState(
                sync,
                nextSenders,
                seen.postgres() instanceof LocalPostgres.Primary ? stalls : Stalls.NONE,
                streams.afterObservation(seen));
    }

    public ReplicationState withSyncMemory(SyncMemory sync) {
        return new ReplicationState(sync, senders, stalls, streams);
    }

    public ReplicationState with(Stalls next) {
        return new ReplicationState(sync, senders, next, streams);
    }
}
