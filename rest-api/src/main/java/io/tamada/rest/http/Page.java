package io.tamada.rest.http;

import org.jspecify.annotations.Nullable;

/// The page a request comes from, as a browser tells it. Other clients tell neither site nor
/// origin.
///
/// @param site the header `Sec-Fetch-Site`: `same-origin` for a page from here. Browsers send it
///   over HTTPS and to their own machine
/// @param origin the header `Origin`: where the page is from, or `null` where that is hidden
/// @param host the header `Host`: what the browser takes this member to be
public record Page(@Nullable String site, @Nullable String origin, @Nullable String host) {

    static final Page NONE = new Page(null, null, null);
}
