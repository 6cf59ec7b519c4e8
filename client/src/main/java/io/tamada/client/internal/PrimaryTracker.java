package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterMember;
import io.tamada.client.ClusterState;
import io.tamada.client.ServerAddress;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.Errors;
import io.tamada.jdbc.internal.Address;
import io.tamada.jdbc.internal.ApiTls;
import io.tamada.jdbc.internal.ClusterWatcher;
import io.tamada.jdbc.internal.Endpoint;
import io.tamada.jdbc.internal.Member;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Holds the [ClusterWatcher] that all data sources of one client share. The watcher gets the
/// primary from both the DCS and the REST API, so it keeps working if one of them is unreachable.
public final class PrimaryTracker implements AutoCloseable {

    /// Lets the data source, which is in another package, find the tracker without public API.
    private static final Map<ClusterClient, PrimaryTracker> OF_CLIENT =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final String scope;
    private final ClusterWatcher watcher;
    private @Nullable Subscription watch;
    private @Nullable Source source;
    private int users;

    private record RestTls(RestAccess access) implements ApiTls {
        @Override
        public SSLContext load() throws IOException {
            try {
                return Tls.context(access);
            } catch (ClientException e) {
                throw new IOException(Errors.text(e), e);
            }
        }
    }

    /// If the configuration is that of a member, that member's addresses are known even without the
    /// DCS.
    public PrimaryTracker(String scope, @Nullable Integer group, ClientSettings settings) {
        this.scope = scope;
        boolean sameCluster =
                scope.equals(settings.scope()) && Objects.equals(group, settings.citusGroup());
        Address api =
                sameCluster ? address(settings.text("restapi", "connect_address"), 8008) : null;
        Address postgres =
                sameCluster
                        ? address(
                                settings.text("postgresql", "connect_address"),
                                ServerAddress.POSTGRES_PORT)
                        : null;
        boolean https = settings.text("restapi", "certfile") != null;
        watcher =
                new ClusterWatcher(
                        api == null ? Set.of() : Set.of(new Endpoint(api, https)),
                        postgres == null ? List.of() : List.of(postgres),
                        new RestTls(settings.restAccess()));
    }

    public static PrimaryTracker of(ClusterClient client) {
        return Objects.requireNonNull(OF_CLIENT.get(client));
    }

    /// Receives the states that a DCS watch reads.
    public interface Listener {
        void accept(ClusterState state, @Nullable SystemId systemId);
    }

    /// Starts a DCS watch.
    public interface Source {
        Subscription watch(Listener listener);
    }

    /// @param dcs must not refer to the client, which could then never be garbage-collected
    public synchronized void register(ClusterClient client, Source dcs) {
        source = dcs;
        OF_CLIENT.put(client, this);
    }

    public ClusterWatcher watcher() {
        return watcher;
    }

    /// Watches the DCS until every call has been matched by [#release()].
    public synchronized void acquire() {
        if (watch == null) {
            watcher.watched(scope, null, List.of(), null, 0);
            watch = Objects.requireNonNull(source).watch(this::report);
        }
        users++;
    }

    public synchronized void release() {
        if (--users == 0 && watch != null) {
            watch.close();
            watch = null;
            watcher.watched(scope, null, List.of(), null, 0);
        }
    }

    private void report(ClusterState state, @Nullable SystemId systemId) {
        MemberStatus leader =
                state.leader()
                        .map(ClusterMember::details)
                        .filter(member ->
                                MemberRole.of(member.role()).orElse(null) == MemberRole.PRIMARY)
                        .orElse(null);
        Timeline timeline = leader == null ? null : leader.timeline();
        watcher.watched(
                scope,
                systemId == null ? null : systemId.value(),
                state.members().stream().map(PrimaryTracker::listed).toList(),
                leader == null ? null : leader.name().value(),
                timeline == null ? 0 : timeline.value());
    }

    private static Member listed(ClusterMember member) {
        return new Member(
                member.name(),
                Endpoint.parse(member.details().apiUrl()),
                address(member.address(), ServerAddress.POSTGRES_PORT),
                member.details().tags().noLoadBalance());
    }

    private static @Nullable Address address(@Nullable String text, int defaultPort) {
        return text == null ? null : Address.parse(text, defaultPort);
    }

    @Override
    public synchronized void close() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
        watcher.close();
    }
}
