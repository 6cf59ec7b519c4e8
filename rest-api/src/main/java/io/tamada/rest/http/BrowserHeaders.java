package io.tamada.rest.http;

import org.jspecify.annotations.Nullable;

/// The browser headers that identify the page that sent a request. Other clients send neither site
/// nor origin.
///
/// @param site the `Sec-Fetch-Site` header; `same-origin` for the console. Browsers send it over
///   HTTPS and to localhost
/// @param origin the `Origin` header: the page's origin, or the string `null` if it is hidden
/// @param host the `Host` header: the name under which the browser reached this member
public record BrowserHeaders(
        @Nullable String site, @Nullable String origin, @Nullable String host) {

    static final BrowserHeaders NONE = new BrowserHeaders(null, null, null);
}
