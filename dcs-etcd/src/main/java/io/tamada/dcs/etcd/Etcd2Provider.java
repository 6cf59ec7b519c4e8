package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;

/// The DCS provider for the etcd v2 API, configured by the `etcd` section. It requires etcd 3.5 or
/// earlier, started with `--enable-v2`.
public final class Etcd2Provider extends EtcdProvider {

    static final String SECTION = "etcd";

    /// Called by `ServiceLoader`.
    public Etcd2Provider() {
        super(SECTION, true);
    }

    @Override
    DistributedConfigStore open(EtcdSettings settings, KeyPaths paths, Context context) {
        return new Etcd2Store(
                new Etcd2Http(settings, context.time()),
                paths,
                context.member(),
                context.timings().ttl());
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        return new Etcd2Connection(
                new Etcd2Http(EtcdSettings.of(SECTION, context.settings()), context.time()),
                context);
    }
}
