package io.tamada.node.doctor;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.VerdictDocument;
import io.tamada.rest.MemberRelay;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reports the cluster's health verdict from this member's running agent, so that `tamada doctor`
/// never says "no problems found" in an unhealthy cluster.
final class VerdictCheck implements HostCheck {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public List<Finding> run(DiagnosticContext context) throws InterruptedException {
        VerdictDocument verdict = verdict(context);
        if (verdict == null) {
            return List.of();
        }
        CheckReport report = new CheckReport("health");
        for (VerdictDocument.Reason reason : verdict.reasons()) {
            if (reason.cause() == null) {
                String about = Objects.toString(reason.member(), "cluster");
                report.warning(
                        "the cluster is " + verdict.state(),
                        about + ": " + reason.alarm().fields().get("message"),
                        "run tamadactl doctor for all reasons");
                break;
            }
        }
        return report.findings();
    }

    /// Returns null if the agent does not run; other checks report why.
    private static @Nullable VerdictDocument verdict(DiagnosticContext context)
            throws InterruptedException {
        ClusterView view = context.view();
        MemberStatus own = view == null ? null : view.member(context.local().name());
        String url = own == null ? null : own.apiUrl();
        if (url == null
                || !(context.get(new Peer(context.local().name(), url), "/verdict", TIMEOUT)
                        instanceof MemberRelay.Reply.Answered answer)) {
            return null;
        }
        return JsonBinding.readOrNull(
                MemberReport.parse(answer.text()).document(), VerdictDocument.class);
    }
}
