package io.tamada.ha.model;

import io.tamada.ha.settings.DynamicKeys;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// A named set of defaults for `ttl`, `loop_wait` and `retry_timeout`.
enum TimingProfile {
    /// Patroni's defaults.
    DEFAULT(
            (int) DynamicKeys.TTL.defaultValue(),
            (int) DynamicKeys.LOOP_WAIT.defaultValue(),
            (int) DynamicKeys.RETRY_TIMEOUT.defaultValue()),
    /// For members and a DCS in one data center, with millisecond latency.
    FAST(5, 1, 2),
    /// For distant members. A response can take seconds without demoting the primary.
    WAN(60, 10, 20);

    private final int ttl;
    private final int loopWait;
    private final int retryTimeout;

    TimingProfile(int ttl, int loopWait, int retryTimeout) {
        this.ttl = ttl;
        this.loopWait = loopWait;
        this.retryTimeout = retryTimeout;
    }

    /// Returns the profile with this name, case-insensitive; empty if there is none.
    public static Optional<TimingProfile> named(String word) {
        return Stream.of(values()).filter(p -> p.word().equalsIgnoreCase(word)).findFirst();
    }

    /// Returns the name used in the configuration.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns `ttl` in seconds.
    public int ttl() {
        return ttl;
    }

    /// Returns `loop_wait` in seconds.
    public int loopWait() {
        return loopWait;
    }

    /// Returns `retry_timeout` in seconds.
    public int retryTimeout() {
        return retryTimeout;
    }
}
