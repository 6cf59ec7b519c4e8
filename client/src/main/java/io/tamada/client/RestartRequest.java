package io.tamada.client;

import org.jspecify.annotations.Nullable;

/// A restart of several members.
public final class RestartRequest {
    final RestartOptions options;
    final @Nullable String startTimeout;
    final boolean replacesScheduled;

    private RestartRequest(
            RestartOptions options, @Nullable String startTimeout, boolean replacesScheduled) {
        this.options = options;
        this.startTimeout = startTimeout;
        this.replacesScheduled = replacesScheduled;
    }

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

    @Override
    public String toString() {
        return "RestartRequest[options=%s, startTimeout=%s, replacesScheduled=%s]"
                .formatted(options, startTimeout, replacesScheduled);
    }
}
