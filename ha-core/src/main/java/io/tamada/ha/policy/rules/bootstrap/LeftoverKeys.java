package io.tamada.ha.policy.rules.bootstrap;

import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Deletes the keys of a previous cluster with the same name before `/initialize` identifies a new
/// one. Its timelines, positions and synchronous standbys would otherwise exclude the new members
/// from leadership.
final class LeftoverKeys {

    private LeftoverKeys() {}

    /// @return null if no key is left, or a deletion failed
    static @Nullable Decision delete(DecisionContext d, ClusterView view) {
        if (!d.hasNotFired(Rule.DELETE_LEFTOVER_KEY) && !d.wasApplied(Rule.DELETE_LEFTOVER_KEY)) {
            return null;
        }
        DcsKey key = first(view);
        if (key == null) {
            return null;
        }
        String name = key.toString().toLowerCase(Locale.ROOT);
        return d.delete(Rule.DELETE_LEFTOVER_KEY, key, Precondition.whatever(), name);
    }

    private static @Nullable DcsKey first(ClusterView view) {
        if (view.history() != null && !view.history().isEmpty()) {
            return DcsKey.HISTORY;
        }
        if (!view.status().equals(ClusterStatus.UNKNOWN)) {
            return DcsKey.STATUS;
        }
        if (view.sync().value().isActive()) {
            return DcsKey.SYNC;
        }
        if (!view.failsafe().value().isEmpty()) {
            return DcsKey.FAILSAFE;
        }
        return view.failover() != null ? DcsKey.FAILOVER : null;
    }
}
