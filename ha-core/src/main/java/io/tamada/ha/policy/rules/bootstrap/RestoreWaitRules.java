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

/// Keeps members from bootstrapping a new cluster while another member is configured to restore it
/// from a backup.
///
/// Such a member publishes that in its member key. With an embedded DCS it can write the key only
/// once the other nodes run, so they first wait for the keys of all their partners.
public final class RestoreWaitRules {

    private static final Duration SOON = Duration.ofSeconds(1);

    /// The polling interval for partners, which write their keys as soon as the DCS has formed.
    private static final Duration PARTNER_POLL_INTERVAL = Duration.ofMillis(200);

    private RestoreWaitRules() {}

    /// @return null unless this member must not create the first data directory of the cluster
    static @Nullable Decision decide(DecisionContext d, ClusterView view) {
        boolean creates = d.seen.me().mayInitialize() || d.seen.me().cloneWithoutLeader();
        if (!creates
                || BootstrapState.clusterExists(view)
                || d.seen.facts().restores()
                || d.standbyCluster()) {
            return null;
        }
        // The partners are also checked during another member's bootstrap, so that nobody waits for
        // that member if it fails and exits.
        List<String> absent = List.of();
        if (!d.memory.bootstrap.founders().complete()) {
            if (!(d.outcome(Rule.ASK_PARTNERS) instanceof Outcome.OfPartners answer)) {
                return d.withMessage(new Decision.AskPartners(Rule.ASK_PARTNERS));
            }
            absent = answer.absent();
            if (absent.isEmpty()) {
                d.memory.bootstrap = d.memory.bootstrap.withAllPartnersSeen();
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
                : d.holdFor(
                        PARTNER_POLL_INTERVAL, Rule.WAIT_FOR_PARTNERS, String.join(", ", absent));
    }
}
