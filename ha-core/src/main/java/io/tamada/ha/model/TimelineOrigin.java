package io.tamada.ha.model;

import java.util.List;

/// Records whether the cluster has authorized the promotion that began a timeline. PostgreSQL's
/// files do not show that, and a DCS that is restored from a backup forgets it.
///
/// @param authorized true if it was made under the leader lease or adopted; false if the server was
///   promoted by other means
public record TimelineOrigin(Lineage.Promotion promotion, boolean authorized) {

    /// Whether this is the origin of the lineage's latest timeline.
    public boolean describes(Lineage lineage) {
        return lineage.timeline() == promotion.timeline().value()
                && !lineage.conflictsWith(new Lineage(List.of(promotion)));
    }
}
