package io.tamada.dcs.consul;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// A fake Consul agent.
final class AgentDouble implements AutoCloseable {

    /// @param status as in `200 OK`; header lines may follow
    record Reply(String status, String body) {}

    private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Function<String, Reply> answers;

    private volatile String lastBody = "";

    /// @param answers gives the answer to a path with its query
    AgentDouble(Function<String, Reply> answers) throws IOException {
        this.answers = answers;
        Thread.ofVirtual().start(this::serve);
    }

    ConsulAgent client() {
        return new ConsulAgent(ConsulSettings.of(Stores.section(socket.getLocalPort())));
    }

    String url() {
        return "http://127.0.0.1:" + socket.getLocalPort() + "/";
    }

    String lastBody() {
        return lastBody;
    }

    private void serve() {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                Thread.ofVirtual().start(() -> serve(client));
            } catch (IOException _) {
                // The test is over.
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            answer(client);
        } catch (IOException _) {
            // The client has gone.
        }
    }

    private void answer(Socket client) throws IOException {
        BufferedReader in =
                new BufferedReader(
                        new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
        String line = in.readLine();
        String path = line == null ? "" : line.split(" ", -1)[1];
        long length = 0;
        while (line != null && !line.isEmpty()) {
            if (line.startsWith("Content-Length: ")) {
                length = Long.parseLong(line.substring("Content-Length: ".length()));
            }
            line = in.readLine();
        }
        char[] body = new char[(int) length];
        for (int at = 0, read = 0; at < body.length && read >= 0; at += read) {
            read = in.read(body, at, body.length - at);
        }
        lastBody = new String(body);
        Reply reply = answers.apply(path);
        client.getOutputStream()
                .write(
                        "HTTP/1.1 %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                                .formatted(reply.status(), reply.body().length(), reply.body())
                                .getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
