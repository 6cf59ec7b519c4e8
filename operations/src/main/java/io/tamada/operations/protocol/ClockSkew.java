package io.tamada.operations.protocol;

import java.time.Duration;

/// How far the clocks of two members may be apart. Schedules, logs and backups compare their
/// timestamps; leases do not.
public final class ClockSkew {
    public static final Duration LIMIT = Duration.ofSeconds(1);

    private ClockSkew() {}
}
