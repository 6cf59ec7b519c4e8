package io.tamada.pg.config.trial;

import io.tamada.pg.config.trial.ConfigTrialResult.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the changed settings that make a configuration fail, so that the other changes can take
/// effect. Two settings that fail only together are both found.
final class FailingChanges {

    /// Tries the configuration without some of its changes.
    interface Trial {
        /// @return null if it is acceptable, otherwise the first reason why not
        @Nullable String without(Set<String> changes) throws InterruptedException;
    }

    /// The maximum number of trials in each of the two searches. Changes that neither search has
    /// reached are rejected.
    private static final int TRIALS_MAX = 200;

    private FailingChanges() {}

    static List<Rejection> find(Set<String> changes, Trial trial) throws InterruptedException {
        List<Rejection> found = new ArrayList<>();
        Set<String> excluded = new TreeSet<>();
        int trials = 0;
        while (!excluded.containsAll(changes)) {
            String reason = trial.without(excluded);
            if (reason == null) {
                break;
            }
            Set<String> remaining = new TreeSet<>(changes);
            remaining.removeAll(excluded);
            Set<String> fixing = new TreeSet<>();
            Set<String> involved = new TreeSet<>();
            for (Set<String> unit : units(remaining)) {
                Set<String> more = new TreeSet<>(excluded);
                more.addAll(unit);
                String newReason = ++trials > TRIALS_MAX ? reason : trial.without(more);
                if (!reason.equals(newReason)) {
                    (newReason == null ? fixing : involved).addAll(unit);
                }
            }
            Set<String> blamed =
                    !fixing.isEmpty()
                            ? fixing
                            : !involved.isEmpty()
                                    ? involved
                                    : findByAddingBack(remaining, excluded, trial);
            if (blamed.isEmpty()) {
                // The failure has not recurred.
                break;
            }
            found.add(new Rejection(blamed, reason));
            excluded.addAll(blamed);
        }
        return found;
    }

    /// Finds the failing changes by adding the suspects back one at a time. This is needed when
    /// several changes fail with the same error, so that leaving out just one makes no difference.
    private static Set<String> findByAddingBack(
            Set<String> suspects, Set<String> excluded, Trial trial) throws InterruptedException {
        Set<String> held = new TreeSet<>(suspects);
        held.addAll(excluded);
        for (Set<String> unit : units(suspects).stream().limit(TRIALS_MAX).toList()) {
            held.removeAll(unit);
            if (trial.without(held) != null) {
                held.addAll(unit);
            }
        }
        held.removeAll(excluded);
        return held;
    }

    /// Groups the settings that must be tried together. A certificate works only with its key, so
    /// the TLS parameters form one group.
    private static List<Set<String>> units(Set<String> settings) {
        Map<String, Set<String>> units = new TreeMap<>();
        settings.forEach(name ->
                units.computeIfAbsent(name.startsWith("ssl") ? "ssl" : name, _ -> new TreeSet<>())
                        .add(name));
        return List.copyOf(units.values());
    }
}
