package io.tamada.ha.dcs;

import io.tamada.ha.time.Deadline;

/// The default [DcsConnection], for a backend that cannot share connections: each client opens its
/// own.
record DefaultDcsConnection(DcsProvider provider, Context context) implements DcsConnection {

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
