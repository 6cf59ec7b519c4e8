package io.tamada.rest.auth;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.io.host.UrlHost;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the hosts from which the cluster members send their requests.
public final class MemberAddresses {

    private MemberAddresses() {}

    /// Returns the hosts of the members' REST APIs, and those of the failsafe list.
    static List<String> ofAgents(ClusterView view) {
        return withFailsafeList(
                hosts(view.members().values().stream().map(MemberStatus::apiUrl)), view);
    }

    /// Returns the hosts of the members' REST APIs and servers.
    static List<String> published(ClusterView view) {
        return hosts(
                view.members().values().stream()
                        .flatMap(member -> Stream.of(member.apiUrl(), member.connUrl())));
    }

    static List<String> withFailsafeList(List<String> hosts, ClusterView view) {
        List<String> listed = hosts(view.failsafe().value().members().values().stream());
        return Stream.concat(hosts.stream(), listed.stream()).distinct().toList();
    }

    private static List<String> hosts(Stream<? extends @Nullable String> urls) {
        return urls.map(MemberAddresses::host).filter(host -> !host.isEmpty()).distinct().toList();
    }

    /// Returns an empty text for an invalid URL.
    public static String host(@Nullable String url) {
        try {
            UrlHost urlHost = url == null ? null : UrlHost.of(URI.create(url));
            return urlHost == null ? "" : urlHost.host();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
