package io.tamada.ha.policy.questions;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Raises an alarm for any wait that lasts too long. Every decision to do nothing is treated as a
/// wait unless its rule is listed here as a steady state, so new rules are covered automatically.
public final class WaitAlarms {

    private static final Duration ALARM_MIN = Duration.ofSeconds(15);
    private static final Duration ALARM_MAX = Duration.ofMinutes(1);

    /// The longest time without progress before an alarm. A copy or a script may be idle locally
    /// while it waits for another host.
    private static final Duration IDLE_MAX = Duration.ofMinutes(5);

    private static final Set<Rule> STEADY =
            EnumSet.of(
                    Rule.LEADS,
                    Rule.LEADS_STANDBY_CLUSTER,
                    Rule.FOLLOWS,
                    Rule.FOLLOWS_STANDBY_LEADER,
                    Rule.DOWN_IN_PAUSE,
                    Rule.EMPTY_IN_PAUSE,
                    Rule.NO_RACE_IN_PAUSE,
                    Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE,
                    Rule.RACE_BACKOFF,
                    Rule.WAIT_FOR_MEMBERS);

    /// The cluster does not exist yet, and another member may be about to restore it from a backup
    /// (`bootstrap.method`). This member therefore waits, instead of creating an empty database.
    ///
    /// | The alarm says | Remedy |
    /// |---|---|
    /// | That member is configured to restore the cluster | The named member has not restored it: its restore has failed, its agent is stopped, or it has the tag `nofailover`. Read its log, correct the cause, and restart its agent. |
    /// | A partner has not registered | With the embedded DCS, every voter's agent must run before the first `initdb`. Start it. If it is gone for good, remove it from `raft.partner_addrs` and reload. |
    ///
    /// If you do want an empty cluster, remove `bootstrap.method` from the restoring member's file,
    /// and restart its agent. If its host is gone, restart the other agents.
    ///
    /// **Restarting another agent can create an empty cluster,** because an agent waits only for a
    /// restore that it has seen announced in the DCS. Do not start or restart one while the
    /// restoring agent is down and the DCS is external. Do not do so in a cluster with Patroni
    /// members either, because they neither announce a restore nor wait for one.
    private static final AlarmCode AWAITS_RESTORE =
            AlarmCode.critical("awaits_restore", "A member is set to restore");

    private WaitAlarms() {}

    /// Returns how long a wait may last without an alarm: one ttl, within which a normal failover
    /// completes, but between 15 seconds and one minute.
    public static Duration alarmAfter(Observation seen) {
        return clamp(seen.settings().timings().ttl(), ALARM_MAX);
    }

    private static Duration clamp(Duration value, Duration most) {
        return Duration.ofNanos(Math.clamp(value.toNanos(), ALARM_MIN.toNanos(), most.toNanos()));
    }

    /// Whether a hold by this rule is a wait that must end.
    public static boolean isWait(DecisionInput k, Rule rule) {
        // The member that bootstraps the cluster reports its own progress.
        boolean anotherBootstraps =
                rule == Rule.WAIT_FOR_BOOTSTRAP
                        && k.storedView().initialization() instanceof Initialization.InProgress;
        boolean recovers =
                k.seen().task() instanceof TaskView.Idle && k.seen().health().progress() != null;
        return !STEADY.contains(rule) && !anotherBootstraps && !recovers;
    }

    /// Returns the alarm for a long wait; null if the member is in a steady state, makes progress
    /// or has waited only briefly.
    public static @Nullable Finding problem(Observation seen, Step step) {
        // A running cluster needs a moment to register again in a DCS that has lost its keys.
        if (step.decision().rule() == Rule.LEADER_IN_OTHER_DCS
                && step.memory().cluster().lastHealthy() == null) {
            return ofLeaderInOtherDcs(seen, step.says());
        }
        ServerHealth.Progress progress = seen.health().progress();
        if (progress != null) {
            return ofStalledWork(seen, progress);
        }
        Long since = step.memory().waits().waiting();
        if (since == null
                || seen.now() - since < alarmAfter(seen).toNanos()
                || !(step.decision() instanceof Decision.Hold(Rule rule, _))) {
            return null;
        }
        if (rule == Rule.WAIT_FOR_BOOTSTRAP
                && seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                && view.isLeaderless()
                && !(view.initialization() instanceof Initialization.Absent)) {
            return hasMemberWithData(view, seen.me().name())
                    ? ofNoLeader(step)
                    : AlarmCode.NO_MEMBER_HAS_DATA.finding(
                            "no member has data, but the DCS holds the state of an earlier cluster with this name, which prevents a bootstrap",
                            "start a member that has the data; only if that cluster is gone for good, remove its leftover state with: tamadactl remove CLUSTER");
        }
        Finding restore = ofRestore(step);
        if (restore != null) {
            return restore;
        }
        if (rule == Rule.LEADER_IN_OTHER_DCS || rule == Rule.MEMBERS_IN_OTHER_DCS) {
            return ofLeaderInOtherDcs(seen, step.says());
        }
        if (rule == Rule.TWO_BRANCHES) {
            return AlarmCode.NO_LEADER.finding(
                    "the cluster has no leader (" + step.says() + ")",
                    "compare their data; to continue the branch of this member, run: tamadactl failover CLUSTER --candidate "
                            + Values.shellWord(seen.me().name().value()));
        }
        if (rule == Rule.WAIT_FOR_MEMBER_AHEAD) {
            return AlarmCode.NO_LEADER.finding(
                    "the cluster has no leader (" + step.says() + ")",
                    "check that member's connection to the DCS; the wait ends by itself");
        }
        if (rule == Rule.NOT_IN_FAILSAFE) {
            return AlarmCode.NO_LEADER.finding(
                    "the cluster has no leader (" + step.says() + ")",
                    "start the members of that list (%s); only if none of them can be running as a primary, allow this member to be promoted with: tamadactl edit-config -s failsafe_mode=false"
                            .formatted(
                                    Candidates.failsafePeers(seen.viewOrEmpty(), seen.me().name())
                                            .stream()
                                            .map(peer -> peer.name().value())
                                            .collect(Collectors.joining(", "))));
        }
        if (rule == Rule.WAIT_FOR_RESUME) {
            return AlarmCode.LONG_WAIT.finding(
                    step.says(), "repair this member, or run: tamadactl resume");
        }
        return switch (rule.topic()) {
            case NOBODY_LEADS -> ofNoLeader(step);
            case THE_STORE_IS_SILENT ->
                    AlarmCode.DCS_UNREACHABLE.finding(
                            step.says(), "restore the connection to the DCS");
            case DIVERGENCE ->
                    AlarmCode.LONG_WAIT.finding(
                            step.because().isEmpty()
                                    ? step.says()
                                    : String.join("; ", step.because()),
                            "check that the replication role can connect to the leader");
            default ->
                    AlarmCode.LONG_WAIT.finding(
                            step.says(),
                            "check the agent log and the PostgreSQL log on this member");
        };
    }

