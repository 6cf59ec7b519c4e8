package io.tamada.rest.auth;

import io.tamada.dcs.UrlHost;
import io.tamada.rest.RestSettings;
import io.tamada.rest.http.Page;
import io.tamada.rest.http.Response;
import java.net.URI;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Which pages in a browser may command this member: the console, and those of
/// `restapi.trusted_origins`.
///
/// Any page that an operator opens can make the browser send requests, from inside the network and
/// with passwords and certificates that the browser remembers. Only the browser knows which page it
/// was.
final class OriginValidator {

    private final RestSettings settings;

    OriginValidator(RestSettings settings) {
        this.settings = settings;
    }

    /// The refusal; null when the request comes from no page, or from one that may.
    @Nullable Response refusal(Page page) {
        String origin = page.origin();
        if (mayCommand(page.site(), origin, page.host())) {
            return null;
        }
        return Response.text(
                403,
                "A page of "
                        + (origin == null || origin.equals("null") ? "another site" : origin)
                        + " may not command this member: list its origin in restapi.trusted_origins if it may");
    }

    private boolean mayCommand(
            @Nullable String site, @Nullable String origin, @Nullable String host) {
        if (origin != null && settings.trustedOrigins().contains(origin.toLowerCase(Locale.ROOT))) {
            return true;
        }
        if (site != null) {
            return site.equals("same-origin") || site.equals("none");
        }
        return origin == null || isFromHere(origin, host);
    }

    /// A page from the very host that is asked is the console, unless that host is a name somebody
    /// else has pointed here. Such a page knows no password, and over TLS the certificate gives it
    /// away.
    private boolean isFromHere(String origin, @Nullable String host) {
        URI from;
        try {
            from = URI.create(origin);
        } catch (IllegalArgumentException e) {
            return false;
        }
        UrlHost place = UrlHost.of(from);
        return place != null
                && from.getRawAuthority().equalsIgnoreCase(host)
                && (settings.credentials() != null
                        || settings.tls() != null
                        || isOwn(place.host()));
    }

    /// Names without a dot and addresses are not to be had in the public name service.
    private boolean isOwn(String name) {
        return name.indexOf('.') < 0
                || Networks.address(name) != null
                || name.equalsIgnoreCase(settings.connectAddress().host())
                || name.equalsIgnoreCase(settings.listen().host());
    }
}
