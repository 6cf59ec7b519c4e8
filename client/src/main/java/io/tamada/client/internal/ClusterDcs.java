package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.client.InputNames;
import io.tamada.client.Reason;
import io.tamada.dcs.internal.AccessDenial;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.protocol.MemberIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Access to one cluster in the DCS. With Citus, calls address the requested group, or by default
/// the coordinator.
public final class ClusterDcs implements AutoCloseable {

    private static final int COORDINATOR = 0;

    /// The DCS cannot list groups, so they are probed in ascending order from the coordinator.
    /// Removed groups leave gaps; the search ends after a gap longer than this.
    private static final int GAP_MAX = 10;

    private static final int READS = 3;

    /// The first call also loads the DCS client, which is slow on a busy host.
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(10);

    private static final Duration LOADING_MAX = Duration.ofMinutes(2);

    private final String name;
    private final @Nullable Integer group;
    private final ClientSettings settings;
    private final SharedConnections connections;
    private final TimeSource time;
    private final Map<Integer, DistributedConfigStore> stores;
    private final Map<Integer, ClusterView> lastRead;
    private final AtomicBoolean closed;
    private final CallTimeout limit;

    /// Whether this call has already found the cluster in the DCS.
    private volatile boolean clusterFound;

    /// @param connections released when this is closed
    public ClusterDcs(
            String name,
            @Nullable Integer group,
            ClientSettings settings,
            SharedConnections connections) {
        this.connections = connections;
        this.name = name;
        this.group = group;
        this.settings = settings;
        time = connections.time();
        stores = new LinkedHashMap<>();
        lastRead = new ConcurrentHashMap<>();
        closed = new AtomicBoolean();
        limit = new CallTimeout(time, null);
    }

    /// Creates a view for one call, which shares the connections.
    ClusterDcs(ClusterDcs shared, CallTimeout limit) {
        name = shared.name;
        group = shared.group;
        settings = shared.settings;
        connections = shared.connections;
        time = shared.time;
        stores = shared.stores;
        lastRead = shared.lastRead;
        closed = shared.closed;
        this.limit = limit;
    }

    public CallTimeout limit() {
        return limit;
    }

    public SharedConnections connections() {
        return connections;
    }

    /// Returns the cluster, or the group that is addressed.
    public ClusterId id() {
        return new ClusterId(name, addressed());
    }

    public String name() {
        return name;
    }

    ClientSettings settings() {
        return settings;
    }

    InputNames inputNames() {
        return settings.names();
    }

    public boolean isCitus() {
        return settings.isCitus();
    }

    /// The requested group; null for none.
    public @Nullable Integer group() {
        return group;
    }

    private @Nullable Integer addressed() {
        return group == null && isCitus() ? Integer.valueOf(COORDINATOR) : group;
    }

    /// Reads the cluster, or the group that is addressed.
    public GroupView read() {
        return read(addressed());
    }

    /// Checks that the cluster exists. Every operation begins with this check, which reads the DCS
    /// unless this call has already found the cluster.
    ///
    /// @throws ClientException.InvalidRequest if the cluster does not exist
    public void requireCluster() {
        if (!clusterFound && !read().hasKeys() && readAll().stream().noneMatch(GroupView::exists)) {
            throw noSuchCluster();
        }
    }

    public ClientException.InvalidRequest noSuchCluster() {
        return new ClientException.InvalidRequest(
                Reason.NO_SUCH_CLUSTER,
                (group == null ? "Cluster" : "Group " + group + " of cluster")
                        + " '%s' does not exist in the DCS; check the cluster name and the namespace"
                                .formatted(name));
    }

