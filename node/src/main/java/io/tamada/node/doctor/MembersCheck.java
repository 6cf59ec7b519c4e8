package io.tamada.node.doctor;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.node.internal.PeerClients;
import io.tamada.operations.protocol.ClockSkew;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.PeerClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Checks that the other members are reachable, and compares their clocks with the local clock.
final class MembersCheck implements Check {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Override
    public List<Finding> examine(DiagnosticContext context) throws InterruptedException {
        ClusterView view = context.view();
        List<Peer> others = new ArrayList<>();
        List<Finding> found = new ArrayList<>();
        if (view != null) {
            view.members()
                    .values()
                    .forEach(member -> {
                        String url = member.apiUrl();
                        if (url != null && !member.name().equals(context.local().name())) {
                            others.add(new Peer(member.name(), url));
                        }
                    });
        }
        if (others.isEmpty()) {
            return found;
        }
        try (HttpPeerClient client = PeerClients.open(context.local())) {
            Instant before = context.time().wall();
            Map<MemberName, PeerClock> clocks =
                    client.clocks(others, Deadline.after(context.time(), TIMEOUT));
            Instant after = context.time().wall();
            for (Peer peer : others) {
                PeerClock clock = clocks.get(peer.name());
                if (clock != null) {
                    compare(peer, clock, before, after, found);
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            // TlsCheck reports problems with the certificate files.
            return found;
        }
        return found;
    }

    private static void compare(
            Peer peer, PeerClock clock, Instant before, Instant after, List<Finding> found) {
        switch (clock) {
            case PeerClock.ClockUnknown(String problem) ->
                    found.add(
                            Topic.MEMBERS.warning(
                                    "the REST API of "
                                            + peer.name()
                                            + " at "
                                            + peer.apiUrl()
                                            + " is unreachable: "
                                            + problem,
                                    "members that cannot reach each other cannot compare WAL positions, which can prevent a failover",
                                    "check that its agent is running and reachable from this host (firewall), and that ctl.cacert has the CA of its certificate"));
            case PeerClock.Shows(Instant at) -> {
                // Members report their time in whole seconds.
                Instant latest = at.plusSeconds(1);
                Duration ahead = Duration.between(after, at);
                Duration behind = Duration.between(latest, before);
                Duration offset = ahead.compareTo(behind) > 0 ? ahead : behind;
                if (offset.compareTo(ClockSkew.LIMIT) > 0) {
                    found.add(
                            Topic.CLOCK.warning(
                                    "the clock of "
                                            + peer.name()
                                            + " is "
                                            + offset.toSeconds()
                                            + " s "
                                            + (offset.equals(ahead) ? "ahead of" : "behind")
                                            + " the clock of this host",
                                    "schedules, certificates and logs depend on the clock; leases do not",
                                    "synchronize the clocks of all members (chrony, systemd-timesyncd)"));
                }
            }
        }
    }
}
