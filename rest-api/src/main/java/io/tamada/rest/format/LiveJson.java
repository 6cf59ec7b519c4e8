package io.tamada.rest.format;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.Lsn;
import io.tamada.operations.health.RestartOrder;
import io.tamada.rest.internal.ProductVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds the `/live` document for live displays: the remaining lease time, the running task and
/// the last decision. Has no side effects.
public final class LiveJson {

    private LiveJson() {}

    /// @param pid the agent's process ID
    public static Map<String, @Nullable Object> of(
            HaStatus status, Instant wall, long now, long pid) {
        Map<String, @Nullable Object> doc = new LinkedHashMap<>();
        doc.put("at", Timestamps.iso(wall));
        doc.put("scope", status.scope());
        doc.put("name", status.member().name().value());
        doc.put("state", StatusFacts.state(status));
        doc.put("role", StatusFacts.role(status).text());
        Lsn position = StatusFacts.position(status);
        doc.put("lsn", position.isZero() ? null : position.toString());
        doc.put("leader", leader(status.view()));
        doc.put("paused", status.settings().paused());
        doc.put("lease", lease(status, now));
        Map<String, @Nullable Object> store = new LinkedHashMap<>();
        store.put("reachable", status.storeReachable());
        store.put("age_ms", status.view() == null ? null : millis(now - status.viewAtNanos()));
        doc.put("store", store);
        doc.put("task", status.task());
        doc.put("task_detail", status.taskDetail());
        doc.put("rule", status.rule());
        doc.put("decision", status.decision());
        doc.put("failsafe_active", status.failsafeActive());
        doc.put("watchdog_failed", status.watchdogFailed());
        doc.put("alarm", status.alarm());
        doc.putAll(Alarm.documents(status.alarms()));
        doc.put("configuration_problems", List.copyOf(status.settings().problems()));
        doc.put("restart_order", restartOrder(status.view()));
        doc.put("version", ProductVersion.OWN);
        doc.put("pid", pid);
        return doc;
    }

    /// Returns which dynamic configuration the member has, and whether it is applied. The
    /// configuration is identified by the revision of its key, because a hash of the content would
    /// help to guess the secrets in it.
    public static Map<String, Object> config(HaStatus status, boolean applied) {
        ClusterView view = status.view();
        Map<String, Object> config = new LinkedHashMap<>();
        config.put(
                "revision",
                view == null || view.config() == null ? "" : view.config().revision().value());
        config.put("applied", applied);
        config.put("pending_restart_reason", StatusJson.reasons(status.pendingRestart()));
        return config;
    }

    /// Returns the remaining lease time, or null if this member does not hold the lease.
    private static @Nullable Map<String, Object> lease(HaStatus status, long now) {
        Long expiry = status.leaseExpiryNanos();
        return expiry == null
                ? null
                : Map.of(
                        "remaining_ms", Math.max(0, millis(expiry - now)),
                        "ttl_ms", status.settings().timings().ttl().toMillis());
    }

    /// Returns null if no member needs a restart.
    private static @Nullable Map<String, Object> restartOrder(@Nullable ClusterView view) {
        List<RestartOrder> order = view == null ? List.of() : RestartOrder.pending(view);
        return order.isEmpty()
                ? null
                : new TreeMap<>(
                        Map.of(
                                "members",
                                order.stream().map(entry -> entry.member().name().value()).toList(),
                                "message",
                                RestartOrder.advice(order)));
    }

    private static @Nullable String leader(@Nullable ClusterView view) {
        return view != null && view.leader() instanceof LeaderKey.HeldBy(var name, _, _)
                ? name.value()
                : null;
    }

    private static long millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis();
    }
}
