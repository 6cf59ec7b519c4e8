package io.tamada.client.internal;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.port.PlatformThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The member whose configuration file the client has read, if its REST API accepts commands only
/// from the members' hosts.
///
/// In a container, a request to the member's own published address arrives from the gateway, like a
/// request from outside, and is denied. A request to `restapi.listen` arrives from the member's
/// host, and is accepted.
///
/// @param listen the value of `restapi.listen`
/// @param published the value of `restapi.connect_address`
public record LocalMember(String listen, String published) {

    /// Returns null if the configuration is not a member's, or has its own access rules.
    public static @Nullable LocalMember of(ClientSettings settings) {
        ConfigDocument restapi = settings.document().section("restapi");
        String listen = settings.text("restapi", "listen");
        String published = settings.text("restapi", "connect_address");
        String verifyClient = settings.text("restapi", "verify_client");
        Object allowlist = restapi.at("allowlist");
        boolean hasRules =
                settings.restAccess().credentials() != null
                        || (verifyClient != null && !verifyClient.equalsIgnoreCase("none"))
                        || (allowlist != null && !allowlist.equals(List.of()))
                        || Values.bool(restapi.at("allowlist_include_members")).orElse(false);
        return hasRules || listen == null || published == null || listen.equals(published)
                ? null
                : new LocalMember(listen.strip(), published.strip());
    }

    /// Whether this is the URL that the member publishes.
    boolean publishes(URI url) {
        String defaultPort = "https".equals(url.getScheme()) ? ":443" : ":80";
        return List.of(published, published + defaultPort)
                .contains(String.valueOf(url.getRawAuthority()));
    }

    /// Returns the URL at which the member listens; null unless that is on this host.
    ///
    /// @param timeout limits the lookup of a host name
    @Nullable URI url(String scheme, Duration timeout) throws InterruptedException {
        FutureTask<@Nullable URI> lookup = new FutureTask<>(() -> onThisHost(scheme));
        PlatformThreads.start("host-lookup", lookup);
        try {
            return lookup.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            return null;
        }
    }

    private @Nullable URI onThisHost(String scheme) throws IOException, URISyntaxException {
        int colon = listen.lastIndexOf(':');
        String host = listen.substring(0, Math.max(0, colon));
        InetAddress address = InetAddress.getByName(host.equals("*") ? "" : host);
        if (address.isAnyLocalAddress()) {
            // A socket on the IPv6 wildcard also accepts IPv4.
            address = InetAddress.ofLiteral("127.0.0.1");
        }
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null
                ? new URI(
                        scheme,
                        null,
                        address.getHostAddress(),
                        Integer.parseInt(listen.substring(colon + 1)),
                        "/patroni",
                        null,
                        null)
                : null;
    }
}
