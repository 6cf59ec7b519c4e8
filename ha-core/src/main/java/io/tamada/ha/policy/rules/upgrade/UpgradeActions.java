package io.tamada.ha.policy.rules.upgrade;

import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.UpgradeState;
import io.tamada.ha.policy.state.UpgradeState.Activity.Kind;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeStep;
import io.tamada.ha.upgrade.UpgradeTask;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The decisions that the rules of an upgrade share, with their retries.
record UpgradeActions(DecisionContext d, ClusterView view) {
    static final Duration AT_ONCE = Duration.ofMillis(1);
    static final Duration VERY_SOON = Duration.ofMillis(50);
    static final Duration SOON = Duration.ofMillis(500);

    static final PostgresTask STOP = new Stop(Stop.Mode.FAST, false, null, Stop.Reason.DEMOTION);

    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    /// How long a running rewind may take before it is cancelled. An interrupted rewind leaves no
    /// usable data.
    private static final Duration REWIND_WAIT = Duration.ofMinutes(2);

    UpgradeView upgrade() {
        return d.seen.upgrade();
    }

    LocalState local() {
        return upgrade().local();
    }

    Stage stage() {
        return local().stage();
    }

    boolean phaseHasLasted(Duration time) {
        return d.hasElapsed(d.memory.upgrade.sinceNanos(), time);
    }

    /// Whether every lease and failsafe consent of another member has expired.
    boolean haveOtherLeasesExpired() {
        Long since = d.memory.upgrade.unledSinceNanos();
        return d.hasLasted(since, d.ttl())
                && d.hasLasted(
                        since,
                        Objects.requireNonNullElse(view.failsafe().value().promise(), d.ttl()))
                && d.seen.unexpiredConsent() == null;
    }

    boolean hasPrimary() {
        MemberStatus leader = view.leaderMember();
        return leader != null && leader.isRunning() && leader.isPrimary();
    }

    // ---- waiting

    /// Ends the cycle without changing the activity that the member's status shows.
    static Decision nextCycleAfter(Duration after) {
        return new Decision.Hold(Rule.MAJOR_UPGRADE, after);
    }

    Decision await(String what) {
        return blocked("waiting for " + what, SOON);
    }

    /// Waits for the leader's work without raising an alarm, because the leader raises one itself
    /// if it stalls.
    Decision awaitLeader(String what) {
        if (!d.seen.anotherMemberLeads(d.seen.viewOrEmpty())) {
            return await(what);
        }
        d.memory.upgrade = d.memory.upgrade.withActivity(d.seen, Kind.WORKS, "waiting for " + what);
        return nextCycleAfter(SOON);
    }

    Decision blocked(String reason, Duration atMost) {
        d.memory.upgrade = d.memory.upgrade.withActivity(d.seen, Kind.WAITS, reason);
        return nextCycleAfter(atMost);
    }

    Decision paused() {
        return await("the end of the pause (tamadactl resume)");
    }

    // ---- steps and tasks

    @Nullable TaskResult result(String title) {
        UpgradeState.Attempt attempt = d.memory.upgrade.attempts().get(title);
        return attempt == null ? null : attempt.result();
    }

    boolean isDone(UpgradeTask task) {
        return result(task.title()) instanceof TaskResult.Succeeded;
    }

    /// Returns why a step has failed permanently; null if it has not.
    @Nullable String failure(UpgradeTask task) {
        return result(task.title()) instanceof TaskResult.Failed(String problem, boolean retry)
                        && !retry
                ? task.title() + " failed: " + problem
                : null;
    }

    /// Runs a step, and first stops the server if the step needs that.
    Decision run(UpgradeTask task) {
        MemberStatus leader = view.leaderMember();
        UpgradeStep step =
                new UpgradeStep(task, upgrade().record(), leader == null ? null : leader.connUrl());
        return d.first(
                () -> task.replacesData() ? stop(Rule.UPGRADE_STOPS, STOP) : null,
                () -> backOff(task.title(), task.title()),
                () ->
                        d.withMessage(
                                new Decision.BeginStep(
                                        Rule.valueOf("UPGRADE_" + task.name()), step)));
    }

    Decision begin(Rule rule, PostgresTask task) {
        return d.paused()
                ? paused()
                : d.first(
                        () ->
                                backOff(
                                        task.title(),
                                        task instanceof Stop
                                                ? "stopping the server"
                                                : "starting the primary"),
                        () -> d.begin(rule, task));
    }

