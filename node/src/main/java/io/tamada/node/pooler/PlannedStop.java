package io.tamada.node.pooler;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.port.PostgresTask;

/// What a task on the leader means for the clients of PgBouncer.
enum PlannedStop {
    /// The server does not stop, or no server will take its clients.
    NONE,
    /// Clients are paused. A transaction that does not end may cancel the task.
    OPTIONAL,
    /// Clients are paused, and the task runs in any case.
    REQUIRED;

    static PlannedStop of(
            PostgresTask task, MemberName me, ClusterView view, ClusterSettings settings) {
        if (task instanceof PostgresTask.Restart restart) {
            return restart.upstream() == null ? OPTIONAL : REQUIRED;
        }
        if (!(task instanceof PostgresTask.Stop stop)) {
            return NONE;
        }
        Versioned<FailoverRequest> request = view.failover();
        return switch (stop.reason()) {
            case SWITCHOVER, BOUNDED_SWITCHOVER ->
                    request != null && request.value() instanceof FailoverRequest.Failover
                            ? REQUIRED
                            : OPTIONAL;
            case SHUTDOWN ->
                    me.equals(view.leaderName())
                                    && view.members().values().stream()
                                            .anyMatch(other ->
                                                    mayBecomeLeader(other, me, view, settings))
                            ? REQUIRED
                            : NONE;
            case UPGRADE -> OPTIONAL;
            default -> NONE;
        };
    }

    /// Whether another member may become the next leader. In doubt it returns true, which only
    /// makes clients wait for a limited time. The leader race makes the real decision.
    private static boolean mayBecomeLeader(
            MemberStatus other, MemberName me, ClusterView view, ClusterSettings settings) {
        return !other.name().equals(me)
                && other.isRunning()
                && !other.tags().noFailover()
                && (!settings.replication().isSynchronous()
                        || !me.equals(view.sync().value().leader())
                        || view.sync().value().lists(other.name()));
    }
}
