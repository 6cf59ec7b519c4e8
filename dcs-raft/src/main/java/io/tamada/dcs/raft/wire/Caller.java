package io.tamada.dcs.raft.wire;

import io.tamada.ha.port.PlatformThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends requests to other nodes, over one connection to each that is opened on demand. No method
/// blocks.
public final class Caller implements AutoCloseable {

    private static final int WAITING_MAX = 1024;

    private final Network network;
    private final ScheduledExecutorService timer;
    private final Executor threads = PlatformThreads.pool("raft-connect");
    private final int connectMillis;
    private final long idleTimeoutNanos;
    private final Map<Address, Channel> channels = new ConcurrentHashMap<>();
    private volatile Consumer<Address> connected = _ -> {};
    private final Map<Address, String> wrongPasswords = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /// Receives the result of a request. Exactly one method is called, once, on any thread.
    public interface ResponseCallback {
        void answered(int type, byte[] body);

        /// The request failed without a response.
        ///
        /// @param sent whether the peer may have received it
        void failed(boolean sent, boolean timedOut, String problem);
    }

    /// Creates a caller.
    ///
    /// @param idleTimeoutMillis a connection is closed if a request times out and no data has
    ///   arrived for this long
    public Caller(
            Network network,
            ScheduledExecutorService timer,
            int connectMillis,
            long idleTimeoutMillis) {
        this.network = network;
        this.timer = timer;
        this.connectMillis = connectMillis;
        this.idleTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(idleTimeoutMillis);
    }

    public Network network() {
        return network;
    }

    /// Sets the listener for new connections.
    public void onConnected(Consumer<Address> listener) {
        connected = listener;
    }

    public boolean isConnected(Address to) {
        Channel channel = channels.get(to);
        return channel != null && channel.isOpen();
    }

    /// Starts connecting, unless a connection exists.
    public void connect(Address to) {
        channel(to).connect();
    }

    /// Sends a request, or queues it until the connection is established.
    public void call(
            Address to, int type, byte[] body, long timeoutMillis, ResponseCallback answer) {
        channel(to).send(new Call(type, body, answer), timeoutMillis);
    }

    /// Closes the connection. Pending requests fail.
    public void disconnect(Address to) {
        Channel channel = channels.get(to);
        if (channel != null) {
            channel.closeLink();
        }
    }

    private Channel channel(Address to) {
        return channels.computeIfAbsent(to, Channel::new);
    }

    /// Returns the error of a node whose last handshake failed on the password; null if there is
    /// none.
    public @Nullable String wrongPassword() {
        return wrongPasswords.values().stream().findFirst().orElse(null);
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(Channel::closeLink);
    }

    private static final class Call {
        final int type;
        final byte[] body;
        final ResponseCallback answer;
        volatile @Nullable ScheduledFuture<?> timeout;

        Call(int type, byte[] body, ResponseCallback answer) {
            this.type = type;
            this.body = body;
            this.answer = answer;
        }

        void failed(boolean sent, String problem) {
            cancelTimeout();
            answer.failed(sent, false, problem);
        }

        void cancelTimeout() {
            ScheduledFuture<?> pending = timeout;
            if (pending != null) {
                pending.cancel(false);
            }
        }
    }

    /// The pending requests of one connection. Guarded by the channel.
    private static final class PendingRequests {
        final Link link;
        final Map<Long, Call> sent = new HashMap<>();

        PendingRequests(Link link) {
            this.link = link;
        }

        boolean ask(long id, Call call) {
            sent.put(id, call);
            if (link.offer(new Frame(true, id, call.type, call.body))) {
                return true;
            }
            sent.remove(id);
            return false;
        }
    }

    private final class Channel {
        private final Address to;
        private final Map<Long, Call> waiting = new LinkedHashMap<>();
        private final HandshakeFailureLog rejections = new HandshakeFailureLog();
        private @Nullable PendingRequests current;
        private boolean connecting;
        private long lastId;

