package io.tamada.operations.plan.internal;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/// Collects the reports that a plan needs.
public final class MemberSurvey {

    private MemberSurvey() {}

    /// @param ask returns the reports in the order of the members
    public static Map<MemberName, MemberReport> of(
            ClusterView view,
            Predicate<MemberName> asked,
            Function<List<MemberStatus>, List<MemberReport>> ask) {
        List<MemberStatus> members =
                view.members().values().stream().filter(m -> asked.test(m.name())).toList();
        Iterator<MemberReport> answers = ask.apply(members).iterator();
        Map<MemberName, MemberReport> reports = new HashMap<>();
        members.forEach(member -> reports.put(member.name(), answers.next()));
        return reports;
    }
}
