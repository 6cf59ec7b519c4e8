package io.tamada.ha.policy.rules.bootstrap;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.BootstrapState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// While a member is set to restore the cluster, no other member creates one.
///
/// Such a member says so in its key. With an embedded DCS it can write that key only once the
/// others run, so they first wait for the keys of their partners.
public final class RestoreFirst {

    private static final Duration SOON = Duration.ofSeconds(1);

    /// Partners that have just formed the DCS write their keys at once.
    private static final Duration SOONER = Duration.ofMillis(200);

    private RestoreFirst() {}

    /// @return null unless this member must not create the first data directory of the cluster
    static @Nullable Decision decide(DecisionContext d, ClusterView view) {
        boolean creates = d.seen.me().mayInitialize() || d.seen.me().cloneWithoutLeader();
        if (!creates
                || BootstrapState.clusterExists(view)
                || d.seen.facts().restores()
                || d.standbyCluster()) {
            return null;
        }
        // Asked during another member's bootstrap too, so that its exit after a failure blocks
        // nobody.
        List<String> absent = List.of();
        if (!d.memory.bootstrap.founders().complete()) {
            if (!(d.outcome(Rule.ASK_PARTNERS) instanceof Outcome.OfPartners answer)) {
                return d.said(new Decision.AskPartners(Rule.ASK_PARTNERS));
            }
            absent = answer.absent();
            if (absent.isEmpty()) {
                d.memory.bootstrap = d.memory.bootstrap.allFoundersSeen();
            }
        }
        if (!(view.initialization() instanceof Initialization.Absent)) {
            return null;
        }
        Set<MemberName> restoring = d.memory.bootstrap.founders().restoring();
        if (!restoring.isEmpty()) {
            return d.holdFor(
                    SOON,
                    Rule.WAIT_FOR_RESTORE,
                    restoring.stream()
                            .map(MemberName::value)
                            .sorted()
                            .collect(Collectors.joining(", ")));
        }
        return absent.isEmpty()
                ? null
                : d.holdFor(SOONER, Rule.WAIT_FOR_PARTNERS, String.join(", ", absent));
    }
}
