package io.tamada.harness;

/// `ttl`, `loop_wait` and `retry_timeout` of the dynamic configuration, in seconds.
public record Timings(int ttl, int loopWait, int retryTimeout) {

    /// The defaults of Patroni and Tamada.
    public static final Timings DEFAULT = new Timings(30, 10, 10);

    /// As `profile: fast`.
    public static final Timings FAST = new Timings(5, 1, 2);

    /// Quick cycles, and a lease that outlasts the stalls of a busy test machine. Patroni accepts
    /// no shorter one.
    public static final Timings TESTS = new Timings(20, 1, 9);

    /// In YAML, for [ClusterBuilder#dynamic].
    String yaml() {
        return "{ttl: %d, loop_wait: %d, retry_timeout: %d}".formatted(ttl, loopWait, retryTimeout);
    }
}
