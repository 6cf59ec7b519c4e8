package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DistributedConfigStore;

/// The DCS provider for the etcd v3 gRPC API, configured by the `etcd3` section. It requires etcd
/// 3.3 or later.
public final class Etcd3Provider extends EtcdProvider {

    static final String SECTION = "etcd3";

    /// Called by `ServiceLoader`.
    public Etcd3Provider() {
        super(SECTION, false);
    }

    @Override
    public boolean isSuggested() {
        return true;
    }

    @Override
    DistributedConfigStore open(EtcdSettings settings, KeyPaths paths, Context context) {
        return new KeyValueDcs(
                new Etcd3Store(new Etcd3Client(settings, context.time()), paths),
                context.member(),
                context.timings().ttl());
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        return new Etcd3Connection(
                new Etcd3Client(EtcdSettings.of(SECTION, context.settings()), context.time()),
                context);
    }
}