        Channel(Address to) {
            this.to = to;
        }

        synchronized boolean isOpen() {
            return current != null && current.link.isOpen();
        }

        void send(Call call, long timeoutMillis) {
            String refused = accept(call, timeoutMillis);
            if (refused != null) {
                call.answer.failed(false, false, refused);
            }
        }

        private synchronized @Nullable String accept(Call call, long timeoutMillis) {
            if (closed) {
                return "closed";
            }
            long id = ++lastId;
            if (current != null && current.link.isOpen()) {
                if (!current.ask(id, call)) {
                    return to + " is not keeping up with requests";
                }
            } else if (waiting.size() >= WAITING_MAX) {
                return "too many requests are waiting for " + to;
            } else {
                waiting.put(id, call);
                connect();
            }
            PendingRequests asked = current;
            call.timeout =
                    timer.schedule(() -> expired(id, asked), timeoutMillis, TimeUnit.MILLISECONDS);
            return null;
        }

        private void expired(long id, @Nullable PendingRequests asked) {
            Call call;
            boolean sent = false;
            synchronized (this) {
                call = waiting.remove(id);
                for (PendingRequests where : Arrays.asList(asked, current)) {
                    if (call == null && where != null) {
                        call = where.sent.remove(id);
                        sent = call != null;
                        if (sent && where.link.idleNanos() > idleTimeoutNanos) {
                            where.link.close();
                        }
                    }
                }
            }
            if (call != null) {
                call.answer.failed(sent, true, "request to " + to + " timed out");
            }
        }

        synchronized void connect() {
            if (!connecting && !closed && !isOpen()) {
                connecting = true;
                threads.execute(this::establish);
            }
        }

        private void establish() {
            try {
                List<Call> overdue = adopt(network.connect(to, connectMillis));
                wrongPasswords.remove(to);
                overdue.forEach(
                        call -> call.failed(false, to + " is not keeping up with requests"));
                if (!closed) {
                    connected.accept(to);
                }
            } catch (IOException | RuntimeException e) {
                giveUp(e);
            }
        }

        private synchronized List<Call> adopt(Link made) {
            PendingRequests begun = new PendingRequests(made);
            connecting = false;
            current = begun;
            made.start(
                    new Link.Receiver() {
                        @Override
                        public void received(Frame frame) throws IOException {
                            answered(begun, frame);
                        }

                        @Override
                        public void closed() {
                            lost(begun);
                        }
                    });
            if (closed) {
                made.close();
            }
            List<Call> failed = new ArrayList<>();
            waiting.forEach((id, call) -> {
                if (!begun.ask(id, call)) {
                    failed.add(call);
                }
            });
            waiting.clear();
            return failed;
        }

        private void giveUp(Exception cause) {
            String context = "cannot connect to " + to;
            String problem = context + ": " + HandshakeFailureLog.reason(cause);
            rejections.log(context, cause);
            if (cause instanceof WrongPasswordException) {
                wrongPasswords.put(to, problem);
            } else {
                wrongPasswords.remove(to);
            }
            List<Call> failed;
            synchronized (this) {
                connecting = false;
                failed = new ArrayList<>(waiting.values());
                waiting.clear();
            }
            failed.forEach(call -> call.failed(false, problem));
        }

        private void answered(PendingRequests where, Frame frame) throws IOException {
            if (frame.request()) {
                throw new IOException("received a request where a response was expected");
            }
            Call call;
            synchronized (this) {
                call = where.sent.remove(frame.id());
            }
            if (call != null) {
                call.cancelTimeout();
                call.answer.answered(frame.type(), frame.body());
            }
        }

        private void lost(PendingRequests where) {
            List<Call> lost;
            synchronized (this) {
                lost = new ArrayList<>(where.sent.values());
                where.sent.clear();
            }
            lost.forEach(call -> call.failed(true, "the connection to " + to + " was lost"));
        }

        synchronized void closeLink() {
            if (current != null) {
                current.link.close();
            }
        }
    }
}
