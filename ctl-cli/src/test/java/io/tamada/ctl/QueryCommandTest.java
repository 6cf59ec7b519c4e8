package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.StoreNetwork;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueryCommandTest {

    @TempDir Path home;

    /// A server that asks for a password and then says that it is wrong.
    private static final class WrongPassword implements AutoCloseable {

        private static final int PLAIN_TEXT = 3;

        /// A request for encryption begins with a number from here on instead of a version.
        private static final int REQUESTS = 80_877_100;

        private final ServerSocket socket =
                new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

        /// What the client says of itself, and its password.
        private final CompletableFuture<List<String>> heard =
                CompletableFuture.supplyAsync(this::serve);

        WrongPassword() throws IOException {}

        int port() {
            return socket.getLocalPort();
        }

        private List<String> serve() {
            try (Socket client = socket.accept()) {
                DataInputStream in = new DataInputStream(client.getInputStream());
                DataOutputStream out = new DataOutputStream(client.getOutputStream());
                int length = in.readInt();
                while (in.readInt() >= REQUESTS) {
                    out.writeByte('N');
                    length = in.readInt();
                }
                String itself = text(in, length - 8);
                out.writeByte('R');
                out.writeInt(8);
                out.writeInt(PLAIN_TEXT);
                in.readByte();
                String password = text(in, in.readInt() - 4);
                byte[] refusal =
                        "SFATAL\0VFATAL\0C28P01\0Mpassword authentication failed\0\0"
                                .getBytes(StandardCharsets.UTF_8);
                out.writeByte('E');
                out.writeInt(refusal.length + 4);
                out.write(refusal);
                return List.of(itself, password);
            } catch (IOException e) {
                return List.of(e.toString());
            }
        }

        private static String text(DataInputStream in, int length) throws IOException {
            return new String(in.readNBytes(length), StandardCharsets.UTF_8);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @Test
    void a_repeated_query_goes_on_while_the_dcs_is_unreachable() {
        AtomicBoolean down = new AtomicBoolean();
        try (CtlFixture bench =
                new CtlFixture(
                        home,
                        _ ->
                                down.get()
                                        ? new StoreNetwork.Fate.RequestLost()
                                        : StoreNetwork.AT_ONCE)) {
            bench.pair().key("members/pg0", "{\"state\":\"running\",\"role\":\"primary\"}");

            CtlFixture.CommandRun ran =
                    bench.whileWaiting(1, () -> down.set(true)).run("query -w 1 -c 1");

            assertThat(ran.out().lines())
                    .hasSize(2)
                    .allMatch(line -> line.endsWith("No connection is available"));
            assertThat(ran.err()).contains("using the last known members");
        }
    }

    @Test
    void a_rejected_login_is_explained_and_libpq_variables_apply() throws IOException {
        try (CtlFixture bench = new CtlFixture(home).pair();
                WrongPassword server = new WrongPassword()) {
            bench.environment.putAll(
                    Map.of("PGUSER", "ann", "PGDATABASE", "app", "PGPASSWORD", "sesame"));
            bench.key(
                    "members/pg0",
                    "{\"conn_url\":\"postgres://127.0.0.1:%d/postgres\",\"state\":\"running\",\"role\":\"primary\"}"
                            .formatted(server.port()));
            assertThat(bench.run(List.of("query", "-c", "SELECT 1")).out())
                    .isEqualTo(
                            "2026-11-23 18:00:00\tERROR, SQLSTATE: FATAL: password authentication failed\n");
            List<String> heard = server.heard.join();
            assertThat(heard.getFirst()).contains("user\0ann\0", "database\0app\0");
            assertThat(heard.getLast()).isEqualTo("sesame\0");
        }
    }
}
