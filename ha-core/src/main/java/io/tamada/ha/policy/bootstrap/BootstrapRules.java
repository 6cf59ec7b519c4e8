package io.tamada.ha.policy.bootstrap;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Situation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.standby.Upstreams;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for bootstrapping a cluster and for creating replicas.
public final class BootstrapRules {

    private static final Duration SOON = Duration.ofSeconds(1);

    /// The data directory is empty or unreadable.
    public Decision decide(DecisionContext d, Situation.NoData s) {
        ClusterView view = s.view();
        if (d.seen.lease() != null && d.notYet(Rule.RELEASE_WITHOUT_DATA)) {
            return d.release(Rule.RELEASE_WITHOUT_DATA, null);
        }
        if (s.problem() != null) {
            return d.hold(Rule.DATA_UNREADABLE, s.problem());
        }
        if (!d.permits(Rule.CLONE)) {
            return d.hold(Rule.EMPTY_IN_PAUSE);
        }
        if (d.applied(Rule.WIN_BOOTSTRAP)) {
            return create(d);
        }
        if (view.isLeaderless()
                && view.initialization() instanceof Initialization.Absent
                && d.seen.me().mayInitialize()
                && !d.seen.me().tags().noFailover()
                && d.notYet(Rule.WIN_BOOTSTRAP)) {
            return d.write(
                    Rule.WIN_BOOTSTRAP, new DcsEntry.Initialize(null), Precondition.absent());
        }
        return cloneOrWait(d, view);
    }

    private static Decision create(DecisionContext d) {
        BootstrapState.enter(d, BootstrapState.Phase.CREATING);
        StandbyCluster source = d.seen.settings().standbyCluster();
        return source == null
                ? d.begin(Rule.BOOTSTRAP, new PostgresTask.Initialize())
                : d.begin(
                        Rule.BOOTSTRAP_STANDBY_LEADER,
                        new PostgresTask.Clone(new Upstream.Remote(source), false));
    }

    private static Decision cloneOrWait(DecisionContext d, ClusterView view) {
        if (d.seen.task() instanceof TaskView.Ended(_, TaskResult.Failed(String problem, _))) {
            return d.hold(Rule.CLONE_FAILED, problem);
        }
        MemberName leader = view.leaderName();
        if (leader != null && !leader.equals(d.me())) {
            Upstream source = Upstreams.cloneSource(d, view, leader);
            if (!source.isNone() && isReady(view.member(leader))) {
                return d.begin(Rule.CLONE, new PostgresTask.Clone(source, false), name(source));
            }
        }
        if (d.seen.me().cloneWithoutLeader()
                && !(view.initialization() instanceof Initialization.InProgress)) {
            return d.begin(
                    Rule.CLONE_WITHOUT_LEADER, new PostgresTask.Clone(Upstream.none(), false));
        }
        Decision claim = abandonedClaim(d, view);
        return claim != null ? claim : d.holdFor(SOON, Rule.WAIT_FOR_BOOTSTRAP);
    }

    /// The initialize key does not expire if its owner fails during bootstrap. It is deleted after
    /// no member has worked on the bootstrap for one ttl.
    private static @Nullable Decision abandonedClaim(DecisionContext d, ClusterView view) {
        boolean idle =
                view.isLeaderless()
                        && view.members().values().stream()
                                .allMatch(m -> m.state().equals(PostgresState.STOPPED.text()));
        Revision claim =
                idle && view.initialization() instanceof Initialization.InProgress(Revision at)
                        ? at
                        : null;
        return d.hasLasted(BootstrapState.idle(d, claim), d.ttl())
                        && claim != null
                        && d.notYet(Rule.BOOTSTRAP_ABANDONED)
                ? d.coordinate(
                        Rule.BOOTSTRAP_ABANDONED,
                        new CoordinationStep.Delete(DcsKey.INITIALIZE, Precondition.at(claim)))
                : null;
    }

    private static boolean isReady(@Nullable MemberStatus leader) {
        return leader != null && leader.isRunning();
    }

    private static String name(Upstream source) {
        return source instanceof Upstream.Member(MemberName name, _)
                ? name.toString()
                : "the remote source";
    }

    /// Runs the phases of the bootstrap after this member has acquired the initialize key.
    public Decision proceed(DecisionContext d, Situation.Bootstrapping s) {
        return switch (d.memory.bootstrap.phase()) {
            case NONE, CREATING -> interrupted(d);
            case STARTED -> started(d, s.view());
            case FINISHED -> finished(d, s.view());
            case FAILED -> failed(d);
        };
    }

    /// The bootstrap task is not running, and no result was recorded for it.
    private static Decision interrupted(DecisionContext d) {
        BootstrapState.enter(d, BootstrapState.Phase.FAILED);
        return failed(d);
    }

