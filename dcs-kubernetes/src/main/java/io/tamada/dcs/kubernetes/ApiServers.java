package io.tamada.dcs.kubernetes;

import io.tamada.dcs.call.ServerOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.HostnameVerifier;
import okhttp3.HttpUrl;

/// The addresses of the API server. The servers behind the configured address are tried first, and
/// then that address itself.
final class ApiServers {

    private final HttpUrl given;
    private final ServerOrder<HttpUrl> order = new ServerOrder<>();
    private List<HttpUrl> directServers = List.of();
    private boolean forbidden;

    ApiServers(HttpUrl given) {
        this.given = given;
    }

    /// True while the addresses behind the configured one need to be looked up: at first, and when
    /// all of them have failed.
    synchronized boolean needsLookup() {
        return !forbidden && !directServers.contains(current());
    }

    /// Stops looking up the servers, and uses only the configured address.
    synchronized void disableLookup() {
        forbidden = true;
        directServers = List.of();
    }

    /// Uses the addresses of an Endpoints object.
    synchronized void use(List<?> subsets) {
        List<HttpUrl> found = new ArrayList<>();
        for (Object subset : subsets) {
            Map<?, ?> parts = (Map<?, ?>) subset;
            for (Object address : items(parts, "addresses")) {
                for (Object port : items(parts, "ports")) {
                    if (port instanceof Map<?, ?> p
                            && "https".equals(p.get("name"))
                            && p.get("port") instanceof Long number
                            && address instanceof Map<?, ?> a
                            && a.get("ip") instanceof String ip) {
                        found.add(given.newBuilder().host(ip).port(number.intValue()).build());
                    }
                }
            }
        }
        if (!found.isEmpty()) {
            directServers = found;
            order.markFailed(given);
        }
    }

    private static List<?> items(Map<?, ?> parts, String key) {
        return parts.get(key) instanceof List<?> items ? items : List.of();
    }

    ServerOrder<HttpUrl> order() {
        return order;
    }

    synchronized List<HttpUrl> inOrder() {
        return order.sort(
                Stream.concat(directServers.stream(), Stream.of(given)).distinct().toList());
    }

    HttpUrl current() {
        return inOrder().getFirst();
    }

    /// Also accepts a certificate for the configured address, whichever address was used to
    /// connect.
    HostnameVerifier verifier(HostnameVerifier fallback) {
        return (host, session) ->
                fallback.verify(host, session) || fallback.verify(given.host(), session);
    }
}
