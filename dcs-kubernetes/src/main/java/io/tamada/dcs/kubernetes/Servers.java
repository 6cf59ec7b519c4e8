package io.tamada.dcs.kubernetes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HostnameVerifier;
import okhttp3.HttpUrl;

/// The addresses of the API server: the configured one, or the servers behind it.
final class Servers {

    private static final Duration SHARE_MIN = Duration.ofSeconds(1);

    private final HttpUrl given;
    private List<HttpUrl> all;
    private boolean known;

    Servers(HttpUrl given) {
        this.given = given;
        this.all = List.of(given);
    }

    /// True while the addresses behind the configured one still need to be looked up.
    synchronized boolean isUnknown() {
        return !known;
    }

    /// Keeps using the configured address.
    synchronized void giveUp() {
        known = true;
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
            all = found;
            known = true;
        }
    }

    private static List<?> items(Map<?, ?> parts, String key) {
        return parts.get(key) instanceof List<?> items ? items : List.of();
    }

    synchronized HttpUrl current() {
        return all.getFirst();
    }

    /// Switches to the next server. When all have failed, they are looked up again through the
    /// configured address.
    synchronized void failed(HttpUrl server) {
        if (!current().equals(server)) {
            // Several requests can fail on the same server. Do not skip the next one.
            return;
        }
        if (all.size() > 1) {
            all = new ArrayList<>(all.subList(1, all.size()));
        } else if (!server.equals(given)) {
            all = List.of(given);
            known = false;
        }
    }

    /// Returns the time allowed for one server, leaving time to try another.
    synchronized Duration share(Duration left) {
        Duration share = left.dividedBy(all.size());
        return share.compareTo(SHARE_MIN) >= 0 || left.compareTo(SHARE_MIN) < 0 ? share : SHARE_MIN;
    }

    /// Also accepts a certificate for the configured address, whichever address was used to
    /// connect.
    HostnameVerifier verifier(HostnameVerifier fallback) {
        return (host, session) ->
                fallback.verify(host, session) || fallback.verify(given.host(), session);
    }
}
