package io.tamada.ha.policy.leader;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.port.Divergence;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Makes the demotion of a running cluster lossless. Before it stops, the primary names itself in
/// [StandbyCluster#HANDOVER_FROM]. It removes its name when the other site has all its WAL. Until
/// then no member is rewound, and only an operator can give that WAL up.
public final class SiteHandover {

    private static final Duration SOON = Duration.ofMillis(500);

    private SiteHandover() {}

    /// Whether this cluster may have WAL from before its demotion that the other site lacks.
    public static boolean isOpen(Observation seen) {
        return source(seen) != null && from(seen) != null;
    }

    private static @Nullable String from(Observation seen) {
        return StandbyCluster.handoverFrom(seen.settings().document());
    }

    /// Returns null if there is no server to ask.
    private static @Nullable Upstream source(Observation seen) {
        StandbyCluster remote = seen.settings().standbyCluster();
        return remote == null || remote.host() == null ? null : new Upstream.Remote(remote);
    }

    /// @return null if the primary may stop
    static @Nullable Decision begin(DecisionContext d, ClusterView view) {
        Versioned<ConfigDocument> config = view.config();
        if (config == null
                || source(d.seen) == null
                || d.me().value().equals(StandbyCluster.handoverFrom(config.value()))) {
            return null;
        }
        return d.notYet(Rule.BEGIN_SITE_HANDOVER)
                ? write(d, Rule.BEGIN_SITE_HANDOVER, config, d.me().value())
                : d.holdFor(SOON, Rule.BEGIN_SITE_HANDOVER);
    }

    /// Ends the handover of this member, if the other site has its WAL.
    public static @Nullable Decision confirm(DecisionContext d, ClusterView view) {
        Versioned<ConfigDocument> config = view.config();
        Upstream source = source(d.seen);
        if (config == null
                || source == null
                || !d.me().value().equals(from(d.seen))
                || !(d.seen.postgres() instanceof LocalPostgres.Standby standby)
                || standby.isReplayingOwn()
                || !d.notYet(Rule.END_SITE_HANDOVER)) {
            return null;
        }
        if (!source.equals(d.seen.evidence().compared())) {
            return d.said(new Decision.Compare(Rule.COMPARE_WITH_LEADER, source));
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

    /// Returns the standby leader's alarm; null if there is none.
    public static @Nullable Problem problem(Observation seen) {
        return isOpen(seen)
                        && seen.lease() != null
                        && seen.postgres() instanceof LocalPostgres.Standby
                ? AlarmCode.SITE_HANDOVER_INCOMPLETE.problem(
                        "the other site is not known to have the last WAL of "
                                + from(seen)
                                + ", so its promotion may lose commits; this cluster keeps them and is not rewound",
                        "if the other site is still a standby cluster, wait for it or run promote-cluster here; to give the commits up, run: tamadactl edit-config -s "
                                + StandbyCluster.HANDOVER_FROM
                                + "=")
                : null;
    }
}
