package io.tamada.dcs.health;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PostgresState;
import io.tamada.operations.health.HealthFacts;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes how a cluster without a running leader is recovering by itself.
///
/// @param title `starting`, `restarting`, `switching over` or `failing over`
/// @param message what happens next, in whole sentences
public record Activity(String title, String message) {

    private static final String FAILING_OVER = "failing over";
    private static final String WAIT = " No action is needed.";

    /// Returns the current activity; null if a leader is running or may be running, or if the
    /// cluster will not get one without help.
    static @Nullable Activity of(HealthFacts facts, FailoverOutlook failover) {
        ClusterView view = facts.view();
        if (facts.servingLeader() == null && !facts.dcsReachable() && awaitsDcs(facts)) {
            return new Activity("starting", "The members are waiting for the DCS to start." + WAIT);
        }
        if (facts.servingLeader() != null
                || facts.isLeaderUnknown()
                || !facts.dcsReachable()
                || facts.members().stream()
                        .anyMatch(
                                m -> facts.hasAlarm(m, AlarmCode.NO_LEADER, AlarmCode.LONG_WAIT))) {
            return null;
        }
        MemberStatus holder = view.leaderMember();
        if (holder != null && facts.report(holder.name()).problem() == null) {
            return facts.isStuck(holder) ? null : ofLeader(facts, holder.name(), failover);
        }
        Collection<MemberReport> reports = facts.reports().values();
        if (holder == null
                && !facts.settings().paused()
                && facts.members().stream().noneMatch(facts::isStuck)
                && reports.stream().anyMatch(MemberReport::isBusy)
                && (view.systemId() == null || reports.stream().allMatch(MemberReport::isBusy))) {
            return new Activity("starting", "The members are starting." + WAIT);
        }
        if (!failover.isPossible() || (view.leaderName() != null && !isLeaseExpiring(facts))) {
            return null;
        }
        // Ignore a requested switchover while the failed leader still holds the key, because that
        // leader cannot hand over.
        Activity requested = requested(view);
        if (requested != null && (view.isLeaderless() || requested.title.equals(FAILING_OVER))) {
            return requested;
        }
        Duration age = facts.leaseAge();
        String cause =
                view.leaderName() == null || age == null
                        ? "There is no leader. "
                        : "%s has not responded for %d s. "
                                .formatted(view.leaderName(), age.toSeconds());
        String closing = failover.shortcomings().isEmpty() ? closingSentence(facts) : "";
        return new Activity(FAILING_OVER, cause + succession(facts, failover) + closing);
    }

    /// Whether the leader lease is overdue and can still be expected to expire. A DCS may keep a
    /// key for twice its TTL; a key that is older will not expire by itself.
    private static boolean isLeaseExpiring(HealthFacts facts) {
        Duration age = facts.leaseAge();
        return age != null
                && facts.isLeaseOverdue()
                && age.compareTo(facts.settings().timings().ttl().multipliedBy(2)) <= 0;
    }

    /// Whether the members of a new cluster are waiting for the DCS to start. They report that as a
    /// note, and have no other alarms.
    private static boolean awaitsDcs(HealthFacts facts) {
        List<Alarm> alarms =
                facts.members().stream().flatMap(m -> facts.alarms(m).stream()).toList();
        return facts.view().systemId() == null
                && alarms.stream().allMatch(Alarm::isNote)
                && alarms.stream()
                        .anyMatch(a ->
                                a.is(AlarmCode.DCS_AWAITS_PARTNERS)
                                        || a.is(AlarmCode.DCS_NO_MAJORITY));
    }

    /// Returns the activity when the holder of the leader key responds, but is not yet or no longer
    /// running as the leader.
    private static @Nullable Activity ofLeader(
            HealthFacts facts, MemberName holder, FailoverOutlook failover) {
        MemberReport report = facts.report(holder);
        Activity requested = requested(facts.view());
        boolean lastToStop =
                report.state().equals(PostgresState.STOPPING.text()) && !failover.isPossible();
        if (requested != null || !report.isBusy() || lastToStop) {
            return requested;
        }
        MemberName former = facts.view().status().author();
        if (former == null || former.equals(holder)) {
            String state = "PostgreSQL on %s is in state '%s'.".formatted(holder, report.state());
            return new Activity("restarting", state + WAIT);
        }
        String takeover = "%s is taking over from %s.".formatted(holder, former);
        return new Activity(FAILING_OVER, takeover + closingSentence(facts));
    }

    private static @Nullable Activity requested(ClusterView view) {
        return switch (view.failover() == null ? null : view.failover().value()) {
            case FailoverRequest.Switchover request when request.scheduledAt() == null ->
                    new Activity(
                            "switching over",
                            request.leader() + " is handing over, as requested." + WAIT);
            case FailoverRequest.Failover(MemberName to) ->
                    new Activity(FAILING_OVER, "A failover to %s was requested.".formatted(to));
            case null, default -> null;
        };
    }

    /// Whether strict mode blocks the commits of a new primary, because no other member runs.
    ///
    /// @param ignored a member that does not count
    static boolean blocksCommits(HealthFacts facts, @Nullable String ignored) {
        long running =
                facts.members().stream()
                        .filter(m -> !m.name().value().equals(ignored) && !m.tags().noSync())
                        .filter(m -> facts.report(m.name()).answer() instanceof PeerAnswer.Answered)
                        .count();
        return facts.settings().replication().isStrict()
                && !facts.settings().isStandbyCluster()
                && running < 2;
    }

    private static String closingSentence(HealthFacts facts) {
        return blocksCommits(facts, null)
                ? " Strict mode then blocks commits until a standby runs again."
                : WAIT;
    }

    /// Says who takes over when the lease expires, and whether that loses commits.
    private static String succession(HealthFacts facts, FailoverOutlook failover) {
        Duration age = facts.leaseAge();
        long ttl = facts.settings().timings().ttl().toSeconds();
        String atExpiry =
                age == null
                        ? "within %d s".formatted(ttl)
                        : "in about %d s".formatted(Math.max(1, ttl - age.toSeconds()));
        String when = facts.view().isLeaderless() ? "now" : atExpiry;
        String loss =
                failover.mayLoseCommits() ? "may lose the latest commits" : "loses no commits";
        String but = failover.shortcomings().isEmpty() ? "" : "; but " + failover.shortcomings();
        return "%s takes over %s, and %s%s."
                .formatted(String.join(" or ", failover.candidates()), when, loss, but);
    }

    /// Describes a leader that does not respond to the caller, but may well serve its clients.
    static String ofUnknownLeader(HealthFacts facts, FailoverOutlook failover) {
        Duration age = facts.leaseAge();
        return "%s does not respond to this host, but %s. %s"
                .formatted(
                        facts.view().leaderName(),
                        age == null
                                ? "still holds the leader key"
                                : "renewed its lease %d s ago".formatted(age.toSeconds()),
                        failover.isPossible()
                                ? "If it has failed, " + succession(facts, failover)
                                : failover.sentence() + ".");
    }
}
