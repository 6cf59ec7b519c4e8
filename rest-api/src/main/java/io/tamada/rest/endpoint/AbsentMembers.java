package io.tamada.rest.endpoint;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.operations.health.HealthFacts;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// Remembers the names of members that have left, because the DCS keeps only the names of their
/// slots.
final class AbsentMembers implements AutoCloseable {

    private static final int NAMES_MAX = 100;

    private final SequencedSet<MemberName> seen = new LinkedHashSet<>();
    private final Subscription events;

    AbsentMembers(HaNode node) {
        events =
                node.listen(event -> {
                    if (event instanceof HaEvent.MemberChanged changed) {
                        remember(changed.name());
                    }
                });
    }

    private synchronized void remember(MemberName name) {
        seen.addLast(name);
        if (seen.size() > NAMES_MAX) {
            seen.removeFirst();
        }
    }

    /// Returns the names of the members that have left and still have slots.
    synchronized List<String> in(HaStatus status) {
        ClusterView view = status.view();
        return view == null
                ? List.of()
                : seen.stream()
                        .filter(name ->
                                view.member(name) == null
                                        && HealthFacts.hasSlot(view, status.settings(), name))
                        .map(MemberName::value)
                        .toList();
    }

    @Override
    public void close() {
        events.close();
    }
}
