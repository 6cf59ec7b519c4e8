package io.tamada.pg.health;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.WalSender;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Finds the standbys that are behind and acknowledge no WAL. Behind a firewall that drops packets,
/// both ends show such a connection as `streaming` until their timeouts expire.
final class StalledStandbys {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private record Position(String standby, Lsn flushed) {}

    private Map<Position, Long> sinceNanos = Map.of();

    /// Records a probe, and returns the application names of the stalled standbys.
    List<String> update(LocalPostgres seen, long now) {
        Map<Position, Long> behind = new HashMap<>();
        Set<String> stalled = new TreeSet<>();
        Set<String> healthy = new HashSet<>();
        if (seen instanceof LocalPostgres.Primary primary) {
            for (WalSender sender : primary.server().senders()) {
                Lsn flushed = sender.flush();
                long since = now;
                if (flushed != null && flushed.isBefore(primary.position())) {
                    Position position = new Position(sender.applicationName(), flushed);
                    since = sinceNanos.getOrDefault(position, now);
                    behind.put(position, since);
                }
                (now - since >= LIMIT.toNanos() ? stalled : healthy).add(sender.applicationName());
            }
        }
        sinceNanos = behind;
        // A standby that has reconnected may still have its old WAL sender.
        stalled.removeAll(healthy);
        return List.copyOf(stalled);
    }
}
