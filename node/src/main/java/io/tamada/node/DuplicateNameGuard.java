package io.tamada.node;

import io.tamada.dcs.UrlHost;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.HostPort;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// A store that first makes sure that no other agent runs under this member's name.
///
/// The check is made with the first view that the store gives, before anybody sees it: so
/// PostgreSQL can be looked at and served while the store is silent, and yet nothing is written
/// under a name that is taken. Once it has failed, nothing gets through.
final class DuplicateNameGuard implements DistributedConfigStore {

    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final String TAKEN = "there is already a node of this name";

    private final DistributedConfigStore store;
    private final PeerClient peers;
    private final MemberName name;
    private final RestSettings own;
    private final Runnable onTwin;
    private volatile Standing standing = Standing.UNKNOWN;
    private volatile boolean hasRead;

    private enum Standing {
        UNKNOWN,
        ALONE,
        TWIN
    }

    /// @param own where this agent itself answers, so that it doesn't take itself for another
    /// @param onTwin is called once when the name is taken; must return at once
    DuplicateNameGuard(
            DistributedConfigStore store,
            PeerClient peers,
            MemberName name,
            RestSettings own,
            Runnable onTwin) {
        this.store = store;
        this.peers = peers;
        this.name = name;
        this.own = own;
        this.onTwin = onTwin;
    }

    @Override
    public void reload(ConfigDocument section) {
        store.reload(section);
    }

    @Override
    public ReadResult read(Deadline by) throws InterruptedException {
        ReadResult result = store.read(by);
        boolean firstRead = !hasRead;
        hasRead = true;
        return switch (standing) {
            case ALONE -> result;
            case TWIN -> new ReadResult.Unknown(TAKEN);
            case UNKNOWN ->
                    result instanceof ReadResult.Seen(ClusterView view)
                            ? checked(view, result, firstRead, by)
                            : result;
        };
    }

    @Override
    public ReadResult readRecent(Deadline by) throws InterruptedException {
        return standing == Standing.ALONE ? store.readRecent(by) : read(by);
    }

    private synchronized ReadResult checked(
            ClusterView view, ReadResult result, boolean firstRead, Deadline by)
            throws InterruptedException {
        if (standing == Standing.UNKNOWN) {
            MemberStatus entry = view.member(name);
            String apiUrl = entry == null ? null : entry.apiUrl();
            boolean taken =
                    apiUrl != null
                            && !apiUrl.equals(own.apiUrl())
                            && peers.isAlive(
                                    new Peer(name, apiUrl), Deadline.after(by.source(), PATIENCE))
                            && !leadsHere(apiUrl);
            // The engine recognises a twin that publishes its location.
            taken =
                    taken
                            || (apiUrl != null
                                    && firstRead
                                    && Objects.requireNonNull(entry).location().isEmpty()
                                    && answersAsRunning(new Peer(name, apiUrl), by));
            standing = taken ? Standing.TWIN : Standing.ALONE;
            if (taken) {
                onTwin.run();
            }
        }
        return standing == Standing.ALONE ? result : new ReadResult.Unknown(TAKEN);
    }

    /// Finds a twin with the same address. Before its first read this agent has not looked at
    /// PostgreSQL, so an answer with a WAL position is not its own.
    private boolean answersAsRunning(Peer peer, Deadline by) throws InterruptedException {
        return peers.ask(List.of(peer), Deadline.after(by.source(), PATIENCE)).get(name)
                instanceof PeerAnswer.Answered;
    }

    /// Whether an address that this member was known by before its last start is still its own: the
    /// answer then was ours.
    private boolean leadsHere(String apiUrl) {
        HostPort listen = own.listen();
        try {
            UrlHost url = UrlHost.of(URI.create(apiUrl));
            if (url == null || url.port() != listen.port()) {
                return false;
            }
            InetAddress heard =
                    InetAddress.getByName(listen.host().isEmpty() ? "0.0.0.0" : listen.host());
            for (InetAddress asked : InetAddress.getAllByName(url.host())) {
                boolean here =
                        heard.isAnyLocalAddress()
                                ? NetworkInterface.getByInetAddress(asked) != null
                                : heard.equals(asked);
                if (here || asked.isAnyLocalAddress()) {
                    return true;
                }
            }
            return false;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    private boolean isClosed() {
        return standing != Standing.ALONE;
    }

    @Override
    public DcsCapabilities capabilities() {
        return store.capabilities();
    }

    @Override
    public WriteResult write(DcsEntry entry, Precondition when, Deadline by)
            throws InterruptedException {
        return isClosed() ? new WriteResult.Unknown(TAKEN) : store.write(entry, when, by);
    }

    @Override
    public WriteResult delete(DcsKey key, Precondition when, Deadline by)
            throws InterruptedException {
        return isClosed() ? new WriteResult.Unknown(TAKEN) : store.delete(key, when, by);
    }

    @Override
    public LeaseResult acquireLeader(LeaseRequest request, Deadline by)
            throws InterruptedException {
        return isClosed() ? new LeaseResult.Unknown(TAKEN) : store.acquireLeader(request, by);
    }

    @Override
    public LeaseResult renewLeader(LeaseRenewal renewal, Deadline by) throws InterruptedException {
        return isClosed() ? new LeaseResult.Unknown(TAKEN) : store.renewLeader(renewal, by);
    }

    @Override
    public WriteResult releaseLeader(LeaseGrant held, Deadline by) throws InterruptedException {
        return isClosed() ? new WriteResult.Unknown(TAKEN) : store.releaseLeader(held, by);
    }

    @Override
    public WriteResult keepSession(Duration ttl, Deadline by) throws InterruptedException {
        return isClosed() ? new WriteResult.Unknown(TAKEN) : store.keepSession(ttl, by);
    }

    @Override
    public WriteResult deleteCluster(Deadline by) throws InterruptedException {
        return isClosed() ? new WriteResult.Unknown(TAKEN) : store.deleteCluster(by);
    }

    @Override
    public Subscription watch(WakeUps wakeUps) {
        return store.watch(wakeUps);
    }

    @Override
    public void close() {
        store.close();
    }
}
