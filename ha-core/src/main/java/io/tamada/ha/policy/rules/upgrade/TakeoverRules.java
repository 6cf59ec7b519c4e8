package io.tamada.ha.policy.rules.upgrade;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.leader.LeaderRules;
import io.tamada.ha.policy.rules.leader.TimelineRules;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeCommands;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeTask;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rules that start a primary of the other major version: the upgraded leader, or the successor
/// in a takeover. The upgrade record names that member, so there is no election.
record TakeoverRules(DecisionContext d, UpgradeActions act, UpgradeRecord record) {
    private static final Duration START_ATTEMPT = Duration.ofMinutes(1);
    private static final PostgresTask START_PRIMARY = new PostgresTask.StartPrimary(START_ATTEMPT);

    /// Starts the new primary on the data that `pg_upgrade` has created.
    Decision open() {
        LocalState.Work work = act.local().work();
        if (work == null || work.stage() != Stage.SWAPPED || !act.upgrade().hasNewVersion()) {
            return d.first(
                    act::stopAndReleaseLease,
                    () -> act.blocked("the upgraded data is missing", UpgradeActions.SOON));
        }
        String failure =
                act.result(START_PRIMARY.title()) instanceof TaskResult.Failed(String problem, _)
                        ? "starting the new primary failed: " + problem
                        : act.failure(UpgradeTask.ANNOUNCE);
        if (failure != null && !d.seen.postgres().isUp() && !work.started()) {
            return act.write(Rule.UPGRADE_ABANDONED, record.revertingTo(d.me(), failure), failure);
        }
        return d.first(
                this::prepareStart,
                () ->
                        switch (d.seen.postgres()) {
                            case LocalPostgres.Primary _ ->
                                    act.advance(
                                            record.withPhase(Phase.UPGRADED)
                                                    .with(d.me(), Progress.LINKED));
                            default -> start(Rule.UPGRADE_STARTS_PRIMARY, START_PRIMARY);
                        });
    }

    /// Stops every server, and then promotes the successor.
    Decision decide() {
        if (!d.me().equals(record.successor())) {
            return d.first(
                    this::stop,
                    act::stopAndReleaseLease,
                    () -> act.report(record, Progress.STOPPED),
                    () -> act.await(record.successor() + " to take over"));
        }
        if (record.isLossless()) {
            return d.first(
                    this::stop,
                    act::acquire,
                    this::switchKeys,
                    () -> act.advance(record.takenOver()));
        }
        return d.first(this::putDataInPlace, this::awaitFencing, this::prepareStart, this::promote);
    }

    private @Nullable Decision stop() {
        return act.stop(Rule.UPGRADE_STOPS, UpgradeActions.STOP);
    }

    private @Nullable Decision putDataInPlace() {
        LocalState.Work work = act.local().work();
        if (act.stage().isConsistent() && Objects.equals(record.target(), act.local().systemId())) {
            return null;
        }
        if (record.phase() == Phase.RESUMING) {
            return act.run(act.stage() == Stage.SWAPPING ? UpgradeTask.SWAP : UpgradeTask.RECOVER);
        }
        return work != null && !work.hasConsumedOldData() && !work.stage().isUnchanged()
                ? act.run(UpgradeTask.RESTORE)
                : d.first(
                        this::stop,
                        act::stopAndReleaseLease,
                        () -> act.blocked("the old data is missing", UpgradeActions.SOON));
    }

    /// Waits until every member has reported that its server has stopped. For an absent member that
    /// has fencing, the expiry of any lease that it could hold is sufficient.
    private @Nullable Decision awaitFencing() {
        List<MemberName> unknown = UpgradeCommands.notStopped(record, act.view());
        if (unknown.isEmpty() || (!record.unfenced() && act.haveOtherLeasesExpired())) {
            return null;
        }
        return act.await(
                "the servers of "
                        + unknown
                        + " to stop"
                        + (record.unfenced()
                                ? ", which are not fenced because the cluster was paused"
                                : ""));
    }

