package io.tamada.ha.dcs;

import io.tamada.ha.time.Deadline;

/// The connection of a backend that has none of its own: each client connects by itself.
record SeparateClients(DcsProvider provider, Context context) implements DcsConnection {

    @Override
    public DistributedConfigStore open(ClusterId cluster) {
        return provider.open(
                new DcsProvider.Context(
                        context.settings(),
                        context.namespace(),
                        cluster.scope(),
                        null,
                        cluster.group(),
                        context.timings(),
                        context.time()));
    }

    @Override
    public Listing clusters(Deadline by) {
        return new Listing.Unsupported();
    }

    @Override
    public void close() {}
}
