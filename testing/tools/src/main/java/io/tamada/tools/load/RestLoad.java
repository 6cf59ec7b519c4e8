package io.tamada.tools.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/// Sends `GET /primary` to a member over 64 connections: at the highest rate, then 2,000 times per
/// second, without and with misbehaving clients.
///
/// At the fixed rate, latency is measured from when a request was due, not from when a connection
/// became free.
public final class RestLoad {

    private static final int CONNECTIONS = 64;
    private static final int PER_SECOND = 2_000;
    private static final byte[] REQUEST =
            "GET /primary HTTP/1.1\r\nHost: load\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final InetSocketAddress member;
    private final ProcessHandle agent;
    private final long seconds;

    private RestLoad(InetSocketAddress member, ProcessHandle agent, long seconds) {
        this.member = member;
        this.agent = agent;
        this.seconds = seconds;
    }

    /// @param args the member's local REST API port, its agent's PID, seconds per measurement,
    ///   number of idle connections
    public static void main(String[] args) throws Exception {
        RestLoad load =
                new RestLoad(
                        new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])),
                        ProcessHandle.of(Long.parseLong(args[1])).orElseThrow(),
                        Long.parseLong(args[2]));
        load.tell("highest rate", 0);
        load.tell(PER_SECOND + " per second", PER_SECOND);
        try (Crowd crowd = new Crowd(load.member, Integer.parseInt(args[3]))) {
            load.tell(PER_SECOND + " per second, beside " + crowd, PER_SECOND);
            System.out.printf("  %,d of the idle connections are still open%n", crowd.stillOpen());
        }
    }

    /// Warms up for as long as it measures.
    private void tell(String what, int perSecond) throws IOException {
        run(seconds, perSecond);
        Duration before = processorTime();
        Times times = run(seconds, perSecond);
        System.out.printf(
                "%s:%n  %,d responses per second; 50%% within %.2f ms, 99%% within %.2f ms, 99.9%% within %.2f ms, all within %.1f ms%n"
                        + "  %.0f µs of agent CPU time per request%n",
                what,
                times.count / seconds,
                times.within(0.5),
                times.within(0.99),
                times.within(0.999),
                times.within(1),
                processorTime().minus(before).toNanos() / 1e3 / times.count);
    }

    private Duration processorTime() {
        return agent.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /// Response times.
    private static final class Times {
        private long[] nanos = new long[1 << 16];
        private int count;

        void add(long time) {
            if (count == nanos.length) {
                nanos = Arrays.copyOf(nanos, 2 * count);
            }
            nanos[count++] = time;
        }

        /// Returns a quantile in milliseconds.
        double within(double share) {
            Arrays.sort(nanos, 0, count);
            return nanos[Math.max(0, (int) Math.ceil(share * count) - 1)] / 1e6;
        }
    }

    /// A connection with at most one request in flight.
    private static final class Client {
        private final SocketChannel channel;
        private final ByteBuffer in = ByteBuffer.allocate(16 * 1024);
        private long due;

        Client(SocketChannel channel) {
            this.channel = channel;
        }

        void ask(long dueAt) throws IOException {
            due = dueAt;
            in.clear();
            channel.write(ByteBuffer.wrap(REQUEST));
        }

        /// Returns true when the response is complete.
        boolean read() throws IOException {
            if (channel.read(in) < 0) {
                throw new IOException("the member closed the connection");
            }
            String text = new String(in.array(), 0, in.position(), StandardCharsets.US_ASCII);
            int body = text.indexOf("\r\n\r\n") + 4;
            if (body < 4) {
                return false;
            }
            if (!text.startsWith("HTTP/1.1 200")) {
                throw new IOException("not the primary: " + text.lines().findFirst().orElse(""));
            }
            int length = text.toLowerCase(java.util.Locale.ROOT).indexOf("content-length: ") + 16;
            return text.length() - body >= Integer.parseInt(text.substring(length, text.indexOf('\r', length)));
        }
    }

    /// @param perSecond the request rate; 0 to send each request as soon as a connection is free
    private Times run(long forSeconds, int perSecond) throws IOException {
        Times times = new Times();
        List<Client> clients = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < CONNECTIONS; i++) {
                SocketChannel channel = SocketChannel.open(member);
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                channel.configureBlocking(false);
                Client client = new Client(channel);
                channel.register(selector, SelectionKey.OP_READ, client);
                clients.add(client);
            }
            Deque<Client> free = new ArrayDeque<>(clients);
            long start = System.nanoTime();
            long end = start + forSeconds * 1_000_000_000L;
            long asked = 0;
            for (long now = start; now < end; now = System.nanoTime()) {
                while (!free.isEmpty()) {
                    long due = perSecond == 0 ? now : start + asked * 1_000_000_000L / perSecond;
                    if (due > now) {
                        break;
                    }
                    free.poll().ask(due);
                    asked++;
                }
                selector.select(
                        key -> {
                            Client client = (Client) key.attachment();
                            try {
                                if (client.read()) {
                                    times.add(System.nanoTime() - client.due);
                                    free.add(client);
                                }
                            } catch (IOException e) {
                                throw new java.io.UncheckedIOException(e);
                            }
                        },
                        1);
            }
        } finally {
            for (Client client : clients) {
                client.channel.close();
            }
        }
        return times;
    }
}
