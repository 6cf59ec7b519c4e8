package io.tamada.client;

import io.tamada.client.internal.ClientSettings;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.InputNames;
import io.tamada.client.internal.Pauses;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.GivenSettings;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Configures and opens a [ClusterClient].
public final class ClientBuilder {

    private final Function<DcsProviders, ConfigurationReader> reader;
    private @Nullable String scope;
    private @Nullable Integer group;
    private @Nullable DcsProviders providers;
    private ProgressListener progress = ProgressListener.NONE;

    ClientBuilder(Function<DcsProviders, ConfigurationReader> reader) {
        this.reader = reader;
    }

    /// Sets the cluster name. Default: `scope` in the configuration.
    public ClientBuilder scope(String name) {
        scope = name;
        return this;
    }

    /// Sets the Citus group. Default: the group in the configuration.
    public ClientBuilder group(int number) {
        group = number;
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

    /// Reads the configuration and creates the client. The DCS is not contacted until the first
    /// call.
    ///
    /// @throws ClientException.InvalidConfiguration if the configuration is invalid
    public ClusterClient open() {
        DcsProviders backends =
                providers != null
                        ? providers
                        : DcsProviders.visibleTo(ClientBuilder.class.getClassLoader());
        GivenSettings given = reader.apply(backends).given();
        if (!given.findings().isEmpty()) {
            throw new ClientException.InvalidConfiguration(
                    given.findings().getFirst().toString(), null);
        }
        ClientSettings settings = new ClientSettings(given.document(), null, InputNames.API);
        String name = scope != null ? scope : settings.scope();
        if (name == null) {
            throw new ClientException.InvalidConfiguration(
                    "No cluster name given; set 'scope' in the configuration", null);
        }
        String _ = settings.storeSection(backends.sections());
        TimeSource time = new SystemTime();
        HttpMemberApi api =
                new HttpMemberApi(settings.restAccess(false), settings.names(), progress, time);
        ClusterDcs dcs =
                new ClusterDcs(
                        name,
                        group != null ? group : settings.citusGroup(),
                        settings,
                        backends,
                        time);
        return new ClusterClient(
                new ClusterAccess(dcs, api, time, Pauses::inRealTime, progress),
                api,
                new PrimaryTracker(name, dcs.group(), settings));
    }
}
