package io.tamada.rest.auth;

import io.tamada.dcs.UrlHost;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves the source addresses of the cluster members.
final class MemberAddresses {

    private final HostNames names;

    MemberAddresses(HostNames names) {
        this.names = names;
    }

    /// Returns true if a member in the view has this address.
    boolean contain(InetAddress address, ClusterView view) throws InterruptedException {
        List<String> hosts =
                Stream.concat(
                                view.members().values().stream().map(MemberStatus::apiUrl),
                                view.failsafe().value().members().values().stream())
                        .map(MemberAddresses::host)
                        .filter(host -> !host.isEmpty())
                        .distinct()
                        .toList();
        for (String host : hosts) {
            if (names.of(host).contains(address)) {
                return true;
            }
        }
        return false;
    }

    private static String host(@Nullable String url) {
        try {
            UrlHost place = url == null ? null : UrlHost.of(URI.create(url));
            return place == null ? "" : place.host();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
