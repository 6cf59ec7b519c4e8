package io.tamada.ha.policy.questions.standby;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Observation;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps a standby whose data was replaced with a copy from being trusted too early. `/sync` lists
/// members by name, but it was the previous data that confirmed the commits. Strict mode keeps its
/// last standby in `/sync` even while that standby is restored from a backup. Such a copy is not
/// promoted and has no vote until it has all WAL that the leader had when the copy connected. The
/// same applies to a standby with a gap in its WAL, until the gap is filled.
public final class CopiedData {

    private CopiedData() {}

    /// Whether `/sync` lists this member although its data may lack commits that it confirmed. A
    /// member outside `/sync` is added only after it has caught up.
    public static boolean isBehind(Observation seen) {
        if (!(seen.facts().copied() || seen.facts().walGap())
                || seen.postgres() instanceof LocalPostgres.Primary
                || seen.settings().isStandbyCluster()) {
            return false;
        }
        ClusterView view = seen.view();
        if (view != null && !view.sync().value().includes(seen.me().name())) {
            return false;
        }
        Lsn target = catchUpPosition(seen);
        return seen.facts().walGap()
                || target == null
                || !(seen.postgres() instanceof LocalPostgres.Standby own)
                || own.position().isBefore(target);
    }

    /// Returns the position that a copy must reach: the first end of WAL that the leader reported
    /// on this stream. A later position might never be reached on a busy database.
    ///
    /// @return null unless a copy streams from the leader
    public static @Nullable Lsn catchUpPosition(Observation seen) {
        return seen.facts().copied()
                        && seen.postgres() instanceof LocalPostgres.Standby own
                        && own.isStreaming()
                        && own.sourceEnd() != null
                        && own.upstream() instanceof Upstream.Member source
                        && seen.viewOrEmpty().leader().isHeldBy(source.name())
                ? Objects.requireNonNullElse(seen.memory().standby().catchUpTo(), own.sourceEnd())
                : null;
    }
}
