package io.tamada.ha.policy.questions.recovery;

import io.tamada.ha.model.internal.Values;
import io.tamada.ha.policy.Observation;

/// The advice to replace this member's data. It is given only for data that is known to be
/// unusable, and says so if no other member is known to have its commits.
final class Replacement {
    private Replacement() {}

    static String command(Observation seen) {
        return "tamadactl reinit CLUSTER " + Values.shellWord(seen.me().name().value());
    }

    /// For data with WAL that the leader lacks.
    static String ofDiverged(Observation seen) {
        return "it may have commits that no other member has: save them or copy the data directory, and only then run: "
                + command(seen);
    }

    /// For data that cannot be started, and of which it is unknown where its WAL ends.
    static String ofDamaged(Observation seen) {
        return seen.viewOrEmpty().isLeaderless()
                        || seen.viewOrEmpty().leader().isHeldBy(seen.me().name())
                ? "keep the data directory: no other member leads, so it may hold the only copy of the latest commits"
                : "copy the data directory if this member may have commits that the leader lacks, then run: "
                        + command(seen);
    }
}
