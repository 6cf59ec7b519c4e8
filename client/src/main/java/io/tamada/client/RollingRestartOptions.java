package io.tamada.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The options of a rolling restart.
///
/// @param all restart every member, even if it needs no restart
/// @param olderThan also restart members whose PostgreSQL is older than this version, such as
///   `17.2`; null for none. Tamada members report a newly installed version themselves; Patroni
///   members do not.
/// @param timeout how long each member may take to stream again and catch up
public record RollingRestartOptions(boolean all, @Nullable String olderThan, Duration timeout) {

    /// Restarts members with a pending restart or a newly installed PostgreSQL version, with a
    /// timeout of five minutes for each.
    public static final RollingRestartOptions NEEDED =
            new RollingRestartOptions(false, null, Duration.ofMinutes(5));
}
