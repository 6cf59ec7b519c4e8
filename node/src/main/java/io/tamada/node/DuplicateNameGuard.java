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

/// A DCS wrapper that stops the agent at startup if another agent runs under this member's name.
///
/// The check runs once, on the first successful read, before the HA loop sees the result.
/// PostgreSQL can therefore be monitored while the DCS is unreachable, but nothing is written under
/// a name that is in use. After a failed check, all reads and writes fail.
///
/// This is Patroni's check: it calls the REST API in the existing member key, so it also detects a
/// Patroni member. The `DuplicateName` rule of the HA policy complements it. That rule runs in
/// every HA cycle, makes no request, and compares the host and data directory that Tamada members
/// publish in their key. It waits for the key to expire before it exits.
final class DuplicateNameGuard implements DistributedConfigStore {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final String TAKEN = "another node with this name is already running";

    private final DistributedConfigStore store;
    private final PeerClient peers;
    private final MemberName name;
    private final RestSettings own;
    private final Runnable onDuplicate;
    private volatile NameState state = NameState.UNKNOWN;
    private volatile boolean hasRead;

    private enum NameState {
        UNKNOWN,
        UNIQUE,
        DUPLICATE
    }

    /// Wraps `store`.
    ///
    /// @param own the REST settings of this agent, so that it does not mistake itself for a
    ///   duplicate
    /// @param onDuplicate called once when the name is in use; must not block
    DuplicateNameGuard(
            DistributedConfigStore store,
            PeerClient peers,
            MemberName name,
            RestSettings own,
            Runnable onDuplicate) {
        this.store = store;
        this.peers = peers;
        this.name = name;
        this.own = own;
        this.onDuplicate = onDuplicate;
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
        return switch (state) {
            case UNIQUE -> result;
            case DUPLICATE -> new ReadResult.Unknown(TAKEN);
            case UNKNOWN ->
                    result instanceof ReadResult.Seen(ClusterView view)
                            ? checked(view, result, firstRead, by)
                            : result;
        };
    }

    @Override
    public ReadResult readRecent(Deadline by) throws InterruptedException {
        return state == NameState.UNIQUE ? store.readRecent(by) : read(by);
    }

    private synchronized ReadResult checked(
            ClusterView view, ReadResult result, boolean firstRead, Deadline by)
            throws InterruptedException {
        if (state == NameState.UNKNOWN) {
            MemberStatus entry = view.member(name);
            String apiUrl = entry == null ? null : entry.apiUrl();
            boolean taken =
                    apiUrl != null
                            && !apiUrl.equals(own.apiUrl())
                            && peers.isAlive(
                                    new Peer(name, apiUrl), Deadline.after(by.source(), TIMEOUT))
                            && !reachesThisAgent(apiUrl);
            // A duplicate that publishes its location is left to the DuplicateName rule.
            taken =
                    taken
                            || (apiUrl != null
                                    && firstRead
                                    && Objects.requireNonNull(entry).location().isEmpty()
                                    && answersAsRunning(new Peer(name, apiUrl), by));
            state = taken ? NameState.DUPLICATE : NameState.UNIQUE;
            if (taken) {
                onDuplicate.run();
            }
        }
        return state == NameState.UNIQUE ? result : new ReadResult.Unknown(TAKEN);
    }

    /// Detects a duplicate with the same address. Before its first read this agent has not probed
    /// PostgreSQL, so a response with a WAL position comes from another agent.
    private boolean answersAsRunning(Peer peer, Deadline by) throws InterruptedException {
        return peers.ask(List.of(peer), Deadline.after(by.source(), TIMEOUT)).get(name)
                instanceof PeerAnswer.Answered;
    }

    /// Whether the address that this member published before its last start still reaches this
    /// agent. If so, the response came from this agent.
    private boolean reachesThisAgent(String apiUrl) {
        HostPort listen = own.listen();
        try {
            UrlHost url = UrlHost.of(URI.create(apiUrl));
            if (url == null || url.port() != listen.port()) {
                return false;
            }
            InetAddress bound =
                    InetAddress.getByName(listen.host().isEmpty() ? "0.0.0.0" : listen.host());
            for (InetAddress published : InetAddress.getAllByName(url.host())) {
                boolean here =
                        bound.isAnyLocalAddress()
                                ? NetworkInterface.getByInetAddress(published) != null
                                : bound.equals(published);
                if (here || published.isAnyLocalAddress()) {
                    return true;
                }
            }
            return false;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    private boolean isClosed() {
        return state != NameState.UNIQUE;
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
