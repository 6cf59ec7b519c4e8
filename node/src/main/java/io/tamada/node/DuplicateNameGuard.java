package io.tamada.node;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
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
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.time.Deadline;
import io.tamada.io.host.UrlHost;
import io.tamada.rest.HostPort;
import io.tamada.rest.MemberRelay;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A DCS wrapper that stops the agent at startup if another agent runs under this member's name.
///
/// The check runs on the first successful read, before the HA loop sees the result. PostgreSQL can
/// therefore be monitored while the DCS is unreachable, but nothing is written under a name that is
/// in use. After a failed check, all reads and writes fail.
///
/// This is Patroni's check: it calls the REST API in the existing member key, so it also detects a
/// Patroni member. The `DuplicateName` rule of the HA policy complements it. That rule runs in
/// every HA cycle, makes no request, and compares the host and data directory that Tamada members
/// publish in their key. While that rule waits for another agent's key to expire, this class stops
/// the agent as soon as the key is rewritten.
final class DuplicateNameGuard implements DistributedConfigStore {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final String TAKEN = "another node with this name is already running";

    private final DistributedConfigStore store;
    private final PeerClient peers;
    private final MemberRelay relay;
    private final String scope;
    private final MemberName name;
    private final RestSettings restSettings;
    private final Set<String> location;
    private final Runnable onDuplicate;
    private volatile NameState state = NameState.UNKNOWN;

    /// The member key that another agent had written when this agent started; null if there was
    /// none.
    private @Nullable MemberStatus foreignKey;

    private enum NameState {
        UNKNOWN,
        UNIQUE,
        DUPLICATE
    }

    /// Wraps `store`.
    ///
    /// @param own the REST settings of this agent, so that it does not mistake itself for a
    ///   duplicate
    /// @param location identifies the data directory of this agent
    /// @param onDuplicate called once when the name is in use; must not block
    DuplicateNameGuard(
            DistributedConfigStore store,
            PeerClient peers,
            MemberRelay relay,
            String scope,
            MemberName name,
            RestSettings own,
            Set<String> location,
            Runnable onDuplicate) {
        this.store = store;
        this.peers = peers;
        this.relay = relay;
        this.scope = scope;
        this.name = name;
        this.restSettings = own;
        this.location = Set.copyOf(location);
        this.onDuplicate = onDuplicate;
    }

    @Override
    public void reload(ConfigDocument section) {
        store.reload(section);
    }

    @Override
    public ReadResult read(Deadline by) throws InterruptedException {
        return checked(store.read(by), by);
    }

    @Override
    public ReadResult readRecent(Deadline by) throws InterruptedException {
        return state == NameState.UNIQUE ? checked(store.readRecent(by), by) : read(by);
    }

    private ReadResult checked(ReadResult result, Deadline by) throws InterruptedException {
        if (result instanceof ReadResult.Seen(ClusterView view)) {
            // Tell the peer client about the cluster here, because the HA engine has not seen this
            // state yet, and does not run during a major upgrade.
            peers.expectCluster(scope, view);
            check(view.member(name), by);
        }
        return state == NameState.DUPLICATE ? new ReadResult.Unknown(TAKEN) : result;
    }

    private synchronized void check(@Nullable MemberStatus key, Deadline by)
            throws InterruptedException {
        if (state == NameState.DUPLICATE) {
            return;
        }
        boolean first = state == NameState.UNKNOWN;
        boolean taken = key != null && (first ? isAnotherAgentRunning(key, by) : wasRewritten(key));
        if (key == null || !isForeign(key)) {
            foreignKey = null;
        } else if (first && store.capabilities().expiry() == DcsCapabilities.Expiry.STORE) {
            foreignKey = key;
        }
        state = taken ? NameState.DUPLICATE : NameState.UNIQUE;
        if (taken) {
            onDuplicate.run();
        }
    }

    private boolean isForeign(MemberStatus key) {
        return !location.isEmpty()
                && !key.location().isEmpty()
                && Collections.disjoint(key.location(), location);
    }

    private boolean wasRewritten(MemberStatus key) {
        return foreignKey != null && isForeign(key) && !key.equals(foreignKey);
    }

    /// Whether another agent answers at the address in the key.
    private boolean isAnotherAgentRunning(MemberStatus key, Deadline by)
            throws InterruptedException {
        String apiUrl = key.apiUrl();
        if (apiUrl == null) {
            return false;
        }
        Peer peer = new Peer(name, apiUrl);
        Deadline timeout = Deadline.after(by.source(), TIMEOUT);
        return apiUrl.equals(restSettings.apiUrl())
                ? (key.location().isEmpty() || isForeign(key)) && hasReadDcs(peer, timeout)
                : peers.isAlive(peer, timeout) && !reachesThisAgent(apiUrl);
    }

    /// Whether the agent at this address has read the DCS. This agent has not yet, so such an agent
    /// is another one at the same address.
    private boolean hasReadDcs(Peer peer, Deadline by) throws InterruptedException {
        try {
            return relay.forward(peer, "GET", "/patroni", null, by)
                            instanceof MemberRelay.Reply.Answered(_, _, String status)
                    && Json.parseObject(status).get("dcs_last_seen") instanceof Number seen
                    && seen.longValue() > 0;
        } catch (JsonException _) {
            return false;
        }
    }

    /// Whether the address that this member published before its last start still reaches this
    /// agent. If so, the response came from this agent.
    private boolean reachesThisAgent(String apiUrl) {
        HostPort listen = restSettings.listen();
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

    private boolean isBlocked() {
        return state != NameState.UNIQUE;
    }

    @Override
    public List<Finding> problems() {
        return store.problems();
    }

    @Override
    public Optional<StoreServers> servers() {
        return store.servers();
    }

    @Override
    public DcsCapabilities capabilities() {
        return store.capabilities();
    }

    @Override
    public WriteResult write(DcsEntry entry, Precondition when, Deadline by)
            throws InterruptedException {
        return isBlocked() ? new WriteResult.Unknown(TAKEN) : store.write(entry, when, by);
    }

    @Override
    public WriteResult delete(DcsKey key, Precondition when, Deadline by)
            throws InterruptedException {
        return isBlocked() ? new WriteResult.Unknown(TAKEN) : store.delete(key, when, by);
    }

    @Override
    public LeaseResult acquireLeader(LeaseRequest request, Deadline by)
            throws InterruptedException {
        return isBlocked() ? new LeaseResult.Unknown(TAKEN) : store.acquireLeader(request, by);
    }

    @Override
    public LeaseResult renewLeader(LeaseRenewal renewal, Deadline by) throws InterruptedException {
        return isBlocked() ? new LeaseResult.Unknown(TAKEN) : store.renewLeader(renewal, by);
    }

    @Override
    public WriteResult releaseLeader(LeaseGrant held, Deadline by) throws InterruptedException {
        return isBlocked() ? new WriteResult.Unknown(TAKEN) : store.releaseLeader(held, by);
    }

    @Override
    public WriteResult keepSession(Duration ttl, Deadline by) throws InterruptedException {
        return isBlocked() ? new WriteResult.Unknown(TAKEN) : store.keepSession(ttl, by);
    }

    @Override
    public WriteResult deleteCluster(Deadline by) throws InterruptedException {
        return isBlocked() ? new WriteResult.Unknown(TAKEN) : store.deleteCluster(by);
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
