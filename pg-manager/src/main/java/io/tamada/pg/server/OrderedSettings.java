package io.tamada.pg.server;

import io.tamada.ha.model.ClusterSettings;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The settings that the engine has ordered for the configuration files.
public final class OrderedSettings {

    /// @param configured whether `cluster` comes from an order, and is not just the last known
    ///   configuration
    /// @param synchronousNames null if the user's value applies
    /// @param feedbackNeeded whether logical slots need `hot_standby_feedback`
    public record OrderedValues(
            ClusterSettings cluster,
            boolean configured,
            @Nullable String synchronousNames,
            boolean feedbackNeeded) {}

    private final AtomicReference<OrderedValues> orders =
            new AtomicReference<>(new OrderedValues(ClusterSettings.DEFAULT, false, null, false));

    private volatile List<String> slotsBehind = List.of();

    public OrderedValues current() {
        return orders.get();
    }

    public ClusterSettings cluster() {
        return current().cluster();
    }

    /// Uses the last known dynamic configuration until one is ordered.
    public void expect(ClusterSettings cluster) {
        orders.updateAndGet(o ->
                o.configured()
                        ? o
                        : new OrderedValues(
                                cluster, false, o.synchronousNames(), o.feedbackNeeded()));
    }

    /// Sets the dynamic configuration. If the first one ordered has no synchronous mode, the
    /// standby names that were found in the files are dropped.
    public void configure(ClusterSettings cluster) {
        orders.updateAndGet(o -> {
            boolean keepsNames = o.configured() || cluster.replication().isSynchronous();
            return new OrderedValues(
                    cluster, true, keepsNames ? o.synchronousNames() : null, o.feedbackNeeded());
        });
    }

    public void useSynchronousNames(@Nullable String names) {
        orders.updateAndGet(
                o -> new OrderedValues(o.cluster(), o.configured(), names, o.feedbackNeeded()));
    }

    /// Returns the slots of the quorum standbys that logical consumers should not wait for, the
    /// worst first.
    public List<String> slotsBehind() {
        return slotsBehind;
    }

    public void useSlotsBehind(List<String> slots) {
        slotsBehind = List.copyOf(slots);
    }

    /// @return true if this is a change
    public boolean needFeedback(boolean needed) {
        OrderedValues before =
                orders.getAndUpdate(o ->
                        new OrderedValues(
                                o.cluster(), o.configured(), o.synchronousNames(), needed));
        return before.feedbackNeeded() != needed;
    }
}
