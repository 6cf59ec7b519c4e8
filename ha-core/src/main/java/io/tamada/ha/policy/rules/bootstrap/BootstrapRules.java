package io.tamada.ha.policy.rules.bootstrap;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.BootstrapState;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules for bootstrapping a cluster and for creating replicas.
public record BootstrapRules(DecisionContext d, ClusterView view) {

    private static final Duration SOON = Duration.ofSeconds(1);

    /// Decides for a member whose data directory is empty or unreadable.
    public Decision decide(@Nullable String problem) {
        if (d.mayRelease(Rule.RELEASE_WITHOUT_DATA)) {
            return d.release(Rule.RELEASE_WITHOUT_DATA, null);
        }
        if (problem != null) {
            return d.hold(Rule.DATA_UNREADABLE, problem);
        }
        if (!d.permits(Rule.CLONE)) {
            return d.hold(Rule.EMPTY_IN_PAUSE);
        }
        if (d.wasApplied(Rule.WIN_BOOTSTRAP)) {
            return create();
        }
        Decision restore = RestoreWaitRules.decide(d, view);
        if (restore != null) {
            return restore;
        }
        if (view.isLeaderless()
                && view.initialization() instanceof Initialization.Absent
                && d.seen.me().mayInitialize()
                && !d.seen.me().tags().noFailover()
                && d.hasNotFired(Rule.WIN_BOOTSTRAP)) {
            return d.write(
                    Rule.WIN_BOOTSTRAP, new DcsEntry.Initialize(null), Precondition.absent());
        }
        return cloneOrWait();
    }

    private Decision create() {
        d.memory.bootstrap = d.memory.bootstrap.enter(BootstrapState.Phase.CREATING);
        StandbyCluster source = d.seen.settings().standbyCluster();
        return source == null
                ? d.begin(Rule.BOOTSTRAP, new PostgresTask.Initialize())
                : d.begin(
                        Rule.BOOTSTRAP_STANDBY_LEADER,
                        new PostgresTask.Clone(new Upstream.Remote(source), false));
    }

    private Decision cloneOrWait() {
        String problem = d.seen.failureOf(PostgresTask.class);
        if (problem != null) {
            return d.hold(Rule.CLONE_FAILED, problem);
        }
        MemberName leader = view.leaderName();
        if (leader != null && !leader.equals(d.me())) {
            Upstream source = Upstreams.cloneSource(d, view, leader);
            if (!source.isNone() && Upstreams.isRunning(view, leader)) {
                return d.begin(
                        Rule.CLONE, new PostgresTask.Clone(source, false), Upstreams.name(source));
            }
        }
        if (d.seen.me().cloneWithoutLeader()
                && !(view.initialization() instanceof Initialization.InProgress)) {
            return d.begin(
                    Rule.CLONE_WITHOUT_LEADER, new PostgresTask.Clone(Upstream.none(), false));
        }
        Decision claim = deleteAbandonedInitializeKey();
        return claim != null ? claim : d.holdFor(SOON, Rule.WAIT_FOR_BOOTSTRAP);
    }

    /// Deletes the initialize key of an abandoned bootstrap, after no member has worked on it for
    /// one ttl. The key does not expire when its owner fails.
    private @Nullable Decision deleteAbandonedInitializeKey() {
        boolean idle =
                view.isLeaderless()
                        && view.members().values().stream()
                                .allMatch(m -> m.state().equals(PostgresState.STOPPED.text()));
        Revision claim =
                idle && view.initialization() instanceof Initialization.InProgress(Revision at)
                        ? at
                        : null;
        d.memory.bootstrap = d.memory.bootstrap.idle(d.seen, claim);
        BootstrapState.IdleClaim known = d.memory.bootstrap.idleClaim();
        return known != null
                        && d.hasElapsed(known.sinceNanos(), d.ttl())
                        && d.hasNotFired(Rule.BOOTSTRAP_ABANDONED)
                ? d.delete(
                        Rule.BOOTSTRAP_ABANDONED, DcsKey.INITIALIZE, Precondition.at(known.claim()))
                : null;
    }

    /// Runs the phases of the bootstrap after this member has acquired the initialize key.
    public Decision proceed() {
        return switch (d.memory.bootstrap.phase()) {
            case NONE, CREATING -> interrupted();
            case STARTED -> started();
            case FINISHED -> finished();
            case FAILED -> failed();
        };
    }

    /// Handles a bootstrap that has ended without a result, or cannot continue, as a failure.
    private Decision interrupted() {
        d.memory.bootstrap = d.memory.bootstrap.enter(BootstrapState.Phase.FAILED);
        return failed();
    }

