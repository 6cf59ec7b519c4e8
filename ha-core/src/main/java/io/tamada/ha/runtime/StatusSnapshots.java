package io.tamada.ha.runtime;

import io.tamada.ha.HaStatus;
import io.tamada.ha.TurnTimes;
import io.tamada.ha.limits.UnreadConfig;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.election.PromotionObstacles;
import io.tamada.ha.policy.questions.standby.ReadFitness;
import io.tamada.ha.policy.state.Heartbeat;
import io.tamada.ha.port.PostgresTask;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the [HaStatus] of a decision, with its alarms. Used only by the engine thread.
final class StatusSnapshots {

    private final EngineContext context;
    private final Observer observer;
    private final TaskSlot tasks;
    private final Journal journal;
    private final FailedActions failures;
    private final Alarms alarms;

    StatusSnapshots(
            EngineContext context,
            Observer observer,
            TaskSlot tasks,
            Journal journal,
            FailedActions failures) {
        this.context = context;
        this.observer = observer;
        this.tasks = tasks;
        this.journal = journal;
        this.failures = failures;
        this.alarms = new Alarms(System.getLogger("io.tamada.ha"), context.scope());
    }

    void taskEnded(TaskView.Ended ended) {
        alarms.taskEnded(ended, context.time().nanos());
    }

    private static List<Finding> unreadConfig(@Nullable ClusterView view) {
        if (view == null || view.unreadConfig() == null) {
            return List.of();
        }
        String why =
                view.problems().stream()
                        .filter(problem -> problem.startsWith("config: "))
                        .collect(Collectors.joining("; "));
        return List.of(
                AlarmCode.CONFIG_UNREADABLE.finding(
                        "the dynamic configuration in the DCS cannot be read (%s), so the last one stays in effect"
                                .formatted(why),
                        UnreadConfig.REMEDY));
    }

    /// Returns the status before the first cycle.
    HaStatus first() {
        long now = context.time().nanos();
        return HaStatus.builder(context.scope(), observer.me(), observer.settings())
                .viewAtNanos(now)
                .cycleEndNanos(now)
                .nextCycleNanos(now)
                .build();
    }

    /// Returns the expiry of leadership to report. It is null as soon as the decision is to release
    /// the lease, so that health checks fail before the release.
    @Nullable Long expiryNanos(Step step) {
        return RoleAnnouncer.releases(step.decision()) ? null : observer.expiryNanos();
    }

    /// The state at the end of the last cycle.
    ///
    /// @param generation null unless the position was final
    record CycleEnd(long atNanos, long nextNanos, TurnTimes times, @Nullable String generation) {}

    LocalPostgres reportedPostgres(Observation seen) {
        return seen.upgrade().suspendsFailover()
                ? SuspendedStatus.postgres(seen)
                : observer.postgres();
    }

    HaStatus of(Observation seen, Step step, CycleEnd last) {
        Memory memory = step.memory();
        boolean suspended = seen.upgrade().suspendsFailover();
        LocalPostgres postgres = reportedPostgres(seen);
        // In maintenance mode the agent does not demote a primary that an operator has stopped.
        boolean crashed = postgres instanceof LocalPostgres.Stopped stopped && stopped.crashed();
        boolean keepsRole = seen.lease() != null || (seen.settings().paused() && crashed);
        LocalPostgres.Server server = postgres.running();
        Tags inForce =
                suspended
                        ? SuspendedStatus.tags(seen.me().tags(), memory.upgrade())
                        : memory.standby().stream().effectiveTags(seen.me().tags());
        if (seen.facts().refusesQueries() || (!suspended && ReadFitness.isUnfit(seen, memory))) {
            Map<String, Object> withoutReads = new LinkedHashMap<>(inForce.all());
            withoutReads.put("noloadbalance", true);
            inForce = new Tags(withoutReads);
        }
        Tags tags =
                memory.requests().syncDutyReleasedAtNanos() == null
                        ? inForce
                        : inForce.withNoSync();
        Set<PromotionObstacle> obstacles =
                suspended ? Set.of() : PromotionObstacles.of(seen, memory);
        TaskView task = tasks.view();
        if (task instanceof TaskView.Running(PostgresTask.Reinitialize _, _, _)) {
            alarms.copyBegins();
        }
        List<Finding> reported = new ArrayList<>(context.postgres().currentProblems());
        reported.addAll(memory.upgrade().problems(seen.now()));
        reported.addAll(OldAgents.problems(observer.lastView(), seen.me().name()));
        reported.addAll(unreadConfig(observer.lastView()));
        reported.addAll(failures.problems());
        reported.addAll(context.store().problems());
        reported.addAll(context.problems().get());
        List<Alarm> current = alarms.of(seen, step, postgres, reported);
        Heartbeat heartbeat = memory.cluster().heartbeat();
        return HaStatus.builder(context.scope(), seen.me(), seen.settings())
                .tags(tags)
                .view(observer.lastView())
                .viewAtNanos(observer.lastViewNanos())
                .storeSeenAt(observer.lastViewWall())
                .storeReachable(seen.view() != null)
                .postgres(postgres)
                .state(MemberStates.state(postgres, task, tasks.state(), seen.settings().paused()))
                .role(MemberStates.role(postgres, keepsRole, seen.settings().isStandbyCluster()))
                .systemId(postgres.systemId())
                .pendingRestart(server == null ? PendingRestart.NONE : server.pendingRestart())
                .scheduledRestart(memory.requests().scheduledRestart())
                .leaseExpiryNanos(expiryNanos(step))
                .leaderRenewedNanos(heartbeat == null ? null : heartbeat.firstSeenNanos())
                .failsafeActive(
                        memory.lease().consentUntilNanos() != 0
                                || (seen.view() == null && seen.unexpiredConsent() != null))
                .watchdogFailed(suspended || PromotionObstacles.reportAsWatchdogFailed(obstacles))
                .alarm(Alarms.text(current))
                .generation(suspended ? null : last.generation())
                .task(
                        suspended
                                ? "major upgrade"
                                : task instanceof TaskView.Running(var running, _, _)
                                        ? running.title()
                                        : null)
                .taskDetail(suspended ? memory.upgrade().activity().text() : tasks.detail())
                .rule(step.decision().rule().label())
                .decision(step.says())
                .cycleEndNanos(last.atNanos())
                .nextCycleNanos(last.nextNanos())
                .decisionsByRule(journal.counts())
                .turnTimes(last.times())
                .lineage(
                        suspended && !postgres.isUp()
                                ? Lineage.UNKNOWN
                                : seen.data().lineage().recent())
                .obstacles(obstacles)
                .alarms(current)
                .build();
    }
}
