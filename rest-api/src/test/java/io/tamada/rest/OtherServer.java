package io.tamada.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ServerSocketFactory;

/// An HTTP server that is not Tamada's. It ignores the recipient header.
final class OtherServer implements AutoCloseable {

    /// The method and path of each request, followed by ` with password` if it had one.
    final List<String> requests = new CopyOnWriteArrayList<>();

    private final ServerSocket listener;

    OtherServer() throws IOException {
        this(ServerSocketFactory.getDefault());
    }

    OtherServer(ServerSocketFactory sockets) throws IOException {
        listener = sockets.createServerSocket(0, 5, InetAddress.getLoopbackAddress());
    }

    int port() {
        return listener.getLocalPort();
    }

    /// @param bodies the body for a method and path, such as `GET /patroni`
    void serve(int status, UnaryOperator<String> bodies) {
        Thread.startVirtualThread(() -> {
            while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                    answer(socket, status, bodies);
                } catch (IOException e) {
                    // The client or the listener was closed.
                }
            }
        });
    }

    private void answer(Socket socket, int status, UnaryOperator<String> bodies)
            throws IOException {
        var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        String request = String.valueOf(in.readLine()).replaceFirst("(\\?.*| HTTP/1.1)$", "");
        boolean password = false;
        for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
            password |= line.startsWith("Authorization:");
        }
        requests.add(request + (password ? " with password" : ""));
        String body = bodies.apply(request);
        socket.getOutputStream()
                .write(
                        "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                                .formatted(status, body.length(), body)
                                .getBytes(UTF_8));
        in.transferTo(Writer.nullWriter());
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
