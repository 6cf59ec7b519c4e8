package io.tamada.tools.measure;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/// Sends `GET /primary` to a member at the highest rate over 64 connections. If the server closes a
/// connection after each response, the time to reconnect counts as latency.
final class PrimaryLoad {

    private static final int CONNECTIONS = 64;
    private static final byte[] REQUEST =
            "GET /primary HTTP/1.1\r\nHost: benchmark\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final InetSocketAddress member;
    private long[] nanos = new long[1 << 16];
    private int answers;
    private int failures;

    /// @param slowestMillis the 99th percentile latency
    record Result(double perSecond, double slowestMillis, int failures) {}

    private PrimaryLoad(InetSocketAddress member) {
        this.member = member;
    }

    /// @param address as `host:port`
    static Result of(String address, int seconds) throws IOException {
        int colon = address.lastIndexOf(':');
        PrimaryLoad load =
                new PrimaryLoad(
                        new InetSocketAddress(
                                address.substring(0, colon),
                                Integer.parseInt(address.substring(colon + 1))));
        load.run(seconds);
        Arrays.sort(load.nanos, 0, load.answers);
        double slowest =
                load.answers == 0 ? Double.NaN : load.nanos[(int) (load.answers * 0.99)] / 1e6;
        return new Result((double) load.answers / seconds, slowest, load.failures);
    }

    private void run(int seconds) throws IOException {
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < CONNECTIONS; i++) {
                new Client(selector).connect();
            }
            long end = System.nanoTime() + seconds * 1_000_000_000L;
            while (System.nanoTime() - end < 0) {
                selector.select(key -> ((Client) key.attachment()).proceed(), 10);
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        }
    }

    private void answered(long took) {
        if (answers == nanos.length) {
            nanos = Arrays.copyOf(nanos, 2 * answers);
        }
        nanos[answers++] = took;
    }

    /// A client with one request in flight. It reconnects when its connection closes.
    private final class Client {
        private final Selector selector;
        private final ByteBuffer in = ByteBuffer.allocate(16 * 1024);
        private SocketChannel channel;
        private long since;

        Client(Selector selector) {
            this.selector = selector;
        }

        void connect() throws IOException {
            since = System.nanoTime();
            in.clear();
            channel = SocketChannel.open();
            channel.configureBlocking(false);
            boolean connected = channel.connect(member);
            channel.register(
                    selector, connected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
            if (connected) {
                channel.write(ByteBuffer.wrap(REQUEST));
            }
        }

        void proceed() {
            try {
                if (channel.isConnectionPending()) {
                    channel.finishConnect();
                    channel.keyFor(selector).interestOps(SelectionKey.OP_READ);
                    channel.write(ByteBuffer.wrap(REQUEST));
                } else {
                    read();
                }
            } catch (IOException e) {
                failures++;
                again();
            }
        }

        private void read() throws IOException {
            boolean ended = channel.read(in) < 0;
            String text =
                    new String(in.array(), 0, in.position(), StandardCharsets.US_ASCII)
                            .toLowerCase(Locale.ROOT);
            int body = text.indexOf("\r\n\r\n") + 4;
            int length = text.indexOf("content-length: ");
            boolean complete =
                    body > 4
                            && (ended
                                    || (length > 0
                                            && length < body
                                            && text.length() - body
                                                    >= Integer.parseInt(
                                                            text.substring(
                                                                    length + 16,
                                                                    text.indexOf('\r', length)))));
            if (ended && body < 4) {
                throw new IOException("no response");
            }
            if (!complete) {
                return;
            }
            if (!text.startsWith("200", 9)) {
                throw new IOException("not the primary");
            }
            answered(System.nanoTime() - since);
            if (ended
                    || text.startsWith("http/1.0")
                    || text.lastIndexOf("connection: close", body) > 0) {
                again();
            } else {
                since = System.nanoTime();
                in.clear();
                channel.write(ByteBuffer.wrap(REQUEST));
            }
        }

        private void again() {
            try {
                channel.close();
                connect();
            } catch (IOException e) {
                failures++;
            }
        }
    }
}
