package io.tamada.ha.policy.rules.agent;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.OperatorRequest.Outcome.Refused;
import io.tamada.ha.OperatorRequest.Reason;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.RestartFilter;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.PendingRequest;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.sync.SyncStandbyRelease;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rules for operator requests to this member: restart, scheduled restart, reinitialize, and the
/// removal of a missing member.
public record RequestRules(DecisionContext d, ClusterView view) {

    private static final Pattern VERSION = Pattern.compile("\\d{1,4}(\\.\\d{1,4}){0,2}");

    public @Nullable Decision decide() {
        for (PendingRequest pending : d.seen.requests()) {
            Decision decision = answer(pending);
            if (decision != null) {
                return decision;
            }
        }
        Decision planned = scheduledRestart();
        if (planned == null && !d.memory.requests.awaitsRestartTurn()) {
            // No stop is pending any more, so this standby may be synchronous again.
            d.memory.requests = d.memory.requests.withSyncRemovalRequested(d.seen, false);
        }
        return planned;
    }

    private @Nullable Decision answer(PendingRequest pending) {
        return switch (pending.request()) {
            case OperatorRequest.Restart(RestartFilter filter) -> restart(filter, pending.id());
            case OperatorRequest.ScheduleRestart schedule -> schedule(schedule, pending.id());
            case OperatorRequest.CancelScheduledRestart() -> cancelSchedule(pending.id());
            case OperatorRequest.Reinitialize(_, boolean fromLeader) ->
                    reinitialize(fromLeader, pending.id());
            case OperatorRequest.RemoveMember(MemberName name) -> remove(name, pending.id());
        };
    }

    // ---- restart

    private @Nullable Decision restart(RestartFilter filter, long id) {
        if (filter.belowVersion() != null && versionNumber(filter.belowVersion()) < 0) {
            String text = "'" + filter.belowVersion() + "' is not a PostgreSQL version";
            return refuse(id, Reason.CONDITIONS_NOT_MET, text);
        }
        LocalPostgres.Server server = d.seen.postgres().running();
        if (server == null) {
            String obstacle =
                    filter.isUnconditional()
                            ? obstacle()
                            : "cannot check the restart conditions: PostgreSQL is not responding";
            if (obstacle != null) {
                return refuse(id, Reason.NOT_READY, obstacle);
            }
        }
        // The request may arrive in the same cycle as the change that it is meant to apply.
        Decision configure = CommonRules.configure(d);
        if (configure != null) {
            return configure;
        }
        if (server != null && !matches(server, filter)) {
            return refuse(id, Reason.CONDITIONS_NOT_MET, "restart conditions are not satisfied");
        }
        Decision syncRemoval = SyncStandbyRelease.request(d, view);
        return syncRemoval != null ? syncRemoval : begin(filter, id);
    }

    /// Returns why a server that does not respond cannot be restarted in its current role; null if
    /// it can.
    private @Nullable String obstacle() {
        boolean mayBecomePrimary = d.seen.lease() != null || (d.paused() && view.isLeaderless());
        return switch (d.seen.postgres()) {
            case LocalPostgres.NoData _ -> "cannot start PostgreSQL: there is no data";
            case LocalPostgres.Stopping _ -> "PostgreSQL is stopping";
            case LocalPostgres.Stopped _ when !d.paused() ->
                    "PostgreSQL is down, and the agent will start it as soon as possible";
            case LocalPostgres.Stopped s when !s.standbySignal() && !mayBecomePrimary ->
                    "PostgreSQL is down, and would start as a second primary";
            case LocalPostgres p when p.mayAcceptWrites() && !mayBecomePrimary ->
                    "PostgreSQL is not responding, and would start as a second primary";
            default -> null;
        };
    }

    private Decision begin(RestartFilter filter, @Nullable Long id) {
        d.memory.start = d.memory.start.withRequestedTimeout(filter.timeout());
        PostgresTask restart = new PostgresTask.Restart(null, d.startTimeout());
        return d.withMessage(new Decision.Begin(Rule.RESTART, restart, id));
    }

    private boolean matches(LocalPostgres.Server server, RestartFilter filter) {
        return (filter.role() == null || filter.role() == role())
                && (filter.belowVersion() == null
                        || server.version() < versionNumber(filter.belowVersion()))
                && (!filter.onlyPending() || server.pendingRestart().isPending());
    }

    private MemberRole role() {
        if (d.seen.postgres() instanceof LocalPostgres.Primary) {
            return MemberRole.PRIMARY;
        }
        return d.seen.lease() != null ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
    }

