package io.tamada.dcs.raft;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.time.Deadline;

/// Serves all clusters of a namespace over one connection to the Raft leader.
///
/// @param release closes the client
record RaftConnection(RaftRequestSender client, Runnable release, Context context)
        implements DcsConnection {

    @Override
    public DistributedConfigStore open(ClusterId cluster) {
        return new KeyValueDcs(
                new RaftStore(
                        client,
                        KeyPaths.of(context.namespace(), cluster),
                        context.time(),
                        () -> {},
                        null),
                null,
                context.timings().ttl());
    }

    @Override
    public Listing clusters(Deadline by) throws InterruptedException {
        RaftReply reply =
                client.send(new RaftRequest.Range(KeyPaths.prefixOf(context.namespace())), by);
        if (reply instanceof RaftReply.Entries(var entries)) {
            return new Listing.Seen(
                    entries.stream()
                            .flatMap(entry ->
                                    KeyPaths.clusterOf(context.namespace(), entry.key()).stream())
                            .toList());
        }
        String denial = client.denial();
        return denial != null
                ? new Listing.Denied(denial)
                : new Listing.Unknown(RaftStore.problem(reply));
    }

    @Override
    public void close() {
        release.run();
    }
}
