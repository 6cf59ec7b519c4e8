package io.tamada.ha.policy.rules.leader;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.SiteHandover;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.Divergence;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules that begin and end a [SiteHandover].
public final class SiteHandoverRules {

    private static final Duration SOON = Duration.ofMillis(500);

    private SiteHandoverRules() {}

    /// @return null if the primary may stop
    static @Nullable Decision begin(DecisionContext d, ClusterView view) {
        Versioned<ConfigDocument> config = view.config();
        if (config == null
                || SiteHandover.source(d.seen) == null
                || d.me().value().equals(StandbyCluster.handoverFrom(config.value()))) {
            return null;
        }
        return d.hasNotFired(Rule.BEGIN_SITE_HANDOVER)
                ? write(d, Rule.BEGIN_SITE_HANDOVER, config, d.me().value())
                : d.holdFor(SOON, Rule.BEGIN_SITE_HANDOVER);
    }

    /// Ends the handover of this member, if the other site has its WAL.
    public static @Nullable Decision confirm(DecisionContext d, ClusterView view) {
        Versioned<ConfigDocument> config = view.config();
        Upstream source = SiteHandover.source(d.seen);
        if (config == null
                || source == null
                || !d.me().value().equals(SiteHandover.from(d.seen))
                || !(d.seen.postgres() instanceof LocalPostgres.Standby standby)
                || standby.isReplayingLocalWal()
                || !d.hasNotFired(Rule.END_SITE_HANDOVER)) {
            return null;
        }
        if (!source.equals(d.seen.evidence().compared())) {
            return d.withMessage(new Decision.Compare(Rule.COMPARE_WITH_LEADER, source));
        }
        return d.seen.evidence().divergence() instanceof Divergence.None
                ? write(d, Rule.END_SITE_HANDOVER, config, null)
                : null;
    }

    private static Decision write(
            DecisionContext d, Rule rule, Versioned<ConfigDocument> config, @Nullable String from) {
        return d.write(
                rule,
                new DcsEntry.Config(config.value().with(StandbyCluster.HANDOVER_FROM, from)),
                Precondition.at(config.revision()));
    }
}
