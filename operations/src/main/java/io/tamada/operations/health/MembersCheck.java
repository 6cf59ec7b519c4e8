package io.tamada.operations.health;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.upgrade.UpgradeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Checks that every member responds and runs PostgreSQL, and that every voter of the embedded DCS
/// is reachable.
final class MembersCheck implements ClusterCheck {

    /// The notes that mean that a member is not ready yet. They keep the cluster from being
    /// healthy, so that a rolling procedure does not go on to the next host. The verdict has
    /// findings of its own for the other conditions that begin as notes.
    private static final Set<String> PENDING =
            Set.of(
                    "login_refused",
                    "overloaded",
                    "standby_refuses_queries",
                    "archiving_off",
                    "wal_not_archived",
                    "logical_decoding_blocked",
                    "dcs_no_majority",
                    "dcs_voter_unreachable",
                    "dcs_voter_without_data",
                    "pooler_unreachable",
                    "pooler_misdirected",
                    "pooler_paused");

    @Override
    public List<Finding> run(ClusterFacts cluster) {
        HealthFacts facts = cluster.facts();
        List<Finding> found = new ArrayList<>();
        for (MemberStatus member : facts.members()) {
            MemberName name = member.name();
            MemberReport report = facts.report(name);
            if (isDrained(facts, name.value()) && !facts.hasUntrustedCertificate(name)) {
                found.add(drained(cluster, name.value(), report.problem() != null));
            } else if (report.problem() != null) {
                found.add(unanswered(cluster, member).about(name));
            } else if (report.has(UpgradeRecord.UNFINISHED)) {
                // A major upgrade keeps this standby stopped on purpose. Once the member raises its
                // note to an alarm, that alarm is reported instead.
                report.alarms().stream()
                        .filter(alarm -> alarm.is(UpgradeRecord.UNFINISHED) && alarm.isNote())
                        .map(note ->
                                UpgradeRecord.UNFINISHED.finding(note.message(), note.remedy()))
                        .forEach(note -> found.add(note.about(name).as(Alarm.Severity.NOTE)));
            } else if (!report.isRunning()) {
                boolean underWay = report.isBusy() || cluster.isSettling();
                found.add(down(cluster, name, report).noteIf(underWay && !facts.isStuck(member)));
            }
            report.alarms().stream()
                    .filter(alarm -> alarm.isNote() && PENDING.contains(alarm.code()))
                    .map(note -> AlarmCode.note(note.code(), "").finding(note.message(), ""))
                    .forEach(note -> found.add(note.about(name)));
        }
        for (String name : facts.missing()) {
            found.add(
                    isDrained(facts, name) ? drained(cluster, name, true) : missing(cluster, name));
        }
        if (cluster.voters() instanceof StoreServers.Listing.Seen(var all)) {
            all.stream()
                    .filter(voter -> !voter.heard())
                    .forEach(voter -> found.add(lost(facts, voter).noteIf(cluster.isSettling())));
        }
        return found;
    }

    /// Whether a member is drained and is not the leader. A drained member can hold the leader key
    /// after a manual failover, and is then checked like any other.
    private static boolean isDrained(HealthFacts facts, String member) {
        return MemberTags.drained(facts.settings().document()).stream()
                .filter(name -> !facts.view().leader().isHeldBy(name))
                .anyMatch(name -> name.value().equals(member));
    }

    private static Finding drained(ClusterFacts cluster, String member, boolean away) {
        String remedy =
                "when the work on its host is done, run " + cluster.command("undrain", member);
        return away
                ? HealthReasons.AWAY.finding("is drained and not running", remedy).about(member)
                : HealthReasons.DRAINED.finding("is drained", remedy).about(member);
    }

    private static Finding missing(ClusterFacts cluster, String member) {
        String message = "is missing: its member key is no longer in the DCS";
        return HealthReasons.MISSING
                .finding(message, "start it" + removalAdvice(cluster, member))
                .about(member)
                .noteIf(cluster.activity() != null);
    }

    private static Finding unanswered(ClusterFacts cluster, MemberStatus member) {
        MemberName name = member.name();
        String problem = cluster.facts().report(name).problem();
        if (cluster.facts().hasUntrustedCertificate(name)) {
            return HealthReasons.NOT_CHECKED.finding(
                    "not checked, because " + problem,
                    "give the client the CA or the self-signed certificate in ctl.cacert, or correct the member's certificate");
        }
        // An agent publishes this state last when it is shut down.
        String remedy =
                member.state().equals(PostgresState.STOPPED.text())
                        ? "it was stopped; start its agent" + removalAdvice(cluster, name.value())
                        : "check that its agent is up, and check restapi.connect_address and its firewall"
                                + cluster.failoverAdvice(name);
        return HealthReasons.UNREACHABLE
                .finding("the REST API is unreachable: " + problem, remedy)
                .noteIf(
                        cluster.activity() != null
                                && cluster.facts().view().leader().isHeldBy(name));
    }

    private static String removalAdvice(ClusterFacts cluster, String member) {
        return "; only if it is gone for good, remove it: "
                + cluster.command("remove-member", member);
    }

    private static Finding lost(HealthFacts facts, StoreServers.Server voter) {
        return HealthReasons.VOTER_LOST.finding(
                "DCS server " + voter.address() + " is unreachable",
                "start it, or check its firewall if it runs; only if it is gone for good, remove it: tamadactl remove-store-server %s %s"
                        .formatted(
                                Values.shellWord(voter.address()),
                                Values.shellWord(facts.cluster())));
    }

    /// Returns the finding for a member whose PostgreSQL is not running. While the cluster is
    /// paused, the agent does not start it, so the remedy differs.
    private static Finding down(ClusterFacts cluster, MemberName name, MemberReport report) {
        String message = "PostgreSQL is in state '" + report.state() + "'";
        if (!cluster.facts().settings().paused()
                || !List.of("stopped", "crashed").contains(report.state())) {
            return cluster.journalFinding(name, HealthReasons.DOWN, message);
        }
        String remedy =
                "start it with %s, or end the pause with %s"
                        .formatted(cluster.command("restart", name), cluster.command("resume"));
        return HealthReasons.DOWN.finding(message, remedy).about(name);
    }
}
