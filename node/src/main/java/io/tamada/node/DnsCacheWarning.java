package io.tamada.node;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Warns if the JVM caches DNS results for too long to follow the DCS to another address. The cache
/// belongs to the application that embeds the member, so the member does not change it.
final class DnsCacheWarning {

    private final Duration cache;
    private final Consumer<String> log;
    private @Nullable Duration checked;

    DnsCacheWarning(Duration cache, Consumer<String> log) {
        this.cache = cache;
        this.log = log;
    }

    /// Warns at most once for each change of the ttl. The limit is half the ttl, which is about the
    /// time between a failed lease renewal and the stop of the primary.
    synchronized void check(Duration ttl) {
        if (!ttl.equals(checked) && cache.compareTo(ttl.dividedBy(2)) >= 0) {
            log.accept(
                    "this JVM caches host names for too long for a ttl of "
                            + ttl.toSeconds()
                            + " s, so the primary is stopped if the DCS moves to another address; set the security properties networkaddress.cache.ttl and networkaddress.cache.negative.ttl to 1 before the first lookup");
        }
        checked = ttl;
    }
}
