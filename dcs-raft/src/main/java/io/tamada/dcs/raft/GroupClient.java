package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Caller;
import io.tamada.dcs.raft.wire.Messages;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.io.tls.TlsFailures;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the Raft leader and sends requests to it.
///
/// A request that certainly was not processed is retried until the deadline, on the reported leader
/// or the next node. A request that may have been processed is retried only if a duplicate is
/// harmless.
///
/// While the leader is unreachable from here, a node that can reach it forwards the requests. That
/// node forwards only to its leader, so there is at most one hop.
final class GroupClient implements RaftRequestSender {

    private static final int PAUSE_MILLIS = 25;

    /// The shortest timeout whose expiry marks a node as unreachable. A shorter one may expire only
    /// because the caller's deadline was near.
    private static final int CONCLUSIVE_MILLIS = 1_000;

    private final Caller caller;
    private volatile List<Address> nodes;
    private final @Nullable Address self;
    private final @Nullable RaftRequestHandler handler;
    private final long attemptMillis;
    private final Reachability links;

    /// The repeatable requests that await a response, with their targets.
    private final Set<Pending> repeatable = ConcurrentHashMap.newKeySet();

    private record Pending(CompletableFuture<Attempt> done, Address to) {}

    private volatile @Nullable Route lastRoute;
    private final AtomicInteger turn = new AtomicInteger();

    /// @param nodes the nodes to try while no leader is known
    /// @param self the local node, which is called without the network; null for a client
    /// @param attempt the timeout of one attempt
    GroupClient(
            Caller caller,
            List<Address> nodes,
            @Nullable Address self,
            @Nullable RaftRequestHandler handler,
            Duration attempt) {
        this.caller = caller;
        this.nodes = nodes;
        this.self = self;
        this.handler = handler;
        this.attemptMillis = attempt.toMillis();
        this.links = new Reachability(caller, (int) attemptMillis);
    }

    private final AtomicReference<@Nullable Address> lastLeader = new AtomicReference<>();

    private record Attempt(@Nullable RaftReply reply, boolean sent, String problem) {}

    /// Where to send a request: to the leader, or to a node that forwards it there.
    private record Route(Address to, Address leader) {
        Route(Address leader) {
            this(leader, leader);
        }

        boolean isDirect() {
            return to.equals(leader);
        }
    }

    @Override
    public RaftReply send(RaftRequest request, Deadline by) throws InterruptedException {
        String problem = "deadline expired before the request was sent";
        // Check for an interrupt here, because a request that is answered without waiting would not
        // notice it.
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (!by.hasPassed() && !caller.isClosed()) {
            Route route = next();
            Address to = route.to();
            int millis = millis(request, by);
            Attempt attempt =
                    to.equals(self) && handler != null
                            ? new Attempt(handler.answer(request, millis), true, "")
                            : remote(route, request, millis);
            switch (attempt.reply) {
                case null -> {
                    forget(to);
                    if (attempt.sent && !request.repeatable()) {
                        return new RaftReply.Failed(attempt.problem);
                    }
                    problem = TlsFailures.moreInformative(problem, attempt.problem);
                }
                case RaftReply.NotLeader redirect -> {
                    problem = "no Raft leader is known at " + to;
                    lastRoute = routeAfter(route, redirect);
                    if (lastRoute != null) {
                        continue;
                    }
                }
                case RaftReply.Failed(String why) -> {
                    if (!request.repeatable()) {
                        return attempt.reply;
                    }
                    problem = why;
                }
                case RaftReply.Decided _,
                        RaftReply.Entries _,
                        RaftReply.Changes _,
                        RaftReply.Joined _,
                        RaftReply.Members _,
                        RaftReply.Census _,
                        RaftReply.Host _ -> {
                    lastRoute = route;
                    return attempt.reply;
                }
            }
            Thread.sleep(Math.min(PAUSE_MILLIS, Math.max(1, by.remaining().toMillis())));
        }
        return new RaftReply.Failed("DCS unreachable: " + problem);
    }

    /// Returns the route to try after a redirect, or null if the redirect is of no use and another
    /// node must be tried.
    private @Nullable Route routeAfter(Route tried, RaftReply.NotLeader redirect) {
        Address leader = redirect.leader();
        if (leader == null || leader.equals(tried.to()) || !tried.isDirect()) {
            return null;
        }
        if (!links.isUnreachable(leader)) {
            return new Route(leader);
        }
        return redirect.forwards() ? new Route(tried.to(), leader) : null;
    }

    /// Passes the request of another node on to the leader, once.
    RaftReply forward(Address leader, RaftRequest request, int millis) throws InterruptedException {
        Attempt attempt = remote(new Route(leader), request, millis);
        if (attempt.reply != null) {
            return attempt.reply;
        }
        return attempt.sent ? new RaftReply.Failed(attempt.problem) : new RaftReply.NotLeader(null);
    }

    @Override
    public void reload(RaftSettings changed) {
        caller.network().setProtection(changed.protection());
        nodes = changed.nodes();
    }

