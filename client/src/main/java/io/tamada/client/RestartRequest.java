package io.tamada.client;

import org.jspecify.annotations.Nullable;

/// A restart of several members.
///
/// @param options the conditions and the time
/// @param startTimeout in PostgreSQL's notation; null for `primary_start_timeout`
/// @param replacesScheduled whether its schedule replaces one that a member already has
public record RestartRequest(
        RestartOptions options, @Nullable String startTimeout, boolean replacesScheduled) {

    /// Returns a request with these conditions and this time.
    public static RestartRequest of(RestartOptions options) {
        return new RestartRequest(options, null, false);
    }

    /// Returns a copy with a startup timeout in place of `primary_start_timeout`.
    ///
    /// @param timeout in PostgreSQL's notation, such as `30` or `5min`
    public RestartRequest withStartTimeout(String timeout) {
        return new RestartRequest(options, timeout, replacesScheduled);
    }

    /// Returns a copy whose schedule replaces one that a member already has.
    public RestartRequest replacingScheduled() {
        return new RestartRequest(options, startTimeout, true);
    }
}
