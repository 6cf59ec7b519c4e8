package io.tamada.node.doctor;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.node.internal.PeerClients;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.MemberRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Checks that the agent's client reaches the REST API of the other members from this host.
final class MembersCheck implements Check {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public List<Finding> examine(DiagnosticContext context) throws InterruptedException {
        ClusterView view = context.view();
        List<Finding> found = new ArrayList<>();
        if (view == null || view.members().isEmpty()) {
            return found;
        }
        try (HttpPeerClient client = PeerClients.open(context.local())) {
            for (MemberStatus member : view.members().values()) {
                String url = member.apiUrl();
                if (url == null || member.name().equals(context.local().name())) {
                    continue;
                }
                Deadline by = Deadline.after(context.time(), TIMEOUT);
                if (client.forward(new Peer(member.name(), url), "GET", "/liveness", null, by)
                        instanceof MemberRelay.Reply.NoMemberResponse(String problem)) {
                    found.add(
                            Topic.MEMBERS.warning(
                                    "the REST API of %s at %s is unreachable: %s"
                                            .formatted(member.name(), url, problem),
                                    "members that cannot reach each other cannot compare WAL positions, which can prevent a failover",
                                    "check that its agent is running and reachable from this host (firewall), and that ctl.cacert has the CA of its certificate"));
                }
            }
        } catch (IOException | IllegalArgumentException _) {
            // TlsCheck reports problems with the certificate files.
        }
        return found;
    }
}
