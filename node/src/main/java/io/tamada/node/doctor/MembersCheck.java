package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.rest.MemberRelay;
import java.time.Duration;
import java.util.List;

/// Checks that the agent's client reaches the REST API of the other members from this host.
final class MembersCheck implements HostCheck {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public List<Finding> run(DiagnosticContext context) throws InterruptedException {
        CheckReport report = new CheckReport("members");
        for (MemberStatus member : context.otherMembers()) {
            String url = member.apiUrl();
            if (url != null
                    && context.get(new Peer(member.name(), url), "/liveness", TIMEOUT)
                            instanceof MemberRelay.Reply.NoMemberResponse(String problem)) {
                report.warning(
                        "the REST API of %s at %s is unreachable: %s"
                                .formatted(member.name(), url, problem),
                        "members that cannot reach each other cannot compare WAL positions, which can prevent a failover",
                        "check that its agent is running and reachable from this host (firewall), and that ctl.cacert has the CA of its certificate");
            }
        }
        return report.findings();
    }
}
