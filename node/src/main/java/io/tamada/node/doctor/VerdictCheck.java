package io.tamada.node.doctor;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.rest.MemberRelay;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports the cluster's health verdict from this member's running agent, so that `tamada doctor`
/// never says "no problems found" in an unhealthy cluster.
final class VerdictCheck implements HostCheck {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public List<Finding> run(DiagnosticContext context) throws InterruptedException {
        ConfigDocument verdict = verdict(context);
        if (!(verdict.at("reasons") instanceof List<?> reasons)
                || !(firstCause(reasons) instanceof Map<?, ?> first)) {
            return List.of();
        }

        Object about = first.get("member") == null ? "cluster" : first.get("member");
        return List.of(
                Topic.HEALTH.warning(
                        "the cluster is " + verdict.at("state"),
                        about + ": " + first.get("message"),
                        "run tamadactl doctor for all reasons"));
    }

    private static @Nullable Object firstCause(List<?> reasons) {
        return reasons.stream()
                .filter(reason ->
                        reason instanceof Map<?, ?> fields && !fields.containsKey("cause"))
                .findFirst()
                .orElse(null);
    }

    /// Returns an empty document if the agent does not run; other checks report why.
    private static ConfigDocument verdict(DiagnosticContext context) throws InterruptedException {
        ClusterView view = context.view();
        MemberStatus own = view == null ? null : view.member(context.local().name());
        String url = own == null ? null : own.apiUrl();
        if (url == null
                || !(context.get(new Peer(context.local().name(), url), "/verdict", TIMEOUT)
                        instanceof MemberRelay.Reply.Answered answer)) {
            return ConfigDocument.EMPTY;
        }
        return ConfigDocument.of(MemberReport.parse(answer.text()).document());
    }
}
