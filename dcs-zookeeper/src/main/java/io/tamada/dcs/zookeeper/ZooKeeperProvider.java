package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreUrl;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.TimeSource;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;

/// The DCS provider for ZooKeeper, configured by the `zookeeper` section. It requires ZooKeeper 3.4
/// or later.
public final class ZooKeeperProvider implements DcsProvider {

    @Override
    public String section() {
        return "zookeeper";
    }

    @Override
    public List<StoreSetting> settings() {
        return SectionSettings.DESCRIBED;
    }

    @Override
    public Optional<StoreUrl> url() {
        return Optional.of(
                new StoreUrl(ZooKeeperSettings.PORT, "hosts", true, null, false, Set.of("hosts")));
    }

    @Override
    public DistributedConfigStore open(Context context) {
        return open(context, context.member() == null);
    }

    @Override
    public DistributedConfigStore reopen(Context context) {
        return open(context, true);
    }

    private DistributedConfigStore open(Context context, boolean mayBeInUse) {
        KeyPaths paths = KeyPaths.of(context.namespace(), context.scope(), context.group());
        return new KeyValueDcs(
                store(
                        section(),
                        context.settings(),
                        paths,
                        mayBeInUse,
                        SharedConnection.timeout(context.timings()),
                        context.time()),
                context.member(),
                context.timings().ttl());
    }

    /// @param timeout the timeout of the session used for reads
    static ZooKeeperStore store(
            String name,
            ConfigDocument section,
            KeyPaths paths,
            boolean mayBeInUse,
            Duration timeout,
            TimeSource time) {

        LibraryLogging.disableByDefault();
        ZooKeeperSettings settings = ZooKeeperSettings.of(name, section);
        // The chroot is a prefix of our paths, so that it is created like any other parent node.
        KeyPaths rooted = KeyPaths.of(settings.chroot(), paths.base(), null);
        var servers = new AtomicReference<>(settings.servers());
        SharedConnection shared = connection(settings, servers::get, timeout);
        return new ZooKeeperStore(
                new NodeLayout(rooted, settings.access(), mayBeInUse),
                shared,
                changed -> {
                    ZooKeeperSettings next = ZooKeeperSettings.of(name, changed);
                    if (!next.chroot().equals(settings.chroot())) {
                        throw new IllegalArgumentException(
                                name
                                        + ".hosts: a change of the chroot needs a restart of the agent");
                    }
                    servers.set(next.servers());
                },
                time,
                shared::close);
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        LibraryLogging.disableByDefault();
        ZooKeeperSettings settings = ZooKeeperSettings.of(section(), context.settings());
        return new ZooKeeperConnection(
                connection(
                        settings, settings::servers, SharedConnection.timeout(context.timings())),
                settings.access(),
                settings.chroot() + "/" + context.namespace(),
                context);
    }

    private static SharedConnection connection(
            ZooKeeperSettings settings,
            Supplier<List<InetSocketAddress>> servers,
            Duration timeout) {
        return new SharedConnection(
                new ZooKeeperConnector(servers, settings),
                new FixedEnsembleProvider(
                        ZooKeeperSettings.connectString(settings.servers()), false),
                timeout);
    }
}
