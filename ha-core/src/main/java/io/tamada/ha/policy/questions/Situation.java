package io.tamada.ha.policy.questions;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.policy.FailsafePromise;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state that selects which rules apply. Each case holds only what its rules need.
///
/// The cases are checked in declaration order, and the first match applies.
public sealed interface Situation {

    /// The agent is shutting down.
    record Leaving(@Nullable ClusterView view) implements Situation {}

    /// The DCS is unreachable.
    record DcsUnreachable(String problem) implements Situation {}

    /// A background task is running.
    record Busy(ClusterView view, PostgresTask task, Duration elapsed) implements Situation {}

    /// This member is bootstrapping a new cluster.
    record Bootstrapping(ClusterView view) implements Situation {}

    /// There is no usable data.
    ///
    /// @param problem why the directory cannot be used; null if it is empty
    record NoData(ClusterView view, @Nullable String problem) implements Situation {}

    /// There is data, but no server is running.
    record Down(ClusterView view, LocalPostgres.Stopped postgres) implements Situation {}

    /// A server is running and this member holds the lease. Only this case carries the lease.
    record Leading(ClusterView view, HeldLease lease) implements Situation {}

    /// A server is running and another member is the leader, according to the DCS or by this
    /// member's failsafe consent.
    record Following(ClusterView view, MemberName leader) implements Situation {}

    /// A server is running and the cluster has no leader.
    record Leaderless(ClusterView view) implements Situation {}

    /// Classifies an observation.
    static Situation of(Observation seen) {
        ClusterView view = seen.view();
        if (seen.leaving()) {
            return new Leaving(view);
        }
        if (view == null) {
            return new DcsUnreachable(((StoreAnswer.Silent) seen.store()).problem());
        }
        if (seen.task() instanceof TaskView.Running(PostgresTask task, Duration elapsed, _)) {
            return new Busy(view, task, elapsed);
        }
        if (seen.memory().bootstrap().isRunning()) {
            return new Bootstrapping(view);
        }
        if (isUnfinishedBootstrap(seen, view)
                && !(seen.settings().paused() && seen.postgres().isUp())) {
            return new NoData(view, null);
        }
        return switch (seen.postgres()) {
            case LocalPostgres.NoData(String problem) -> new NoData(view, problem);
            case LocalPostgres.Stopped stopped -> new Down(view, stopped);
            case LocalPostgres.Starting _,
                    LocalPostgres.Stopping _,
                    LocalPostgres.Standby _,
                    LocalPostgres.Primary _,
                    LocalPostgres.Unresponsive _ ->
                    running(seen, view);
        };
    }

    private static Situation running(Observation seen, ClusterView view) {
        if (seen.lease() != null) {
            return new Leading(view, seen.lease());
        }
        return switch (view.leader()) {
            case LeaderKey.HeldBy(MemberName name, _, _) -> new Following(view, name);
            case LeaderKey.Free() -> withoutLeaderKey(seen, view);
        };
    }

    /// A primary that has this member's failsafe consent remains the leader until that consent
    /// expires.
    private static Situation withoutLeaderKey(Observation seen, ClusterView view) {
        if (seen.unexpiredConsent() instanceof FailsafePromise(var ping, _, _)) {
            return new Following(FailsafeView.withRequest(view, ping), ping.name());
        }
        return new Leaderless(view);
    }

    /// Whether the data is from a bootstrap that has to be resumed. Once the DCS has this system
    /// identifier, the cluster exists and the data is that of an ordinary member.
    static boolean isUnfinishedBootstrap(Observation seen, ClusterView view) {
        SystemId cluster = view.systemId();
        return seen.data().interrupted() == DataFacts.Interrupted.BOOTSTRAP
                && (cluster == null || !cluster.equals(seen.postgres().systemId()));
    }
}
