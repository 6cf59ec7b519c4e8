package io.tamada.dcs.consul;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.io.host.UrlHost;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.model.agent.ImmutableRegCheck;
import org.kiwiproject.consul.model.agent.ImmutableRegistration;
import org.kiwiproject.consul.model.agent.Registration;

/// A member's Consul service registration.
///
/// @param checkUrl returns 200 while the member is healthy and has the registered role
record ServiceEntry(String address, int port, List<String> tags, String checkUrl) {

    private static final Set<String> ROLES = Set.of("primary", "replica", "standby_leader");
    private static final int NAME_MAX = 230;
    private static final int DEREGISTER_FACTOR = 5;

    ServiceEntry {
        tags = List.copyOf(tags);
    }

    /// The values shared by all registrations of one member.
    record Template(String scope, String member, ConsulSettings.Service settings, Duration ttl) {

        String id() {
            return scope + "/" + member;
        }

        Template with(ConsulSettings.Service changed) {
            return new Template(scope, member, changed, ttl);
        }

        /// Builds the registration from the member's published status. Returns null if the member
        /// must not be registered.
        @Nullable ServiceEntry of(String json) {
            try {
                Map<String, @Nullable Object> status = Json.parseObject(json);
                String role = String.valueOf(status.get("role"));
                if (!settings.enabled()
                        || !"running".equals(status.get("state"))
                        || !ROLES.contains(role)) {
                    return null;
                }
                UrlHost server = UrlHost.of(new URI(String.valueOf(status.get("conn_url"))));
                URI api = new URI(String.valueOf(status.get("api_url")));
                if (server == null || UrlHost.of(api) == null) {
                    return null;
                }
                List<String> tags = new ArrayList<>(settings.tags());
                tags.add(role.replace('_', '-'));
                if (role.equals("primary")) {
                    tags.add("master");
                }
                return new ServiceEntry(
                        server.host(),
                        server.port() < 0 ? 5432 : server.port(),
                        tags,
                        api.resolve("/" + role).toString());
            } catch (JsonException | URISyntaxException _) {
                return null;
            }
        }

        Registration registration(ServiceEntry entry) {
            Registration.RegCheck check =
                    ImmutableRegCheck.builder()
                            .http(entry.checkUrl())
                            .interval(settings.interval())
                            .deregisterCriticalServiceAfter(
                                    ttl.multipliedBy(DEREGISTER_FACTOR).toSeconds() + "s")
                            .build();
            return ImmutableRegistration.builder()
                    .id(id())
                    .name(serviceName(scope))
                    .address(entry.address())
                    .port(entry.port())
                    .tags(entry.tags())
                    .enableTagOverride(true)
                    .check(check)
                    .build();
        }
    }

    /// Converts the scope to a valid DNS name.
    static String serviceName(String scope) {
        StringBuilder name = new StringBuilder();
        scope.toLowerCase(Locale.ROOT)
                .codePoints()
                .forEach(c -> {
                    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-') {
                        name.append((char) c);
                    } else if (c == '.' || c == '_' || c == ' ') {
                        name.append('-');
                    } else {
                        name.append(String.format(Locale.ROOT, "u%04d", c));
                    }
                });
        return name.substring(0, Math.min(NAME_MAX, name.length()));
    }
}
