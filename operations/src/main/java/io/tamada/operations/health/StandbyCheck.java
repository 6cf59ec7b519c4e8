package io.tamada.operations.health;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.health.Objection;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.Timeline;
import io.tamada.operations.protocol.MemberObservations;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks that every standby follows the leader, and could replace it after a promotion.
final class StandbyCheck implements ClusterCheck {

    /// Something that the leader does, and that its successor must do too.
    private record Duty(
            Function<MemberObservations, @Nullable Boolean> done, String what, String settings) {}

    private static final List<Duty> DUTIES =
            List.of(
                    new Duty(
                            MemberObservations::archives,
                            "archive WAL",
                            "archive_mode and archive_command"),
                    new Duty(MemberObservations::offersTls, "offer TLS", "ssl"),
                    new Duty(
                            MemberObservations::acceptsWrites,
                            "accept writes",
                            "default_transaction_read_only"));

    @Override
    public List<Finding> run(ClusterFacts cluster) {
        HealthFacts facts = cluster.facts();
        MemberName leader = facts.servingLeader();
        List<Finding> found = new ArrayList<>();
        for (MemberStatus member : facts.members()) {
            MemberName name = member.name();
            MemberReport report = facts.report(name);
            if (!report.isRunning() || !(report.answer() instanceof Answered answer)) {
                continue;
            }
            Objection obstacle =
                    facts.eligibility()
                            .firstObjection(name, answer, Set.of(Objection.Reason.OBSTACLE));
            boolean stuck = facts.isStuck(member);
            boolean starting = !stuck && report.hasStartedWithin(ClusterFacts.SETTLING);
            if (obstacle != null) {
                Finding unfit =
                        cluster.journalFinding(
                                name, HealthReasons.NOT_PROMOTABLE, obstacle.sentence());
                found.add(unfit.noteIf(starting));
            }
            if (leader != null && answer.inRecovery()) {
                boolean temporary = starting || (!stuck && cluster.isSettling());
                replication(cluster, member, answer, leader)
                        .forEach(each -> found.add(each.noteIf(temporary)));
                differences(report, leader, facts.report(leader))
                        .forEach(each -> found.add(each.about(name)));
            }
        }
        return found;
    }

    private static List<Finding> replication(
            ClusterFacts cluster, MemberStatus member, Answered answer, MemberName leader) {
        HealthFacts facts = cluster.facts();
        MemberName name = member.name();
        if (name.equals(leader)) {
            // A standby leader may get its WAL from the archive instead of streaming it.
            String message = "replication from the source cluster is broken";
            return member.replicationState() != null
                    ? List.of()
                    : List.of(cluster.journalFinding(name, HealthReasons.NOT_REPLICATING, message));
        }
        List<Finding> found = new ArrayList<>();
        // If the member has raised its own alarm, that already gives the cause.
        if (!Eligibility.receivesWal(member)
                && !facts.hasAlarm(member, AlarmCode.STANDBY_WITHOUT_WAL)) {
            found.add(
                    cluster.journalFinding(name, HealthReasons.NOT_REPLICATING, "no WAL arrives"));
        }
        Timeline wanted = facts.report(leader).answer() instanceof Answered a ? a.timeline() : null;
        if (wanted != null && answer.timeline() != null && !wanted.equals(answer.timeline())) {
            String message =
                    "on timeline %s, but the leader is on timeline %s"
                            .formatted(answer.timeline(), wanted);
            found.add(cluster.journalFinding(name, HealthReasons.OTHER_TIMELINE, message));
        }
        Objection lag = facts.lag(name);
        if (lag != null && !answer.tags().noFailover()) {
            String remedy = "check its disk and network throughput";
            found.add(HealthReasons.LAGGING.finding(lag.sentence(), remedy).about(name));
        }
        return found;
    }

    private static List<Finding> differences(
            MemberReport own, MemberName leader, MemberReport leaders) {
        List<Finding> found = new ArrayList<>();
        for (Duty duty : DUTIES) {
            if (!own.tags().noFailover()
                    && Boolean.TRUE.equals(duty.done().apply(leaders.observed()))
                    && Boolean.FALSE.equals(duty.done().apply(own.observed()))) {
                found.add(
                        HealthReasons.LACKS_SETTING.finding(
                                "would not %s after a promotion, although %s does"
                                        .formatted(duty.what(), leader),
                                "compare " + duty.settings() + " on both, also in included files"));
            }
        }
        // Members report this version only if PostgreSQL has recorded none. Otherwise each member
        // compares its own with the recorded one.
        if (Shortcomings.hasOtherLibc(own, leaders)) {
            String version = own.observed().libcVersion();
            found.add(
                    AlarmCode.COLLATION_DIFFERS.finding(
                            "has %s, but %s has %s, so it may sort text differently than the indexes do"
                                    .formatted(version, leader, leaders.observed().libcVersion()),
                            "give all hosts the same C library; if it is a new one, rebuild the indexes on text"));
        }
        return found;
    }
}