    private static Decision started(DecisionContext d, ClusterView view) {
        StandbyCluster source = d.seen.settings().standbyCluster();
        return switch (d.seen.postgres()) {
            case LocalPostgres.Primary _ ->
                    d.begin(Rule.POST_BOOTSTRAP, new PostgresTask.FinishBootstrap());
            case LocalPostgres.Standby _ when source != null -> {
                BootstrapState.enter(d, BootstrapState.Phase.FINISHED);
                yield finished(d, view);
            }
            case LocalPostgres.Stopped _ when source != null && !d.memory.start.recovering() ->
                    d.begin(
                            Rule.START_STANDBY_LEADER,
                            new PostgresTask.StartStandby(
                                    new Upstream.Remote(source), true, d.startTimeout()));
            case LocalPostgres.Standby standby when standby.replayPaused() -> {
                d.because(
                        "recovery is paused at its target: set recovery_target_action to promote, or call pg_wal_replay_resume()");
                yield d.holdFor(SOON, Rule.WAIT_FOR_RECOVERY_END);
            }
            case LocalPostgres.Starting _, LocalPostgres.Standby _ ->
                    d.holdFor(SOON, Rule.WAIT_FOR_RECOVERY_END);
            // A wrong password, or a pg_hba.conf that rejects the agent, is a permanent failure.
            case LocalPostgres.Unresponsive u ->
                    u.elapsed().compareTo(d.startTimeout()) < 0
                            ? d.holdFor(SOON, Rule.UNRESPONSIVE, u.problem())
                            : interrupted(d);
            case LocalPostgres.NoData _, LocalPostgres.Stopped _, LocalPostgres.Stopping _ ->
                    interrupted(d);
        };
    }

    /// Publishes the new cluster in the DCS: first the system identifier, then the configuration,
    /// then the leader key.
    private static Decision finished(DecisionContext d, ClusterView view) {
        LocalPostgres.Server server = d.seen.postgres().running();
        if (server == null || belongsToAnother(d)) {
            return interrupted(d);
        }
        if (d.outcome(Rule.BOOTSTRAP_GUARD) instanceof Outcome.OfGuard(boolean ok) && !ok) {
            return interrupted(d);
        }
        if (d.notYet(Rule.BOOTSTRAP_GUARD)) {
            return d.said(new Decision.Guard(Rule.BOOTSTRAP_GUARD, true));
        }
        if (d.notYet(Rule.BOOTSTRAP_IDENTITY)) {
            Decision leftover = view.systemId() == null ? LeftoverKeys.delete(d, view) : null;
            if (leftover != null) {
                return leftover;
            }
            return d.write(
                    Rule.BOOTSTRAP_IDENTITY,
                    new DcsEntry.Initialize(server.systemId()),
                    unlessFinishedElsewhere(d));
        }
        if (d.applied(Rule.BOOTSTRAP_IDENTITY) && d.notYet(Rule.BOOTSTRAP_CONFIG)) {
            return d.write(
                    Rule.BOOTSTRAP_CONFIG,
                    new DcsEntry.Config(d.seen.ownConfig()),
                    Precondition.whatever());
        }
        if (d.applied(Rule.BOOTSTRAP_CONFIG) && d.notYet(Rule.BOOTSTRAP_LEAD)) {
            return d.acquire(Rule.BOOTSTRAP_LEAD, LeaseRequest.Mode.TAKE);
        }
        if (d.granted(Rule.BOOTSTRAP_LEAD)) {
            BootstrapState.enter(d, BootstrapState.Phase.NONE);

            MemberRole role = d.standbyCluster() ? MemberRole.STANDBY_LEADER : MemberRole.PRIMARY;
            return d.operate(Rule.BOOTSTRAPPED, new PostgresOrder.AssumeRole(role));
        }
        return d.holdFor(SOON, Rule.BOOTSTRAP_TELL_AGAIN);
    }

    /// Two members can bootstrap at the same time if the first was presumed dead. The first to
    /// finish sets the system identifier.
    private static Precondition unlessFinishedElsewhere(DecisionContext d) {
        if (!(d.seen.store() instanceof StoreAnswer.Seen(ClusterView view))) {
            return Precondition.whatever();
        }
        return switch (view.initialization()) {
            case Initialization.Absent() -> Precondition.absent();
            case Initialization.InProgress(Revision claim) -> Precondition.at(claim);
            case Initialization.Done _, Initialization.Unreadable _ -> Precondition.whatever();
        };
    }

    /// Whether another cluster appeared during the bootstrap, because an operator cleared the key
    /// or a member with data claimed it.
    private static boolean belongsToAnother(DecisionContext d) {
        if (!(d.seen.store() instanceof StoreAnswer.Seen(ClusterView view))) {
            return false;
        }
        MemberName leader = view.leaderName();
        boolean anotherLeads = leader != null && !leader.equals(d.me());
        SystemId mine = d.seen.postgres().systemId();
        SystemId theirs = view.systemId();
        return anotherLeads || (mine != null && theirs != null && !mine.equals(theirs));
    }

    private static Decision failed(DecisionContext d) {
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask.DiscardBootstrap _, _)) {
            return d.said(new Decision.Exit(Rule.BOOTSTRAP_FAILED, 1));
        }
        if (d.notYet(Rule.BOOTSTRAP_CANCEL) && !belongsToAnother(d)) {
            return d.coordinate(
                    Rule.BOOTSTRAP_CANCEL,
                    new CoordinationStep.Delete(DcsKey.INITIALIZE, Precondition.whatever()));
        }
        return d.begin(Rule.BOOTSTRAP_DISCARD, new PostgresTask.DiscardBootstrap());
    }
}
