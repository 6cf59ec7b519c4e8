package io.tamada.rest.format;

import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;

/// Values derived from a status that several responses share. Has no side effects.
public final class StatusFacts {

    private StatusFacts() {}

    /// Returns the state name; `unknown` if PostgreSQL is running but not responding.
    static String state(HaStatus status) {
        return status.postgres() instanceof LocalPostgres.Unresponsive
                        && status.state() == PostgresState.RUNNING
                ? "unknown"
                : status.state().text();
    }

    public static boolean isRunning(HaStatus status) {
        return status.state() == PostgresState.RUNNING
                && !(status.postgres() instanceof LocalPostgres.Unresponsive);
    }

    /// Returns the role that PostgreSQL reports, or the engine's role if it did not respond.
    static MemberRole role(HaStatus status) {
        return switch (status.postgres()) {
            case LocalPostgres.Primary _ -> MemberRole.PRIMARY;
            case LocalPostgres.Standby _ ->
                    status.settings().isStandbyCluster() ? status.role() : MemberRole.REPLICA;
            case LocalPostgres.NoData _,
                    LocalPostgres.Stopped _,
                    LocalPostgres.Starting _,
                    LocalPostgres.Stopping _,
                    LocalPostgres.Unresponsive _ ->
                    status.role();
        };
    }

    public static boolean hasRole(HaStatus status, MemberRole role) {
        return role(status) == role;
    }

    /// Returns true for a replica listed in the `/sync` key, if the view is fresh and synchronous
    /// mode is on.
    public static boolean isListedInSync(HaStatus status, long now) {
        ClusterView view = status.view();
        return view != null
                && status.isViewFreshAt(now)
                && status.postgres() instanceof LocalPostgres.Standby
                && hasRole(status, MemberRole.REPLICA)
                && status.settings().replication().isSynchronous()
                && view.sync().value().lists(status.member().name());
    }

    public static boolean isSyncStandby(HaStatus status, long now) {
        return !status.settings().replication().isQuorum() && isListedInSync(status, now);
    }

    public static boolean isQuorumStandby(HaStatus status, long now) {
        return status.settings().replication().isQuorum() && isListedInSync(status, now);
    }

    /// Returns the leader's WAL position as known to this member; zero if unknown.
    public static Lsn clusterPosition(HaStatus status, long now) {
        ClusterView view = status.view();
        Lsn published =
                view != null && status.isViewFreshAt(now) ? view.status().optime() : Lsn.ZERO;
        return status.postgres() instanceof LocalPostgres.Standby standby
                        && standby.sourceEnd() != null
                ? Lsn.max(published, standby.sourceEnd())
                : published;
    }

    /// Returns the WAL position visible to queries; zero if PostgreSQL does not respond.
    public static Lsn position(HaStatus status) {
        return switch (status.postgres()) {
            case LocalPostgres.Primary primary -> primary.position();
            case LocalPostgres.Standby standby -> standby.replayed();
            case LocalPostgres.NoData _,
                    LocalPostgres.Stopped _,
                    LocalPostgres.Starting _,
                    LocalPostgres.Stopping _,
                    LocalPostgres.Unresponsive _ ->
                    Lsn.ZERO;
        };
    }

    /// Returns true if no member holds the lease, or if the view of the DCS is stale.
    static boolean isUnlocked(HaStatus status, long now) {
        ClusterView view = status.view();
        return view == null || !status.isViewFreshAt(now) || view.isLeaderless();
    }
}
