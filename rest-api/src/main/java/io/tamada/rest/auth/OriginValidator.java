package io.tamada.rest.auth;

import io.tamada.io.host.UrlHost;
import io.tamada.rest.RestSettings;
import io.tamada.rest.http.BrowserHeaders;
import io.tamada.rest.http.Response;
import java.net.URI;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Prevents cross-site request forgery: only the console and the origins in
/// `restapi.trusted_origins` may change state from a browser.
///
/// Any page that an operator opens can make the browser send requests from inside the network, with
/// the browser's stored passwords and certificates. Only the browser's headers identify that page.
record OriginValidator(RestSettings settings) {

    /// Returns the error response, or null if the request is not from a browser or its origin is
    /// allowed.
    @Nullable Response refusal(BrowserHeaders page) {
        String origin = page.origin();
        if (isAllowed(page.site(), origin, page.host())) {
            return null;
        }
        return Response.text(
                403,
                "Cross-origin request from "
                        + (origin == null || origin.equals("null") ? "another site" : origin)
                        + " rejected; to allow it, add the origin to restapi.trusted_origins");
    }

    private boolean isAllowed(
            @Nullable String site, @Nullable String origin, @Nullable String host) {
        if (origin != null && settings.trustedOrigins().contains(origin.toLowerCase(Locale.ROOT))) {
            return true;
        }
        if (site != null) {
            return site.equals("same-origin") || site.equals("none");
        }
        return origin == null || isSameOrigin(origin, host);
    }

    /// A page from the requested host is the console, except in a DNS rebinding attack. Such a page
    /// does not have the password, and over TLS it fails the certificate check.
    private boolean isSameOrigin(String origin, @Nullable String host) {
        URI from;
        try {
            from = URI.create(origin);
        } catch (IllegalArgumentException e) {
            return false;
        }
        UrlHost urlHost = UrlHost.of(from);
        return urlHost != null
                && from.getRawAuthority().equalsIgnoreCase(host)
                && (settings.credentials() != null
                        || settings.tls() != null
                        || isOwn(urlHost.host()));
    }

    /// IP addresses and names without a dot cannot be registered in public DNS.
    private boolean isOwn(String name) {
        return name.indexOf('.') < 0
                || Network.address(name) != null
                || name.equalsIgnoreCase(settings.connectAddress().host())
                || name.equalsIgnoreCase(settings.listen().host());
    }
}