    private static boolean hasMemberWithData(ClusterView view, MemberName me) {
        return view.members().values().stream()
                .filter(member -> !member.name().equals(me))
                .anyMatch(member -> !member.role().equals(MemberRole.UNINITIALIZED.text()));
    }

    private static Finding ofNoLeader(Step step) {
        return AlarmCode.NO_LEADER.finding(
                "the cluster has no leader (" + step.says() + ")",
                "start a member that can be promoted; only if none can return, choose another and give up the commits that it lacks with: tamadactl failover");
    }

    private static @Nullable Finding ofStalledWork(
            Observation seen, ServerHealth.Progress progress) {
        Duration start = seen.settings().primaryStartTimeout();
        boolean leads = seen.lease() != null;
        Duration idle = start.isZero() ? IDLE_MAX : clamp(start, IDLE_MAX);
        if (progress.stalled().compareTo(leads ? alarmAfter(seen) : idle) >= 0) {
            String work =
                    seen.task() instanceof TaskView.Running(PostgresTask task, _, _)
                            ? "'" + task.title() + "'"
                            : seen.postgres() instanceof LocalPostgres.Stopping
                                    ? "the shutdown"
                                    : "recovery";
            // A stall does not prove that the data is damaged, so starting over is advised only for
            // a copy, which has
            // no data to lose.
            boolean copies =
                    seen.isTaskRunning(PostgresTask.Clone.class)
                            || seen.isTaskRunning(PostgresTask.Reinitialize.class);
            String otherwise =
                    copies
                            ? "; only if it cannot continue, start over with: tamadactl reinit CLUSTER %s --force"
                                    .formatted(Values.shellWord(seen.me().name().value()))
                            : "";
            return AlarmCode.NO_PROGRESS.finding(
                    work + " makes no progress",
                    "check the logs to see what %s is waiting for%s"
                            .formatted(progress.subject(), otherwise));
        }
        return leads
                        && seen.postgres() instanceof LocalPostgres.Starting starting
                        && starting.elapsed().compareTo(start) > 0
                        && !start.isZero()
                ? AlarmCode.SLOW_RECOVERY.finding(
                        "recovery has exceeded primary_start_timeout but continues because it is making progress",
                        "wait for it; the PostgreSQL log shows the progress")
                : null;
    }

    /// Returns the alarm for [Rule#LEADER_IN_OTHER_DCS].
    private static Finding ofLeaderInOtherDcs(Observation seen, String says) {
        return AlarmCode.LEADER_IN_OTHER_DCS.finding(
                says,
                "give all members the same DCS, namespace and scope; only if no other member can be a primary, or this is a copy, run: tamadactl failover CLUSTER --candidate "
                        + Values.shellWord(seen.me().name().value()));
    }

    /// Returns the alarm for a long wait for a restore; null for any other step.
    private static @Nullable Finding ofRestore(Step step) {
        return switch (step.decision().rule()) {
            case WAIT_FOR_RESTORE ->
                    AWAITS_RESTORE.finding(
                            step.says(),
                            "read that member's log, and correct its bootstrap method; only if you want an empty cluster, remove the method and restart its agent, or stop it and restart this one");
            case WAIT_FOR_PARTNERS ->
                    AWAITS_RESTORE.finding(
                            step.says(),
                            "start its agent; only if it is gone for good, remove it from partner_addrs and reload");
            default -> null;
        };
    }
}
