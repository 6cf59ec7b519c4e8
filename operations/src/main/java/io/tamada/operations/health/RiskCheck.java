package io.tamada.operations.health;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds risks and unfinished changes that leave the cluster healthy.
final class RiskCheck implements ClusterCheck {

    private static final String FINISH =
            "finish the change on all members as docs/security.md describes";

    @Override
    public List<Finding> run(ClusterFacts cluster) {
        HealthFacts facts = cluster.facts();
        List<Finding> found = new ArrayList<>();
        for (MemberStatus member : facts.members()) {
            ofMember(cluster, member).forEach(each -> found.add(each.about(member.name())));
        }
        String plain = membersWith(facts, "http:");
        if (!plain.isEmpty() && !membersWith(facts, "https:").isEmpty()) {
            found.add(
                    risk("a change is not finished: the REST API has no TLS on " + plain, FINISH));
        }
        MemberName leader = facts.servingLeader();
        if (leader != null
                && !facts.settings().isStandbyCluster()
                && Boolean.FALSE.equals(facts.report(leader).observed().archives())
                && facts.members().stream()
                        .noneMatch(m -> facts.hasAlarm(m, AlarmCode.ARCHIVING_OFF))) {
            String message =
                    "there is no WAL archive, so the data cannot be restored to a point in time";
            found.add(
                    risk(message, "set up backups as docs/backups.md describes").as(Severity.NOTE));
        }
        for (String problem : facts.view().problems()) {
            found.add(risk(problem, "correct this key in the DCS").about("store"));
        }
        found.addAll(differences(facts, "the agents", MemberReport::agent));
        found.addAll(differences(facts, "the PostgreSQL servers", MemberReport::serverRelease));
        return found;
    }

    /// Returns the names of the members whose REST API has this URL scheme.
    private static String membersWith(HealthFacts facts, String scheme) {
        return facts.members().stream()
                .filter(member -> String.valueOf(member.apiUrl()).startsWith(scheme))
                .map(member -> member.name().value())
                .collect(Collectors.joining(", "));
    }

    private static List<Finding> ofMember(ClusterFacts cluster, MemberStatus member) {
        MemberReport report = cluster.facts().report(member.name());
        List<Finding> found = new ArrayList<>();
        report.alarms().stream()
                .filter(Alarm::isNote)
                .forEach(note -> found.add(risk(note.message(), "").as(Severity.NOTE)));
        if (report.isUnfenced()) {
            String message =
                    "the leader runs without fencing, so a killed or frozen agent can cause split-brain";
            found.add(risk(message, "run tamada doctor on that member"));
        }
        String transitional = report.observed().transitionalSettings();
        if (transitional != null) {
            String message =
                    "a change of passwords or TLS is not finished: the configuration still has ";
            found.add(risk(message + transitional, FINISH));
        }
        List<String> readOnly = report.observed().readOnly();
        if (member.isPrimary()
                && readOnly != null
                && !readOnly.isEmpty()
                && !cluster.facts().hasAlarm(member, AlarmCode.PRIMARY_READ_ONLY)) {
            found.add(
                    risk(
                            "writes fail, because default_transaction_read_only is on for "
                                    + String.join(" and ", readOnly),
                            "unless that is intended, turn it off; see postgresql.parameters, and \\drds in psql"));
        }
        if (member.isRestartPending()) {
            StringJoiner message = new StringJoiner(", ", "pending restart: ", "");
            message.setEmptyValue("pending restart");
            for (var change : member.pendingRestart().reasons().entrySet()) {
                var values = change.getValue();
                message.add(change.getKey() + ": " + values.oldValue() + "->" + values.newValue());
            }
            // One rolling restart serves all members, and does not restart the primary in place.
            found.add(risk(message.toString(), cluster.command("restart", "--rolling")));
        }
        return found;
    }

    /// @param version returns null if a member does not report it
    private static List<Finding> differences(
            HealthFacts facts, String what, Function<MemberReport, @Nullable String> version) {
        Map<String, String> names = new TreeMap<>();
        for (MemberName name : facts.view().members().keySet()) {
            String own = version.apply(facts.report(name));
            if (own != null) {
                names.merge(own, own + " on " + name, (known, _) -> known + ", " + name);
            }
        }
        String message = what + " differ: " + String.join("; ", names.values());
        return names.size() < 2
                ? List.of()
                : List.of(risk(message, "upgrade the remaining members").about("versions"));
    }

    private static Finding risk(String message, String remedy) {
        return AlarmCode.OTHER.finding(message, remedy);
    }
}
