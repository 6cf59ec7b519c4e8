package io.tamada.rest.auth;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.HaNode;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.MemberRelay;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Recognizes this host and the members' hosts, which alone may change anything while no password,
/// client certificate or allowlist is configured.
///
/// A member that has left is not remembered, because its address may have a new owner.
public final class MemberHosts {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// Limits the requests to members that clients with unknown addresses can cause.
    private static final int REQUESTS_MAX = 32;

    private final HaNode node;
    private final HostAddressCache names;
    private final Executor threads;
    private final Semaphore addressRequests = new Semaphore(REQUESTS_MAX);
    private final Semaphore statusRequests = new Semaphore(REQUESTS_MAX);

    public MemberHosts(HaNode node, HostAddressCache names, Executor threads) {
        this.node = node;
        this.names = names;
        this.threads = threads;
    }

    /// Whether the address is this host's, or that of a member in the view. The members are asked
    /// about an address that none of them has published.
    public boolean includes(InetAddress address, @Nullable ClusterView view)
            throws InterruptedException {
        return includes(address, view, relay());
    }

    /// Like [#includes], for the members of another Citus group.
    public boolean includesInGroup(InetAddress address, @Nullable ClusterView group)
            throws InterruptedException {
        return includes(address, group, relay().toOtherGroup());
    }

    private boolean includes(InetAddress address, @Nullable ClusterView view, MemberRelay relay)
            throws InterruptedException {
        if (OwnHost.has(address)) {
            return true;
        }
        return view != null
                && (new Allowlist(MemberAddresses.published(view), names).contains(address)
                        || isClaimed(address, view, relay));
    }

    /// Whether the address is known to be that of a member or of an entry of the failsafe list.
    /// Does not wait for a DNS lookup or for another member, because the sender's lease is running
    /// out.
    public boolean includesWithoutWaiting(InetAddress address, ClusterView view) {
        return MemberAddresses.withFailsafeList(MemberAddresses.published(view), view).stream()
                        .anyMatch(host -> names.lastKnown(host).contains(address))
                || OwnHost.has(address);
    }

    /// Reads a member's status at its published address.
    public MemberReport status(Peer member) throws InterruptedException {
        Deadline by = Deadline.after(node.time(), TIMEOUT);
        return MemberReport.parse(
                read(relay(), member, "/patroni?cached=true", statusRequests, by));
    }

    private boolean isClaimed(InetAddress address, ClusterView view, MemberRelay relay)
            throws InterruptedException {
        Deadline by = Deadline.after(node.time(), TIMEOUT);
        String path = OwnHost.requestPath(address);
        CompletionService<String> answers = new ExecutorCompletionService<>(threads);
        List<Future<String>> asked = new ArrayList<>();
        for (MemberStatus member : view.members().values()) {
            if (member.apiUrl() != null) {
                Peer peer = new Peer(member.name(), member.apiUrl());
                asked.add(answers.submit(() -> read(relay, peer, path, addressRequests, by)));
            }
        }
        for (Future<String> _ : asked) {
            Future<String> answer = answers.poll(by.remaining().toNanos(), TimeUnit.NANOSECONDS);
            if (answer != null
                    && answer.state() == Future.State.SUCCESS
                    && OwnHost.isConfirmed(answer.resultNow())) {
                return true;
            }
        }
        return false;
    }

    private MemberRelay relay() {
        return node.peers() instanceof MemberRelay relay
                ? relay
                : (_, _, _, _, _) ->
                        new MemberRelay.Reply.NoMemberResponse("this member cannot query others");
    }

    /// Returns an empty text if there is no response.
    private static String read(
            MemberRelay relay, Peer member, String path, Semaphore limit, Deadline by)
            throws InterruptedException {
        if (!limit.tryAcquire()) {
            return "";
        }
        try {
            return relay.forward(member, "GET", path, null, by)
                            instanceof MemberRelay.Reply.Answered(_, _, String text)
                    ? text
                    : "";
        } finally {
            limit.release();
        }
    }
}