    private Decision started() {
        StandbyCluster source = d.seen.settings().standbyCluster();
        return switch (d.seen.postgres()) {
            case LocalPostgres.Primary _ ->
                    d.begin(Rule.POST_BOOTSTRAP, new PostgresTask.FinishBootstrap());
            case LocalPostgres.Standby _ when source != null -> {
                d.memory.bootstrap = d.memory.bootstrap.enter(BootstrapState.Phase.FINISHED);
                yield finished();
            }
            case LocalPostgres.Stopped _ when source != null && !d.memory.start.recovering() ->
                    d.startStandby(Rule.START_STANDBY_LEADER, new Upstream.Remote(source), true);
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
                            : interrupted();
            case LocalPostgres.NoData _, LocalPostgres.Stopped _, LocalPostgres.Stopping _ ->
                    interrupted();
        };
    }

    /// Publishes the new cluster in the DCS: first the system identifier, then the configuration,
    /// then the leader key.
    private Decision finished() {
        LocalPostgres.Server server = d.seen.postgres().running();
        if (server == null || belongsToAnother()) {
            return interrupted();
        }
        if (d.outcome(Rule.BOOTSTRAP_GUARD) instanceof Outcome.OfGuard(boolean ok) && !ok) {
            return interrupted();
        }
        if (d.hasNotFired(Rule.BOOTSTRAP_GUARD)) {
            return d.withMessage(new Decision.Guard(Rule.BOOTSTRAP_GUARD, true));
        }
        if (d.hasNotFired(Rule.BOOTSTRAP_IDENTITY)) {
            var identity = new DcsEntry.Initialize(server.systemId());
            Precondition when = unlessFinishedElsewhere(view);
            Decision leftover = view.systemId() == null ? LeftoverKeys.delete(d, view) : null;
            return leftover != null ? leftover : d.write(Rule.BOOTSTRAP_IDENTITY, identity, when);
        }
        if (d.wasApplied(Rule.BOOTSTRAP_IDENTITY) && d.hasNotFired(Rule.BOOTSTRAP_CONFIG)) {
            return d.overwrite(Rule.BOOTSTRAP_CONFIG, new DcsEntry.Config(d.seen.ownConfig()));
        }
        if (d.wasApplied(Rule.BOOTSTRAP_CONFIG) && d.hasNotFired(Rule.BOOTSTRAP_LEAD)) {
            return d.acquire(Rule.BOOTSTRAP_LEAD, LeaseRequest.Mode.TAKE);
        }
        if (d.wasGranted(Rule.BOOTSTRAP_LEAD)) {
            d.memory.bootstrap = d.memory.bootstrap.enter(BootstrapState.Phase.NONE);

            MemberRole role = d.standbyCluster() ? MemberRole.STANDBY_LEADER : MemberRole.PRIMARY;
            return d.operate(Rule.BOOTSTRAPPED, new PostgresOrder.AssumeRole(role));
        }
        return d.holdFor(SOON, Rule.BOOTSTRAP_TELL_AGAIN);
    }

    /// Returns the precondition for writing the system identifier to the initialize key. Two
    /// members can bootstrap at the same time if the first was presumed dead, and the first to
    /// finish sets the identifier.
    static Precondition unlessFinishedElsewhere(ClusterView view) {

        return switch (view.initialization()) {
            case Initialization.Absent() -> Precondition.absent();
            case Initialization.InProgress(Revision claim) -> Precondition.at(claim);
            case Initialization.Done _, Initialization.Unreadable _ -> Precondition.whatever();
        };
    }

    /// Whether another cluster appeared during the bootstrap, because an operator cleared the key
    /// or a member with data claimed it.
    private boolean belongsToAnother() {

        SystemId mine = d.seen.postgres().systemId();
        SystemId theirs = view.systemId();
        return d.anotherMemberLeads(view)
                || (mine != null && theirs != null && !mine.equals(theirs));
    }

    private Decision failed() {
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask.DiscardBootstrap _, _)) {
            return d.withMessage(new Decision.Exit(Rule.BOOTSTRAP_FAILED, 1));
        }
        if (d.hasNotFired(Rule.BOOTSTRAP_CANCEL) && !belongsToAnother()) {
            return d.delete(Rule.BOOTSTRAP_CANCEL, DcsKey.INITIALIZE, Precondition.whatever());
        }
        return d.begin(Rule.BOOTSTRAP_DISCARD, new PostgresTask.DiscardBootstrap());
    }
}
