package io.tamada.dcs.kubernetes;

import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The DCS provider for Kubernetes, configured by the `kubernetes` section. It uses the service
/// account inside a pod, and a kubeconfig outside.
public final class KubernetesProvider implements DcsProvider {

    @Override
    public String section() {
        return "kubernetes";
    }

    @Override
    public List<StoreSetting> settings() {
        return SectionSettings.DESCRIBED;
    }

    @Override
    public DistributedConfigStore open(Context context) {
        KubernetesSettings settings =
                KubernetesSettings.of(section(context.settings(), context.namespace()));
        return store(
                settings,
                Credentials.of(settings, System.getenv(), Credentials.SERVICE_ACCOUNT),
                new Cluster(context.scope(), context.group()),
                context.member(),
                context.timings().ttl(),
                context.time());
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        KubernetesSettings settings =
                KubernetesSettings.of(section(context.settings(), context.namespace()));
        Credentials credentials =
                Credentials.of(settings, System.getenv(), Credentials.SERVICE_ACCOUNT);
        return new KubernetesConnection(
                new KubernetesApi(settings, credentials), settings, context);
    }

    /// Returns the section with the effective namespace. As in Patroni, the top-level `namespace`
    /// overrides the section's, unless it is a key prefix such as `/service`.
    static ConfigDocument section(ConfigDocument own, String general) {
        return general.isBlank() || general.contains("/")
                ? own
                : own.patched(ConfigDocument.of(Map.of("namespace", general)));
    }

    /// @param group the Citus group; null without Citus
    record Cluster(String scope, @Nullable Integer group) {

        static final String GROUP_LABEL = "citus-group";

        String prefix() {
            return group == null ? scope : scope + "-" + group;
        }

        /// Returns the labels of all objects and pods of the cluster.
        Map<String, String> labels(KubernetesSettings settings) {
            Map<String, String> labels = new LinkedHashMap<>(settings.labels());
            labels.put(settings.scopeLabel(), scope);
            if (group != null) {
                labels.put(GROUP_LABEL, group.toString());
            }
            return labels;
        }
    }

    static DistributedConfigStore store(
            KubernetesSettings settings,
            Credentials credentials,
            Cluster cluster,
            @Nullable MemberName member,
            Duration ttl,
            TimeSource time) {
        KubernetesApi api = new KubernetesApi(settings, credentials);
        return new KubernetesStore(settings, api, cluster, member, ttl, time, api::close);
    }
}
