package io.tamada.node.doctor;

import io.tamada.ha.time.SystemTime;
import io.tamada.pg.guard.LeaseGuard;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Tries whether the lease guard can be started.
public interface GuardTrial {

    /// Returns why the guard cannot be started; null if it can.
    @Nullable String failure(Path dataDir);

    /// Starts a real guard on this host.
    static @Nullable String onThisHost(Path dataDir) {
        try {
            return LeaseGuard.trial(dataDir, new SystemTime());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
