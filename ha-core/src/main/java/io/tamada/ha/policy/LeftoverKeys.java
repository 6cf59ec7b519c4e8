package io.tamada.ha.policy;

import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Deletes the keys of an earlier incarnation of the cluster before `/initialize` names a new one.
/// Its timelines, positions and synchronous standbys would otherwise bar the new members from
/// leading.
final class LeftoverKeys {

    private LeftoverKeys() {}

    /// @return null when none is left, or one could not be deleted
    static @Nullable Decision delete(Deliberation d, ClusterView view) {
        if (!d.notYet(Rule.DELETE_LEFTOVER_KEY) && !d.applied(Rule.DELETE_LEFTOVER_KEY)) {
            return null;
        }
        DcsKey key = first(view);
        d.memory.dcs = d.memory.dcs.seeing(ClusterView.EMPTY);
        return key == null
                ? null
                : d.coordinate(
                        Rule.DELETE_LEFTOVER_KEY,
                        new CoordinationStep.Delete(key, Precondition.whatever()),
                        key.toString().toLowerCase(Locale.ROOT));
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
