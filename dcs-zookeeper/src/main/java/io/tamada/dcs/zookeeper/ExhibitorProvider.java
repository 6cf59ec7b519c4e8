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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The DCS provider for ZooKeeper with Exhibitor, configured by the `exhibitor` section. It gets
/// the server list from Exhibitor and follows changes to it.
public final class ExhibitorProvider implements DcsProvider {

    private static final int PORT = 8181;

    @Override
    public String section() {
        return ExhibitorSettings.SECTION;
    }

    @Override
    public List<StoreSetting> settings() {
        return ExhibitorSettings.DESCRIBED;
    }

    @Override
    public Optional<StoreUrl> url() {
        return Optional.of(
                new StoreUrl(PORT, "hosts", true, "port", false, Set.of("hosts", "port")));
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
            ConfigDocument section,
            KeyPaths paths,
            boolean mayBeInUse,
            Duration timeout,
            TimeSource time) {
        LibraryLogging.disableByDefault();
        ZooKeeperSettings settings =
                ZooKeeperSettings.withoutServers(ExhibitorSettings.SECTION, section);
        SharedConnection shared = connection(settings, section, timeout);
        return new ZooKeeperStore(
                new NodeLayout(paths, settings.access(), mayBeInUse),
                shared,
                _ -> {},
                time,
                shared::close);
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        LibraryLogging.disableByDefault();
        ZooKeeperSettings settings =
                ZooKeeperSettings.withoutServers(section(), context.settings());
        return new ZooKeeperConnection(
                connection(
                        settings, context.settings(), SharedConnection.timeout(context.timings())),
                settings.access(),
                context.namespace(),
                context);
    }

    /// Opens a connection that is replaced whenever the server list changes, so that it leaves
    /// servers that were removed.
    private static SharedConnection connection(
            ZooKeeperSettings settings, ConfigDocument section, Duration timeout) {
        Exhibitor exhibitor = new Exhibitor(ExhibitorSettings.of(section));
        SharedConnection shared =
                new SharedConnection(
                        new ZooKeeperConnector(exhibitor::servers, settings), exhibitor, timeout);
        exhibitor.onChange(shared::reconnect);
        return shared;
    }
}
