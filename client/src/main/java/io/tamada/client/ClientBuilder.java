package io.tamada.client;

import io.tamada.client.internal.ClientSettings;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.LocalMember;
import io.tamada.client.internal.MemberApi;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.client.internal.SharedConnections;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.GivenSettings;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Configures and opens a [ClusterClient], and lists the clusters of a DCS.
///
/// ```java
/// ClientBuilder fleet = ClusterClient.fromConfig(Path.of("dcs.yml"));
/// for (ClusterSummary cluster : fleet.clusters()) {
///     System.out.println(cluster.id() + " is " + cluster.health().state());
/// }
/// ```
///
/// The clients of one builder share their threads and connections until the last one is closed.
/// Several threads may open clients and list clusters at once. Do not change the builder meanwhile.
public final class ClientBuilder {

    private static final int CLUSTERS_AT_ONCE = 16;

    /// Reads the configuration, given the backends and the values of [#set].
    private final BiFunction<DcsProviders, ConfigDocument, ConfigDocument> configuration;

    private ConfigDocument overrides = ConfigDocument.EMPTY;
    private @Nullable SharedConnections shared;
    private @Nullable String scope;
    private Function<ClientSettings, @Nullable Integer> group = ClientSettings::citusGroup;
    private @Nullable DcsProviders providers;
    private ProgressListener progress = ProgressListener.NONE;
    private InputNames names = InputNames.API;

    /// The default clock. The agent's clock makes the JVM warn about native access, and a client
    /// does not need it because it holds no lease.
    private TimeSource time = new SystemTime.WithoutSuspendTime();

    private Sleeper sleeper = Sleeper.REAL_TIME;
    private boolean deferTls;
    private @Nullable Duration timeout;

    ClientBuilder(BiFunction<DcsProviders, ConfigDocument, ConfigDocument> configuration) {
        this.configuration = configuration;
    }

    static ClientBuilder reading(Function<DcsProviders, ConfigurationReader> reader) {
        return new ClientBuilder((backends, values) -> {
            GivenSettings given = reader.apply(backends).overriddenBy(() -> values).given();
            if (!given.findings().isEmpty()) {
                throw new ClientException.InvalidConfiguration(
                        given.findings().getFirst().toString(), null);
            }
            return given.document();
        });
    }

    /// Overrides one value of the configuration, such as `set("etcd3.password", secret)`, for the
    /// clients that are opened afterwards. A secret may be a `char[]`, which is copied.
    ///
    /// @param path a [dotted path][ConfigDocument#with]
    /// @throws IllegalArgumentException if the value's type is not [converted][ConfigDocument#of]
    public ClientBuilder set(String path, Object value) {
        overrides = overrides.with(path, Objects.requireNonNull(value, path));
        return this;
    }

    /// Sets the cluster name. Default: `scope` in the configuration.
    public ClientBuilder scope(String name) {
        scope = name;
        return this;
    }

    /// Sets the Citus group. Default: the group in the configuration.
    public ClientBuilder group(int number) {
        group = _ -> number;
        return this;
    }

    /// Selects all Citus groups for [ClusterClient#snapshots()] and [ClusterClient#survey()]. The
    /// calls that concern one group then address the coordinator.
    public ClientBuilder allGroups() {
        group = _ -> null;
        return this;
    }

    /// Sets the available DCS backends. Default: those on the class path.
    public ClientBuilder providers(DcsProviders backends) {
        providers = backends;
        return this;
    }

    /// Sets the listener for the progress of long operations. Default: none.
    public ClientBuilder progress(ProgressListener listener) {
        progress = listener;
        return this;
    }

    /// Sets the time that a call may take, as [ClusterClient#withTimeout] does. By default a call
    /// has no overall timeout; only its individual requests and waits have one.
    public ClientBuilder timeout(Duration limit) {
        timeout = limit;
        return this;
    }

    /// Sets the names that messages use for the caller's inputs. Default: [InputNames#API].
    public ClientBuilder inputNames(InputNames inputs) {
        names = inputs;
        return this;
    }

