package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Caller;
import io.tamada.dcs.raft.wire.Messages;
import io.tamada.ha.model.Errors;
import io.tamada.ha.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Finds the Raft leader and sends requests to it.
///
/// A request that certainly was not processed is retried until the deadline, on the reported leader
/// or the next node. A request that may have been processed is retried only if a duplicate is
/// harmless.
final class GroupClient implements RaftRequestSender {

    private static final int PAUSE_MILLIS = 25;

    private final Caller caller;
    private final List<Address> nodes;
    private final @Nullable Address self;
    private final @Nullable RaftRequestHandler handler;
    private final long attemptMillis;
    private volatile @Nullable Address hint;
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
    }

    private final AtomicReference<@Nullable Address> lastLeader = new AtomicReference<>();

    private record Attempt(@Nullable Reply reply, boolean sent, String problem) {}

    @Override
    public Reply ask(RaftRequest ask, Deadline by) throws InterruptedException {
        String problem = "deadline expired before the request was sent";
        // An immediate response would hide the interrupt.
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (!by.hasPassed() && !caller.isClosed()) {
            Address to = next();
            int millis = millis(ask, by);
            Attempt attempt =
                    to.equals(self) && handler != null
                            ? new Attempt(handler.answer(ask, millis), true, "")
                            : remote(to, ask, millis);
            switch (attempt.reply) {
                case null -> {
                    if (attempt.sent && !ask.repeatable()) {
                        return new Reply.Failed(attempt.problem);
                    }
                    problem = attempt.problem;
                    forget(to);
                }
                case Reply.NotLeader(Address leader) -> {
                    problem = "no Raft leader is known at " + to;
                    hint = leader;
                    if (leader != null && !leader.equals(to)) {
                        continue;
                    }
                }
                case Reply.Failed(String why) -> {
                    if (!ask.repeatable()) {
                        return attempt.reply;
                    }
                    problem = why;
                }
                case Reply.Decided _,
                        Reply.Entries _,
                        Reply.Changes _,
                        Reply.Joined _,
                        Reply.Members _,
                        Reply.Census _ -> {
                    hint = to;
                    return attempt.reply;
                }
            }
            Thread.sleep(Math.min(PAUSE_MILLIS, Math.max(1, by.remaining().toMillis())));
        }
        return new Reply.Failed("DCS unreachable: " + problem);
    }

    @Override
    public @Nullable String denial() {
        return caller.wrongPassword();
    }

    /// Sends a request to one node, without retries.
    @Nullable Reply askOne(Address node, RaftRequest ask, int millis) throws InterruptedException {
        return remote(node, ask, millis).reply;
    }

    private int millis(RaftRequest ask, Deadline by) {
        long wait = ask instanceof RaftRequest.Await await ? await.millis() : 0;
        return (int) Math.max(1, Math.min(by.remaining().toMillis(), attemptMillis + wait));
    }

    private Address next() {
        Address local = handler == null ? null : handler.leader();
        Address known = local == null ? hint : local;
        return known == null
                ? nodes.get(Math.floorMod(turn.getAndIncrement(), nodes.size()))
                : known;
    }

    private void forget(Address who) {
        if (who.equals(hint)) {
            hint = null;
        }
    }

    /// Disconnects from the previous leader, so that requests to it fail now instead of timing out.
    /// Other nodes only redirect, so their connections are kept.
    void leaderChanged() {
        Address leader = handler == null ? null : handler.leader();
        if (leader == null) {
            return;
        }
        Address before = lastLeader.getAndSet(leader);
        if (before != null && !before.equals(leader)) {
            caller.disconnect(before);
        }
    }

    private Attempt remote(Address to, RaftRequest ask, int millis) throws InterruptedException {
        CompletableFuture<Attempt> done = new CompletableFuture<>();
        caller.call(
                to,
                Messages.ASK,
                RaftRequest.bytes(ask, millis),
                millis,
                new Caller.Answer() {
                    @Override
                    public void answered(int type, byte[] body) {
                        try {
                            done.complete(new Attempt(Reply.read(body), true, ""));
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
                        done.complete(new Attempt(null, sent, problem));
                    }
                });
        try {
            return done.get(millis + 250L, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new Attempt(null, true, "no response from " + to);
        }
    }
}