    /// Converts `15.4` to 150004 and `9.6.24` to 90624; returns -1 for an invalid version.
    public static int versionNumber(String version) {
        if (!VERSION.matcher(version).matches()) {
            return -1;
        }
        String[] parts = version.split("\\.", -1);
        int major = Integer.parseInt(parts[0]);
        int second = parts.length > 1 ? Integer.parseInt(parts[1]) : 0;
        int third = parts.length > 2 ? Integer.parseInt(parts[2]) : 0;
        return major >= 10 ? major * 10_000 + second : major * 10_000 + second * 100 + third;
    }

    // ---- scheduled restart

    private Decision schedule(OperatorRequest.ScheduleRestart schedule, long id) {
        if (d.paused()) {
            return refuse(id, Reason.PAUSED, "Can't schedule restart in the paused state");
        }
        if (d.memory.requests.scheduledRestart() != null) {
            return refuse(id, Reason.ALREADY_SCHEDULED, "Another restart is already scheduled");
        }
        LocalPostgres.Server server = d.seen.postgres().running();
        Instant started = server == null ? null : server.postmasterStart();
        d.memory.requests =
                d.memory.requests.schedule(
                        new ScheduledRestart(schedule.filter(), schedule.at(), started));
        return done(id);
    }

    private Decision cancelSchedule(long id) {
        if (d.memory.requests.scheduledRestart() == null) {
            return refuse(id, Reason.NOTHING_SCHEDULED, "no restarts are scheduled");
        }
        d.memory.requests = d.memory.requests.schedule(null);
        return done(id);
    }

    private @Nullable Decision scheduledRestart() {
        ScheduledRestart planned = d.memory.requests.scheduledRestart();
        LocalPostgres.Server server = d.seen.postgres().running();
        if (planned == null || d.paused() || server == null) {
            return null;
        }
        if (!server.postmasterStart().equals(planned.postmasterStart())) {
            d.memory.requests = d.memory.requests.schedule(null);
            return d.skipBecause(
                    "cancelled the scheduled restart: PostgreSQL was restarted in the meantime");
        }
        Duration late = Duration.between(planned.at(), d.seen.wall());
        if (late.isNegative()) {
            return null;
        }
        // A restart that is waiting for removal from the synchronous standbys started on time.
        boolean begun = d.memory.requests.syncDutyReleasedAtNanos() != null;
        if (!begun && d.isTooLate(late)) {
            d.memory.requests = d.memory.requests.schedule(null);
            return d.skipBecause(
                    "discarded the scheduled restart: its time %s is too far in the past"
                            .formatted(planned.at()));
        }
        Decision syncRemoval = SyncStandbyRelease.request(d, view);
        if (syncRemoval != null) {
            return syncRemoval;
        }
        d.memory.requests = d.memory.requests.schedule(null);
        return matches(server, planned.filter()) ? begin(planned.filter(), null) : null;
    }

    // ---- reinitialize

    private @Nullable Decision reinitialize(boolean fromLeader, long id) {
        MemberName leader = view.leaderName();
        if (d.seen.lease() != null || d.me().equals(leader)) {
            return refuse(id, Reason.IS_LEADER, "I am the leader, can not reinitialize");
        }
        Upstream source =
                fromLeader
                        ? Upstreams.ofMember(view.leaderMember())
                        : leader == null
                                ? sourceWithoutLeader()
                                : Upstreams.cloneSource(d, view, leader);
        if (source.isNone()) {
            return refuse(id, Reason.NO_LEADER, "Cluster has no leader, can not reinitialize");
        }
        PostgresTask copy = new PostgresTask.Reinitialize(source, fromLeader);
        Decision syncRemoval = SyncStandbyRelease.beforeReplacement(d, view);
        return syncRemoval != null
                ? syncRemoval
                : d.withMessage(new Decision.Begin(Rule.REINITIALIZE, copy, id));
    }

    /// Returns the source for a reinitialization while there is no leader. A standby cluster may
    /// have no member that can be the leader, but it can be copied from its remote source. Data
    /// that can still be started is kept, because that source may be lost.
    private Upstream sourceWithoutLeader() {
        boolean unusable =
                d.seen.postgres() instanceof LocalPostgres.NoData
                        || d.seen.data().interrupted() == DataFacts.Interrupted.REWIND;
        return unusable ? Upstreams.comparisonSource(d, view, null) : Upstream.none();
    }

    private Decision remove(MemberName name, long id) {
        if (d.seen.lease() == null) {
            return refuse(id, Reason.NOT_READY, "only the leader can remove a member");
        }
        d.memory.leader = d.memory.leader.withSlotExpired(d.seen, SlotNames.of(name));
        return done(id);
    }

    private Decision refuse(long id, Reason reason, String text) {
        return d.withMessage(
                new Decision.Answer(Rule.REFUSE_REQUEST, id, new Refused(reason, text)), text);
    }

    private Decision done(long id) {
        return d.withMessage(
                new Decision.Answer(Rule.ACCEPT_REQUEST, id, new OperatorRequest.Outcome.Done()));
    }
}