    /// Returns null once the lease, the keys and the archive are ready, and no task runs.
    private @Nullable Decision prepareStart() {
        if (!d.seen.watchdogHealthy()) {
            return act.await("the required watchdog");
        }
        return d.firstIfAny(
                act::acquire,
                () ->
                        d.seen.task() instanceof TaskView.Running
                                ? act.await("the server to start")
                                : null,
                this::switchKeys,
                () -> act.isDone(UpgradeTask.ANNOUNCE) ? null : announce(),
                () -> {
                    d.memory.lease = d.memory.lease.markVerified(d.seen);
                    return null;
                });
    }

    /// Runs the announce step. If commits were discarded, the step also removes the logical slots,
    /// so a running standby is stopped first because it would keep them.
    private Decision announce() {
        boolean stops =
                !record.isLossless() && !(d.seen.postgres() instanceof LocalPostgres.Primary);
        return d.first(() -> stops ? stop() : null, () -> act.run(UpgradeTask.ANNOUNCE));
    }

    /// Rewrites the keys in the DCS for the cluster of the other major version, in which only this
    /// member has all commits. `/initialize` is written last, so it shows that the other keys have
    /// been changed.
    private @Nullable Decision switchKeys() {
        ClusterView view = act.view();
        Rule rule = Rule.UPGRADE_SWITCHES_KEY;
        SyncState alone = SyncState.of(d.me(), List.of(), 0);
        if (!act.mayWrite(rule)) {
            return act.await("the DCS to accept the keys");
        }
        if (view.sync().value().isActive() && !view.sync().value().equals(alone)) {
            return d.writeSync(rule, view, alone, "sync");
        }
        if (view.failover() != null) {
            return d.overwrite(rule, new DcsEntry.Failover(null), "failover");
        }
        if (Objects.equals(view.systemId(), record.target())) {
            return null;
        }
        if (!view.status().equals(ClusterStatus.UNKNOWN)) {
            return d.overwrite(rule, new DcsEntry.Status(ClusterStatus.UNKNOWN), "status");
        }
        return view.history() != null
                ? d.delete(rule, DcsKey.HISTORY, Precondition.whatever(), "history")
                : d.overwrite(rule, new DcsEntry.Initialize(record.target()), "initialize");
    }

    /// Starts the successor as a standby and promotes it. Even a former primary begins a new
    /// timeline, because an absent member may have more WAL on the previous one.
    private Decision promote() {
        return switch (d.seen.postgres()) {
            case LocalPostgres.Primary _ -> act.advance(record.takenOver());
            case LocalPostgres.Standby standby ->
                    d.first(
                            () -> LeaderRules.activateFencing(d),
                            () -> TimelineRules.reserve(d, act.view(), standby),
                            () ->
                                    act.begin(
                                            Rule.UPGRADE_PROMOTES,
                                            new PostgresTask.Promote(
                                                    Objects.requireNonNull(d.seen.lease()),
                                                    START_ATTEMPT,
                                                    Timelines.skipped(act.view(), standby))));
            default ->
                    start(
                            Rule.UPGRADE_STARTS_SUCCESSOR,
                            new PostgresTask.StartStandby(Upstream.none(), false, START_ATTEMPT));
        };
    }

    private Decision start(Rule rule, PostgresTask start) {
        if (d.seen.postgres() instanceof LocalPostgres.Stopping) {
            return act.begin(Rule.UPGRADE_STOPS, UpgradeActions.STOP);
        }
        if (d.seen.postgres().isUp()) {
            return act.await("the server to accept connections");
        }
        if (d.writeTimeLeft().compareTo(LeaseMargins.stop(d.effectiveTtl())) <= 0) {
            return act.await("a renewal of the leader lease");
        }
        return d.first(
                () -> CommonRules.configure(d),
                () -> LeaderRules.activateFencing(d),
                () -> act.begin(rule, start));
    }
}
