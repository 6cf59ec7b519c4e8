package io.tamada.simulator.sweep;

import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An event in one cluster. Up to the loss of a host, it takes the same course in every run.
///
/// @param frozen the member whose agent is frozen from the start of the event until after the loss;
///   null for none
record Course(Cluster cluster, Event event, @Nullable String frozen, long seed) {

    /// Returns its name, as in `three-members/quorum/150ms/switchover/none-frozen`.
    String name() {
        return "%s/%s/%sms/%s/%s-frozen"
                .formatted(
                        word(cluster.layout()),
                        word(cluster.mode()),
                        cluster.delayMillis(),
                        word(event),
                        Objects.requireNonNullElse(frozen, "none"));
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
