package io.tamada.rest.format;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.operations.health.RestartOrder;
import io.tamada.operations.protocol.JsonBinding.Inline;
import io.tamada.operations.protocol.LiveDocument;
import io.tamada.rest.internal.ProductVersion;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds the `/live` document for live displays: the remaining lease time, the running task and
/// the last decision. Has no side effects.
public final class LiveJson {

    private LiveJson() {}

    /// Returns the document for the present state of a member.
    public static LiveDocument of(HaNode node) {
        HaStatus status = node.status();
        ClusterView view = status.view();
        long now = node.time().nanos();
        Lsn position = StatusFacts.position(status);
        return new LiveDocument(
                node.time().wall(),
                status.scope(),
                status.member().name().value(),
                StatusFacts.state(status),
                StatusFacts.role(status).text(),
                position.isZero() ? null : position.toString(),
                view == null ? null : Objects.toString(view.leaderName(), null),
                status.settings().paused(),
                lease(status, now),
                new LiveDocument.Store(
                        status.storeReachable(),
                        view == null ? null : millis(now - status.viewAtNanos())),
                status.task(),
                status.taskDetail(),
                status.rule(),
                status.decision(),
                status.failsafeActive(),
                status.watchdogFailed(),
                status.alarm(),
                new Inline(Alarm.documents(status.alarms())),
                status.settings().problems(),
                restartOrder(view),
                ProductVersion.OWN,
                ProcessHandle.current().pid(),
                node.isServerOutdated().orElse(null),
                new LiveDocument.Config(
                        view == null || view.config() == null
                                ? ""
                                : view.config().revision().value(),
                        node.hasApplied(status),
                        status.pendingRestart().reasons()));
    }

    /// Returns the remaining lease time, or null if this member does not hold the lease.
    private static LiveDocument.@Nullable Lease lease(HaStatus status, long now) {
        Long expiry = status.leaseExpiryNanos();
        return expiry == null
                ? null
                : new LiveDocument.Lease(
                        Math.max(0, millis(expiry - now)),
                        status.settings().timings().ttl().toMillis());
    }

    /// Returns null if no member needs a restart.
    private static LiveDocument.@Nullable Restarts restartOrder(@Nullable ClusterView view) {
        List<RestartOrder> order = view == null ? List.of() : RestartOrder.pending(view);
        return order.isEmpty()
                ? null
                : new LiveDocument.Restarts(
                        order.stream().map(entry -> entry.member().name().value()).toList(),
                        RestartOrder.advice(order));
    }

    private static long millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis();
    }
}