    @Override
    public @Nullable String denial() {
        return caller.wrongPassword();
    }

    @Override
    public @Nullable Finding outage() {
        List<Address> lost = nodes.stream().filter(links::isUnreachable).toList();
        int responding = nodes.size() - lost.size();
        if (responding == 0 || responding > nodes.size() / 2) {
            return null;
        }
        return AlarmCode.DCS_NO_MAJORITY.finding(
                "the embedded DCS has no majority: %d of its %d voters do not respond (%s)"
                        .formatted(
                                lost.size(),
                                nodes.size(),
                                lost.stream()
                                        .map(Address::toString)
                                        .collect(Collectors.joining(", "))),
                "start their agents or repair the network; for hosts that are gone for good, see docs/recovery.md");
    }

    /// Returns the nodes that have not responded to the last request or probe.
    List<Address> unreachable() {
        return links.unreachable();
    }

    /// Sends a request to one node, without retries.
    @Nullable RaftReply sendToNode(Address node, RaftRequest request, int millis)
            throws InterruptedException {
        return remote(new Route(node), request, millis).reply;
    }

    @Override
    public Map<Address, Optional<RaftReply>> sendToPartners(RaftRequest request, Deadline by)
            throws InterruptedException {
        Map<Address, Optional<RaftReply>> replies = new LinkedHashMap<>();
        for (Address node : nodes) {
            if (!node.equals(self)) {
                replies.put(
                        node, Optional.ofNullable(sendToNode(node, request, millis(request, by))));
            }
        }
        return replies;
    }

    private int millis(RaftRequest request, Deadline by) {
        long wait = request instanceof RaftRequest.Await await ? await.millis() : 0;
        return (int) Math.max(1, Math.min(by.remaining().toMillis(), attemptMillis + wait));
    }

    private Route next() {
        Address local = handler == null ? null : handler.leader();
        if (local != null && !links.isUnreachable(local)) {
            return new Route(local);
        }

        Route known = lastRoute;
        if (known != null) {
            return known.isDirect() || links.isUnreachable(known.leader())
                    ? known
                    : new Route(known.leader());
        }

        List<Address> others =
                nodes.stream()
                        .filter(node -> !node.equals(self) && !links.isUnreachable(node))
                        .toList();
        if (others.isEmpty() && local != null) {
            return new Route(local);
        }
        List<Address> choice = others.isEmpty() ? nodes : others;
        return new Route(choice.get(Math.floorMod(turn.getAndIncrement(), choice.size())));
    }

    private void forget(Address who) {
        Route known = lastRoute;
        if (known != null && known.to().equals(who)) {
            lastRoute = null;
        }
    }

    /// Fails the requests that are waiting for the previous leader, so that they need not time out.
    /// A request that cannot be repeated may still succeed, so it keeps waiting until a new leader
    /// is known.
    void leaderChanged() {
        Address leader = handler == null ? null : handler.leader();
        Address before = leader == null ? lastLeader.get() : lastLeader.getAndSet(leader);
        if (leader != null) {
            links.record(leader, true);
        }
        if (before == null || before.equals(leader) || before.equals(self)) {
            return;
        }

        if (leader != null) {
            caller.disconnect(before);
            return;
        }
        links.record(before, false);
        forget(before);
        for (Pending waiting : repeatable) {
            if (waiting.to().equals(before)) {
                waiting.done().complete(new Attempt(null, true, "no heartbeat from " + before));
            }
        }
    }

    private Attempt remote(Route route, RaftRequest request, int millis)
            throws InterruptedException {
        Address to = route.to();
        CompletableFuture<Attempt> done = new CompletableFuture<>();
        if (request.repeatable()) {
            repeatable.add(new Pending(done, to));
        }

        caller.call(
                to,
                Messages.DCS_REQUEST,
                RaftRequest.bytes(request, millis, !route.isDirect()),
                millis,
                new Caller.ResponseCallback() {
                    @Override
                    public void answered(int type, byte[] body) {
                        links.record(to, true);
                        try {
                            done.complete(new Attempt(RaftReply.read(body), true, ""));
                        } catch (IOException e) {
                            done.complete(
                                    new Attempt(
                                            null,
                                            true,
                                            "invalid response from " + to + ": " + Errors.text(e)));
                        }
                    }

                    @Override
                    public void failed(boolean sent, boolean timedOut, String problem) {
                        // Some failures do not prove that the node is unreachable: a lost
                        // connection may be replaced at once, and a forwarding node may be waiting
                        // for its leader. Probe the node in those cases.
                        if (timedOut ? route.isDirect() && millis >= CONCLUSIVE_MILLIS : !sent) {
                            links.record(to, false);
                        } else {
                            links.probe(to);
                        }
                        done.complete(new Attempt(null, sent, problem));
                    }
                });
        try {
            return done.get(millis + 250L, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new Attempt(null, true, "no response from " + to);
        } finally {
            repeatable.remove(new Pending(done, to));
        }
    }
}
