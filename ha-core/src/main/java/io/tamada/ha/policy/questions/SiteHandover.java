package io.tamada.ha.policy.questions;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Observation;
import org.jspecify.annotations.Nullable;

/// Prevents data loss when a running cluster is demoted to a standby cluster. Before it stops, the
/// primary writes its name to [StandbyCluster#HANDOVER_FROM]. It removes the name when the other
/// site has all its WAL. Until then no member is rewound, and only an operator can give up that
/// WAL.
public final class SiteHandover {

    private SiteHandover() {}

    /// Whether this cluster may have WAL from before its demotion that the other site lacks.
    public static boolean isOpen(Observation seen) {
        return source(seen) != null && from(seen) != null;
    }

    public static @Nullable String from(Observation seen) {
        return StandbyCluster.handoverFrom(seen.settings().document());
    }

    /// Returns the remote source of the standby cluster; null if no host is configured.
    public static @Nullable Upstream source(Observation seen) {
        StandbyCluster remote = seen.settings().standbyCluster();
        return remote == null || remote.host() == null ? null : new Upstream.Remote(remote);
    }

    /// Returns the standby leader's alarm; null if there is none.
    public static @Nullable Finding problem(Observation seen) {
        return isOpen(seen)
                        && seen.lease() != null
                        && seen.postgres() instanceof LocalPostgres.Standby
                ? AlarmCode.SITE_HANDOVER_INCOMPLETE.finding(
                        "the other site is not known to have the last WAL of "
                                + from(seen)
                                + ", so its promotion may lose commits; this cluster keeps them and is not rewound",
                        "if the other site is still a standby cluster, wait for it or run promote-cluster here; to give the commits up, run: tamadactl edit-config -s "
                                + StandbyCluster.HANDOVER_FROM
                                + "=")
                : null;
    }
}
