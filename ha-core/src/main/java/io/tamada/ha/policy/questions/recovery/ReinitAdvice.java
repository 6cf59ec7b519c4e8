package io.tamada.ha.policy.questions.recovery;

import io.tamada.ha.model.internal.Values;
import io.tamada.ha.policy.Observation;

/// Builds the advice to reinitialize this member. The advice is given only for data that is known
/// to be unusable, and includes a warning if no other member is known to have its commits.
final class ReinitAdvice {
    private ReinitAdvice() {}

    static String command(Observation seen) {
        return "tamadactl reinit CLUSTER " + Values.shellWord(seen.me().name().value());
    }

    /// Returns the advice for data with WAL that the leader lacks.
    static String ofDiverged(Observation seen) {
        return "it may have commits that no other member has: save them or copy the data directory, and only then run: "
                + command(seen);
    }

    /// Returns the advice for data that cannot be started, and whose end of WAL is unknown.
    static String ofDamaged(Observation seen) {
        return seen.viewOrEmpty().isLeaderless()
                        || seen.viewOrEmpty().leader().isHeldBy(seen.me().name())
                ? "keep the data directory: no other member leads, so it may hold the only copy of the latest commits"
                : "copy the data directory if this member may have commits that the leader lacks, then run: "
                        + command(seen);
    }
}
