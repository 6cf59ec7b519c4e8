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
        List<String> plain = new ArrayList<>();
        for (MemberStatus member : facts.members()) {
            ofMember(cluster, member).forEach(each -> found.add(each.about(member.name().value())));
            if (String.valueOf(member.apiUrl()).startsWith("http:")) {
                plain.add(member.name().value());
            }
        }
        if (!plain.isEmpty()
                && facts.members().stream()
                        .anyMatch(m -> String.valueOf(m.apiUrl()).startsWith("https:"))) {
            found.add(
                    risk(
                            "a change is not finished: the REST API has no TLS on "
                                    + String.join(", ", plain),
                            FINISH));
        }
        MemberName leader = facts.servingLeader();
        if (leader != null
                && !facts.settings().isStandbyCluster()
                && Boolean.FALSE.equals(facts.report(leader).observed().archives())
                && facts.members().stream()
                        .noneMatch(m -> facts.hasAlarm(m, AlarmCode.ARCHIVING_OFF))) {
            found.add(
                    risk(
                                    "there is no WAL archive, so the data cannot be restored to a point in time",
                                    "set up backups as docs/backups.md describes")
                            .as(Severity.NOTE));
        }
        facts.view()
                .problems()
                .forEach(each ->
                        found.add(risk(each, "correct this key in the DCS").about("store")));
        found.addAll(differences(facts, "the agents", MemberReport::agent));
        found.addAll(differences(facts, "the PostgreSQL servers", MemberReport::serverRelease));
        return found;
    }

    private static List<Finding> ofMember(ClusterFacts cluster, MemberStatus member) {
        MemberReport report = cluster.facts().report(member.name());
        List<Finding> found = new ArrayList<>();
        report.alarms().stream()
                .filter(Alarm::isNote)
                .forEach(note -> found.add(risk(note.message(), "").as(Severity.NOTE)));
        if (report.isUnfenced()) {
            found.add(
                    risk(
                            "the leader runs without fencing, so a killed or frozen agent can cause split-brain",
                            "run tamada doctor on that member"));
        }
        String transitional = report.observed().transitionalSettings();
        if (transitional != null) {
            found.add(
                    risk(
                            "a change of passwords or TLS is not finished: the configuration still has "
                                    + transitional,
                            FINISH));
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
            String settings =
                    member.pendingRestart().reasons().entrySet().stream()
                            .map(e ->
                                    " %s: %s->%s"
                                            .formatted(
                                                    e.getKey(),
                                                    e.getValue().oldValue(),
                                                    e.getValue().newValue()))
                            .collect(Collectors.joining(","));
            // One rolling restart serves all members, and does not restart the primary in place.
            found.add(
                    risk(
                            "pending restart" + (settings.isEmpty() ? "" : ":") + settings,
                            cluster.command("restart", "--rolling")));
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