    /// Sets the clock, and the way to wait between two polls. Default: real time.
    public ClientBuilder time(TimeSource clock, Sleeper waits) {
        time = clock;
        sleeper = waits;
        return this;
    }

    /// Reads the certificates for the REST API at the first request to a member, and not in
    /// [#open()]. The calls that need only the DCS then work without them.
    public ClientBuilder deferTls() {
        deferTls = true;
        return this;
    }

    /// Reads the configuration and creates the client. The DCS is not contacted until the first
    /// call.
    ///
    /// @throws ClientException.InvalidConfiguration if the configuration is invalid
    public ClusterClient open() {
        ClientSettings settings = settings();
        String name = scope != null ? scope : settings.scope();
        if (name == null) {
            throw new ClientException.InvalidConfiguration(
                    "No cluster name given; set 'scope' in the configuration", null);
        }
        return open(settings, name, group.apply(settings));
    }

    /// Like [#open()], for a listed cluster or Citus group. The configured name and group do not
    /// apply.
    public ClusterClient open(ClusterId cluster) {
        return open(settings(), cluster);
    }

    /// Lists the clusters in the configured namespace of the DCS, sorted by name. A Citus cluster
    /// has one entry for each group. No member is contacted, and `scope` need not be set.
    ///
    /// @throws ClientException.InvalidConfiguration if the credentials do not allow reading the
    ///   whole namespace, or the backend cannot list clusters
    /// @throws ClientException.Unavailable if the DCS cannot be read
    public List<ClusterId> clusterIds() {
        SharedConnections connections = connections(settings());
        try {
            return connections.clusters(timeout);
        } finally {
            connections.release();
        }
    }

    /// Like [#clusterIds()], but also returns the members and the health of each cluster, for which
    /// it contacts every member. The [#timeout] applies to each step, and not to the whole call.
    public List<ClusterSummary> clusters() {
        ClientSettings settings = settings();
        SharedConnections connections = connections(settings);
        try {
            return connections.clusters(timeout).stream()
                    .gather(Gatherers.windowFixed(CLUSTERS_AT_ONCE))
                    .flatMap(some ->
                            MemberApi.concurrently(some, id -> summary(settings, id)).stream())
                    .toList();
        } finally {
            connections.release();
        }
    }

    private ClusterSummary summary(ClientSettings settings, ClusterId id) {
        try (ClusterClient cluster = open(settings, id)) {
            ClusterSnapshot seen = cluster.snapshot();
            return new ClusterSummary(id, ClusterState.of(seen.group), cluster.health(seen));
        }
    }

    private ClusterClient open(ClientSettings settings, ClusterId cluster) {
        ConfigDocument all = settings.document();
        ConfigDocument own = cluster.group() == null ? all.with("citus", null) : all;
        return open(new ClientSettings(own, names), cluster.scope(), cluster.group());
    }

    private ClusterClient open(ClientSettings settings, String name, @Nullable Integer citusGroup) {
        SharedConnections connections = connections(settings);
        try {
            HttpMemberApi api =
                    new HttpMemberApi(
                            connections.members(), LocalMember.of(settings), names, progress, time);
            if (!deferTls) {
                api.load();
            }
            ClusterDcs dcs = new ClusterDcs(name, citusGroup, settings, connections);
            return new ClusterClient(
                    new ClusterAccess(dcs, api, time, sleeper, progress),
                    api,
                    new PrimaryTracker(name, citusGroup, settings),
                    ConcurrentHashMap.newKeySet(),
                    timeout);
        } catch (RuntimeException e) {
            connections.release();
            throw e;
        }
    }

    private ClientSettings settings() {
        return new ClientSettings(configuration.apply(backends(), overrides), names);
    }

    private synchronized DcsProviders backends() {
        if (providers == null) {
            providers = DcsProviders.visibleTo(ClientBuilder.class.getClassLoader());
        }
        return providers;
    }

    /// Reuses the open clients' connections if the settings are the same. The caller releases them.
    private synchronized SharedConnections connections(ClientSettings settings) {
        SharedConnections wanted = new SharedConnections(settings, backends(), time);
        if (shared == null || !shared.tryShare(wanted)) {
            shared = wanted;
        }
        return shared;
    }
}
