package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreUrl;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The DCS provider for Consul, configured by the `consul` section. It requires Consul 1.5 or
/// later.
public final class ConsulProvider implements DcsProvider {

    @Override
    public String section() {
        return "consul";
    }

    @Override
    public List<StoreSetting> settings() {
        return SectionSettings.DESCRIBED;
    }

    @Override
    public Optional<StoreUrl> url() {
        return Optional.of(
                new StoreUrl(
                        ConsulSettings.PORT,
                        "host",
                        false,
                        null,
                        false,
                        Set.of("host", "port", "url")));
    }

    @Override
    public DistributedConfigStore open(Context context) {
        KeyPaths paths = KeyPaths.of(context.namespace(), context.scope(), context.group());
        Duration ttl = context.timings().ttl();
        return new KeyValueDcs(
                store(
                        context.settings(),
                        paths,
                        context.scope(),
                        context.member(),
                        ttl,
                        context.time()),
                context.member(),
                ttl);
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        ConsulSettings settings = ConsulSettings.of(context.settings());
        return new ConsulConnection(new ConsulAgent(settings), settings, context);
    }

    static ConsulStore store(
            ConfigDocument section,
            KeyPaths paths,
            String scope,
            @Nullable MemberName member,
            Duration ttl,
            TimeSource time) {
        ConsulSettings settings = ConsulSettings.of(section);
        ConsulAgent agent = new ConsulAgent(settings);
        ServiceRegistration registration =
                member == null
                        ? null
                        : new ServiceRegistration(
                                agent,
                                new ServiceEntry.Template(
                                        scope, member.value(), settings.service(), ttl),
                                settings.token(),
                                time);
        String name = scope + "-" + (member == null ? "tool" : member.value());
        return new ConsulStore(paths, settings, agent, name, registration, time, agent::close);
    }
}
