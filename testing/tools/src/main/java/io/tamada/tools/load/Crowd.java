package io.tamada.tools.load;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Misbehaving clients. They hold idle connections, write slowly, stop in the middle of a request,
/// pipeline requests without reading, or send 1 MB headers. All but the idle ones reconnect as soon
/// as they are disconnected.
final class Crowd implements AutoCloseable {

    /// The number of clients of each active kind. A tenth as many send large headers.
    private static final int EACH = 50;

    private static final byte[] HUGE_HEADER =
            ("GET /primary HTTP/1.1\r\nHost: load\r\nx: " + "y".repeat(1 << 20) + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII);

    private final InetSocketAddress member;
    private final List<SocketChannel> idle = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// What a client does on a connection until the server closes it.
    private interface Nuisance {
        void bother(Socket socket) throws IOException, InterruptedException;
    }

    Crowd(InetSocketAddress member, int idleCount) throws IOException {
        this.member = member;
        for (int i = 0; i < idleCount; i++) {
            idle.add(SocketChannel.open(member));
        }
        for (int i = 0; i < EACH; i++) {
            again(Crowd::writeSlowly);
            again(Crowd::readNothing);
            again(socket -> say(socket, "GET /primary HT"));
        }
        for (int i = 0; i < EACH / 10; i++) {
            again(socket -> {
                Thread.sleep(100);
                socket.getOutputStream().write(HUGE_HEADER);
            });
        }
    }

    private void again(Nuisance nuisance) {
        threads.execute(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                try (Socket socket = new Socket(member.getAddress(), member.getPort())) {
                    nuisance.bother(socket);
                    while (socket.getInputStream().read() >= 0) {}
                } catch (IOException e) {
                    // Disconnected by the server; reconnect.
                } catch (InterruptedException e) {
                    return;
                }
            }
        });
    }

    private static void say(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static void writeSlowly(Socket socket) throws IOException, InterruptedException {
        say(socket, "PATCH /config HTTP/1.1\r\nHost: load\r\nContent-Length: 1000\r\n\r\n");
        OutputStream out = socket.getOutputStream();
        for (int i = 0; i < 1000; i++) {
            out.write(' ');
            Thread.sleep(100);
        }
    }

    /// Pipelines requests whose responses fill all socket buffers.
    private static void readNothing(Socket socket) throws IOException, InterruptedException {
        socket.setReceiveBufferSize(4096);
        say(socket, "GET /metrics HTTP/1.1\r\nHost: load\r\n\r\n".repeat(1000));
        Thread.sleep(60_000);
    }

    /// Returns the number of idle connections that the member has not closed.
    long stillOpen() throws IOException {
        long open = 0;
        for (SocketChannel channel : idle) {
            channel.configureBlocking(false);
            if (channel.read(java.nio.ByteBuffer.allocate(1)) == 0) {
                open++;
            }
        }
        return open;
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        for (SocketChannel channel : idle) {
            channel.close();
        }
    }

    @Override
    public String toString() {
        return "%,d idle connections and %d misbehaving clients".formatted(idle.size(), 3 * EACH + EACH / 10);
    }
}
