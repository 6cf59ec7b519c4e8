package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreUrl;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import java.util.List;
import java.util.Optional;

/// The settings handling shared by the etcd v2 and v3 providers.
abstract class EtcdProvider implements DcsProvider {

    private final String section;
    private final boolean isDefaultVersion;

    /// @param isDefaultVersion whether a URL without a scheme selects this API version
    EtcdProvider(String section, boolean isDefaultVersion) {
        this.section = section;
        this.isDefaultVersion = isDefaultVersion;
    }

    abstract DistributedConfigStore open(EtcdSettings settings, KeyPaths paths, Context context);

    @Override
    public final String section() {
        return section;
    }

    @Override
    public final List<StoreSetting> settings() {
        return EtcdSettings.DESCRIBED;
    }

    @Override
    public final Optional<StoreUrl> url() {
        return Optional.of(EtcdSettings.url(isDefaultVersion));
    }

    @Override
    public final List<String> problems(ConfigDocument settings) {
        try {
            EtcdSettings.of(section, settings);
            return List.of();
        } catch (IllegalArgumentException e) {
            return List.of(Errors.text(e));
        }
    }

    @Override
    public final DistributedConfigStore open(Context context) {
        EtcdSettings settings = EtcdSettings.of(section, context.settings());
        String weakened = settings.weakenedVerification();
        if (weakened != null && context.member() != null) {
            System.getLogger(EtcdProvider.class.getName())
                    .log(System.Logger.Level.WARNING, "{0}.{1}", section, weakened);
        }
        return open(
                settings,
                KeyPaths.of(context.namespace(), context.scope(), context.group()),
                context);
    }
}