    /// Delays the retry of a step, for twice as long each time. Retries are not reported as
    /// progress.
    private @Nullable Decision backOff(String title, String activity) {
        UpgradeState.Attempt last = d.memory.upgrade.attempts().get(title);
        if (last == null) {
            d.memory.upgrade = d.memory.upgrade.withActivity(d.seen, Kind.WORKS, activity);
            return null;
        }
        Duration delay =
                Durations.shorter(
                        RETRY_MAX, VERY_SOON.multipliedBy(1L << Math.min(last.count() - 1, 10)));
        Decision wait =
                blocked(
                        last.result() instanceof TaskResult.Failed(String problem, _)
                                ? activity + " failed: " + problem
                                : activity,
                        Durations.shorter(delay, SOON));
        return d.hasElapsed(last.atNanos(), delay) ? null : wait;
    }

    /// Cancels the running task and stops the server; returns null once neither is running.
    @Nullable Decision stop(Rule rule, PostgresTask stop) {
        if (d.seen.task() instanceof TaskView.Running(PostgresTask task, _, boolean cancelled)) {
            if (task instanceof Stop) {
                return nextCycleAfter(SOON);
            }
            return cancelled
                            || d.paused()
                            || (task instanceof PostgresTask.Rewind && !phaseHasLasted(REWIND_WAIT))
                    ? await("the end of '" + task.title() + "'")
                    : d.withMessage(new Decision.Cancel(Rule.UPGRADE_CANCELS), task.title());
        }
        return d.seen.postgres().isUp() ? begin(rule, stop) : null;
    }

    // ---- the DCS

    /// Whether the rule may write. After a failed write in this cycle it may not, because the view
    /// may be outdated.
    boolean mayWrite(Rule rule) {
        return d.hasNotFired(rule) || d.wasApplied(rule);
    }

    Decision write(Rule rule, UpgradeRecord next, String detail) {
        return mayWrite(rule)
                ? d.write(rule, UpgradeCodec.encode(next), UpgradeCodec.unchanged(view), detail)
                : nextCycleAfter(VERY_SOON);
    }

    Decision advance(UpgradeRecord next) {
        return write(Rule.UPGRADE_ADVANCES, next, lowerCaseName(next.phase()));
    }

    Decision abandon(UpgradeRecord record, String reason) {
        return write(Rule.UPGRADE_ABANDONED, record.abandoned(reason), reason);
    }

    /// Writes this member's progress to the upgrade record. A member outside the plan reports only
    /// that it has stopped for a takeover, so that the record does not grow.
    @Nullable Decision report(UpgradeRecord record, Progress reached) {
        boolean listed =
                reached == Progress.STOPPED
                        || record.plan().roles().containsKey(d.me())
                        || record.progress().containsKey(d.me());
        return listed && record.progressOf(d.me()) != reached
                ? write(
                        Rule.UPGRADE_REPORTS,
                        record.with(d.me(), reached),
                        "that this member is " + lowerCaseName(reached))
                : null;
    }

    private static String lowerCaseName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /// Acquires the lease; returns null once it is held and the upgrade record has been read again
    /// since it was granted.
    @Nullable Decision acquire() {
        if (d.seen.lease() != null) {
            return d.wasGranted(Rule.UPGRADE_ACQUIRES) ? nextCycleAfter(AT_ONCE) : null;
        }
        if (d.anotherMemberLeads(view) || !d.hasNotFired(Rule.UPGRADE_ACQUIRES)) {
            return await("the leader key");
        }
        d.memory.lease = d.memory.lease.beforeAcquireWithoutElection(d.seen);
        return d.acquire(Rule.UPGRADE_ACQUIRES, LeaseRequest.Mode.IF_FREE);
    }

    /// Stops the server, and then releases a leader key that names this member. No WAL position is
    /// published, because it may belong to the other major version.
    @Nullable Decision stopAndReleaseLease() {
        return view.leader().isHeldBy(d.me()) && d.hasNotFired(Rule.UPGRADE_RELEASES)
                ? d.first(
                        () -> stop(Rule.UPGRADE_STOPS, STOP),
                        this::acquire,
                        () -> d.release(Rule.UPGRADE_RELEASES, null))
                : null;
    }
}
