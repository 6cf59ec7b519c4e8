package io.tamada.rest.auth;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.io.host.UrlHost;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves the source addresses of the cluster members.
public final class MemberAddresses {

    private final HostAddressCache names;

    MemberAddresses(HostAddressCache names) {
        this.names = names;
    }

    /// Returns true if a member in the view has this address.
    boolean includes(InetAddress address, ClusterView view) throws InterruptedException {
        List<String> hosts =
                withFailsafeList(
                        hosts(view.members().values().stream().map(MemberStatus::apiUrl)), view);
        for (String host : hosts) {
            if (names.of(host).contains(address)) {
                return true;
            }
        }
        return false;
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
