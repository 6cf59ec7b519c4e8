package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.ClientException;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.model.internal.Errors;
import java.time.Duration;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Waits until a cluster is healthy.
public final class HealthWait {

    private static final Duration POLL = Duration.ofMillis(500);

    /// The minimum time for the call, so that even a very short wait can check the health once.
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(5);

    private final ClusterAccess access;
    private String last = "";

    private HealthWait(ClusterAccess access) {
        this.access = access;
    }

    /// @param callTimeout the client's timeout; null for none
    public static OperationResult await(
            ClusterAccess shared, Duration limit, @Nullable Duration callTimeout) {
        Duration own = limit.compareTo(TIMEOUT_MIN) > 0 ? limit : TIMEOUT_MIN;
        ClusterAccess access =
                shared.limited(
                        callTimeout != null && callTimeout.compareTo(own) < 0 ? callTimeout : own);
        HealthWait wait = new HealthWait(access);
        return access.await(
                        "Waiting until the cluster is healthy",
                        access.dcs().limit().cap(limit),
                        POLL,
                        wait::isHealthy)
                ? Results.unchanged(wait.last)
                : Results.unknown(Reason.TIMED_OUT, Changed.NO, wait.last);
    }

    private boolean isHealthy() {
        boolean healthy = false;
        String seen;
        try {
            ClusterHealth health = access.health(access.dcs().read());
            healthy = health.state() == ClusterHealth.State.HEALTHY;
            seen =
                    "The cluster is "
                            + health.summary()
                            + health.reasons().stream()
                                    .map(reason ->
                                            "\n" + reason.about() + ": " + reason.alarm().text())
                                    .collect(Collectors.joining());
        } catch (ClientException.Unavailable e) {
            seen = Errors.text(e);
        }
        // Keep the previous verdict if the timeout has cut this check short, because healthy
        // members would appear unreachable in it.
        if (healthy || last.isEmpty() || !access.dcs().limit().hasPassed()) {
            last = seen;
        }
        return healthy;
    }
}