    /// The DCS read latency: the minimum of several reads, because the first one also connects.
    public Duration readLatency() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < READS; i++) {
            long begun = time.nanos();
            read();
            least = Math.min(least, time.nanos() - begun);
        }
        return Duration.ofNanos(least);
    }

    /// Reads all groups, or only the requested one.
    public List<GroupView> readAll() {
        if (group != null || !isCitus()) {
            return List.of(read());
        }
        List<GroupView> result = new ArrayList<>();
        int last = COORDINATOR;
        for (int number = COORDINATOR; number <= last + GAP_MAX + 1; number++) {
            GroupView view = read(number);
            if (view.exists() || number == COORDINATOR) {
                result.add(view);
                last = number;
            }
        }
        return List.copyOf(result);
    }

    /// @param number null without Citus
    GroupView read(@Nullable Integer number) {
        if (limit.hasPassed()) {
            throw unavailable(CallTimeout.EXPIRED_MESSAGE, CallTimeout.EXPIRED_MESSAGE);
        }
        long begun = time.nanos();
        DistributedConfigStore store = store(number);
        Deadline by = deadline(settings, time, limit, time.nanos() - begun);
        return switch (ask(store::read, by)) {
            case ReadResult.Seen(var view) -> {
                lastRead.put(Objects.requireNonNullElse(number, COORDINATOR), view);
                GroupView seen = GroupView.of(number, view);
                if (seen.exists()) {
                    clusterFound = true;
                }
                yield seen;
            }
            case ReadResult.Unknown(String problem) -> throw unreadable(store(number), problem);
        };
    }

    /// Returns the identity that the agent at a member's address must have, according to the last
    /// read of its group.
    MemberIdentity identity(MemberStatus member) {
        ClusterView own =
                lastRead.values().stream()
                        .filter(view -> {
                            MemberStatus known = view.member(member.name());
                            return known != null && Objects.equals(known.apiUrl(), member.apiUrl());
                        })
                        .findFirst()
                        .orElse(null);
        return MemberIdentity.ofCluster(name, own).named(member.name());
    }

    private ClientException unreadable(DistributedConfigStore store, String problem) {
        for (Finding each : store.problems()) {
            if (each.code().equals(AccessDenial.CODE)) {
                return new ClientException.InvalidConfiguration(
                        "Could not read the DCS: " + each.text(), new IOException(problem));
            }
        }
        String text =
                store.problems().stream()
                        .findFirst()
                        .map(ClusterDcs::outage)
                        .orElse(
                                "%s. Check that it is running, and check its address in %s"
                                        .formatted(problem, inputNames().dcsAddress()));
        return unavailable(text, problem);
    }

    private static ClientException unavailable(String text, String cause) {
        return new ClientException.Unavailable(
                "Could not read the DCS: " + text, new IOException(cause));
    }

    /// Describes an outage. A client cannot distinguish a DCS that is lost for good from one that
    /// is starting, so only the members' alarms advise recreating it.
    private static String outage(Finding finding) {
        return finding.code().equals(AlarmCode.DCS_NO_MAJORITY)
                ? finding.message() + "; start their agents or repair the network"
                : finding.text();
    }

    /// Subscribes to change notifications for the addressed group.
    public Subscription watch(WakeUps wakeUps) {
        return store(addressed()).watch(wakeUps);
    }

    /// Writes an entry of the addressed group.
    public WriteResult write(DcsEntry entry, Precondition when) {
        return change(by -> store(addressed()).write(entry, when, by));
    }

    WriteResult deleteMember(MemberName member) {
        return change(by ->
                store(addressed()).delete(DcsKey.member(member), Precondition.whatever(), by));
    }

    /// Deletes every key of the addressed group.
    public WriteResult deleteAll() {
        return change(by -> store(addressed()).deleteCluster(by));
    }

    private interface DcsRequest<T> {
        T send(Deadline by) throws InterruptedException;
    }

    private static <T> T ask(DcsRequest<T> request, Deadline by) {
        try {
            return request.send(by);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException.Interrupted(e);
        }
    }

    private WriteResult change(DcsRequest<WriteResult> write) {
        if (limit.hasPassed()) {
            throw new ClientException.InvalidRequest(
                    Reason.TIMED_OUT,
                    "Nothing was written to the DCS: " + CallTimeout.EXPIRED_MESSAGE);
        }
        try {
            return write.send(deadline());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new WriteResult.Unknown("interrupted");
        }
    }

    /// The servers of an embedded DCS.
    ///
    /// @throws ClientException if the DCS is external or unreachable
    public List<StoreServers.Server> storeServers() {
        return switch (ask(servers()::list, deadline())) {
            case StoreServers.Listing.Seen(var listed) -> listed;
            case StoreServers.Listing.Unknown(String problem) ->
                    throw unavailable(problem, problem);
        };
    }

    /// Returns the servers of an embedded DCS; null for another DCS.
    public StoreServers.@Nullable Listing voters() {
        return isEmbedded() ? ask(servers()::list, deadline()) : null;
    }

    /// Returns whether the DCS is embedded in the members.
    boolean isEmbedded() {
        return store(addressed()).servers().isPresent();
    }

    /// Returns [StoreServers#owners] of an embedded DCS.
    Map<String, String> serverOwners() {
        String unknown = "it did not report which member runs each of its servers";
        return ask(servers()::owners, deadline())
                .orElseThrow(() -> unavailable(unknown, "no response"));
    }

    /// Removes a server of an embedded DCS.
    public WriteResult removeStoreServer(String address) {
        return change(by -> servers().remove(address, by));
    }

    private StoreServers servers() {
        return store(addressed())
                .servers()
                .orElseThrow(() ->
                        new ClientException(
                                "This DCS is not embedded in the members; manage its servers with its own tools"));
    }

    /// Returns the deadline of a DCS request. It is extended if opening the DCS client was slow:
    /// the first request loads about five times as much code, and on an overloaded host that alone
    /// would use up the timeout.
    static Deadline deadline(
            ClientSettings settings, TimeSource time, CallTimeout limit, long openingNanos) {
        Duration loading = Duration.ofNanos(Math.min(10 * openingNanos, LOADING_MAX.toNanos()));
        Duration usual = settings.timings().retryTimeout();
        return Deadline.after(
                time, limit.cap(Collections.max(List.of(usual, TIMEOUT_MIN, loading))));
    }

    private Deadline deadline() {
        return deadline(settings, time, limit, 0);
    }

    private DistributedConfigStore store(@Nullable Integer number) {
        synchronized (stores) {
            if (closed.get()) {
                throw SharedConnections.closedClient();
            }
            return stores.computeIfAbsent(
                    number == null ? -1 : number,
                    _ -> connections.open(new ClusterId(name, number)));
        }
    }

    @Override
    public void close() {
        synchronized (stores) {
            if (closed.getAndSet(true)) {
                return;
            }
            stores.values().forEach(DistributedConfigStore::close);
            stores.clear();
            connections.release();
        }
    }
}
