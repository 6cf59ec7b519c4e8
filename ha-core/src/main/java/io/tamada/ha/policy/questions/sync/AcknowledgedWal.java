package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.state.Streams;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds how much of a primary's WAL may hold acknowledged commits. Where commits wait for
/// standbys, the WAL that those have not confirmed holds none, so a candidate that lacks it loses
/// nothing.
public final class AcknowledgedWal {

    private static final Set<String> WAITING = Set.of("on", "remote_write", "remote_apply");

    private AcknowledgedWal() {}

    /// Returns the end of the WAL that may contain acknowledged commits; null if some commits may
    /// not wait for standbys.
    public static @Nullable Lsn end(DecisionInput k, ClusterView view, LocalPostgres.Primary p) {
        SyncNames names = SyncNames.parse(p.synchronousStandbyNames());
        if (!k.seen().settings().replication().isSynchronous()
                || names.number() == 0
                || names.hasWildcard()
                || !WAITING.contains(p.synchronousCommit())
                || k.seen().asynchronousDefaults()) {
            return null;
        }
        List<Lsn> confirmed =
                names.members().stream()
                        .map(name -> k.memory().replication().streams().of(name.value()))
                        .filter(Objects::nonNull)
                        .map(Streams.Stream::confirmed)
                        .sorted(Comparator.reverseOrder())
                        .toList();
        Lsn now = confirmed.size() < names.number() ? Lsn.ZERO : confirmed.get(names.number() - 1);
        return earlier(Lsn.max(now, published(k, view.status())), p.position());
    }

    /// Returns the previously published position, which is a lower limit because standbys
    /// disconnect and commits may not always have waited. A previous leader's position is capped at
    /// the point where this timeline forks from it.
    private static Lsn published(DecisionInput k, ClusterStatus status) {
        Lsn end = Objects.requireNonNullElse(status.acknowledged(), status.optime());
        var own = k.seen().data().lineage();
        return own.isKnown() && own.timeline() != status.lineage().timeline()
                ? earlier(end, own.promotions().getLast().at())
                : end;
    }

    private static Lsn earlier(Lsn one, Lsn other) {
        return one.isBefore(other) ? one : other;
    }
}
