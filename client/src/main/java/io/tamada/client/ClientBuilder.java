package io.tamada.client;

import io.tamada.client.internal.ClientSettings;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.LocalMember;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.GivenSettings;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Configures and opens a [ClusterClient].
public final class ClientBuilder {

    private final Function<DcsProviders, ConfigDocument> configuration;
    private @Nullable String scope;
    private Function<ClientSettings, @Nullable Integer> group = ClientSettings::citusGroup;
    private @Nullable DcsProviders providers;
    private ProgressListener progress = ProgressListener.NONE;
    private InputNames names = InputNames.API;
    private @Nullable TimeSource time;
    private Sleeper sleeper = Sleeper.REAL_TIME;
    private boolean deferTls;
    private @Nullable Duration timeout;

    ClientBuilder(Function<DcsProviders, ConfigDocument> configuration) {
        this.configuration = configuration;
    }

    static ClientBuilder reading(Function<DcsProviders, ConfigurationReader> reader) {
        return new ClientBuilder(backends -> {
            GivenSettings given = reader.apply(backends).given();
            if (!given.findings().isEmpty()) {
                throw new ClientException.InvalidConfiguration(
                        given.findings().getFirst().toString(), null);
            }
            return given.document();
        });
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

    /// Sets the time that a call may take, as [ClusterClient#withTimeout] does. Default: only the
    /// limits of each request and wait.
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
        DcsProviders backends =
                providers != null
                        ? providers
                        : DcsProviders.visibleTo(ClientBuilder.class.getClassLoader());
        ClientSettings settings = new ClientSettings(configuration.apply(backends), names);
        String name = scope != null ? scope : settings.scope();
        if (name == null) {
            throw new ClientException.InvalidConfiguration(
                    "No cluster name given; set 'scope' in the configuration", null);
        }
        String _ = settings.storeSection(backends.sections());
        // A client holds no lease, and the other clock makes the JVM warn about native access.
        TimeSource clock = time != null ? time : new SystemTime.Brief();
        HttpMemberApi api =
                new HttpMemberApi(
                        settings.restAccess(), LocalMember.of(settings), names, progress, clock);
        if (!deferTls) {
            api.load();
        }
        ClusterDcs dcs = new ClusterDcs(name, group.apply(settings), settings, backends, clock);
        return new ClusterClient(
                new ClusterAccess(dcs, api, clock, sleeper, progress),
                api,
                new PrimaryTracker(name, dcs.group(), settings),
                timeout);
    }
}
