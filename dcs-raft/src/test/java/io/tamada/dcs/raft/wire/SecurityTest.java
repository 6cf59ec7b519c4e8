package io.tamada.dcs.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.testkit.internal.FreePorts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SecurityTest {

    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final ScheduledThreadPoolExecutor timer = WireTimers.scheduler("test-timer");
    private final Network listening = network("secret");
    private @Nullable Listener listener;
    private Address at = new Address("127.0.0.1", 1);

    @BeforeEach
    void listen() throws IOException {
        at = new Address("127.0.0.1", FreePorts.next());
        Listener started = Listener.bind(listening, at);
        started.registerHandler(
                Messages.DCS_REQUEST,
                question -> {
                    heard.add(new String(question.body(), StandardCharsets.UTF_8));
                    question.answer(Messages.DCS_REQUEST, "yes".getBytes(StandardCharsets.UTF_8));
                });
        started.start();
        listener = started;
    }

    @AfterEach
    void stop() {
        if (listener != null) {
            listener.close();
        }
        timer.shutdownNow();
    }

    private static Network network(String password) {
        return new Network(GroupSecret.of(password), null);
    }

    private String ask(Network network, String text) throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        try (Caller caller = new Caller(network, timer, 20_000, 20_000)) {
            caller.call(
                    at,
                    Messages.DCS_REQUEST,
                    text.getBytes(StandardCharsets.UTF_8),
                    20_000,
                    new Caller.ResponseCallback() {
                        @Override
                        public void answered(int type, byte[] body) {
                            answer.complete(new String(body, StandardCharsets.UTF_8));
                        }

                        @Override
                        public void failed(boolean sent, boolean timedOut, String problem) {
                            answer.complete("failed: " + problem);
                        }
                    });
            return answer.get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void a_peer_with_the_password_is_accepted() throws Exception {
        assertThat(ask(network("secret"), "hello")).isEqualTo("yes");
        assertThat(heard).containsExactly("hello");
    }

    @Test
    void a_peer_without_the_password_is_rejected() throws Exception {
        assertThat(ask(network("guess"), "hello")).startsWith("failed").contains("password");
        assertThat(ask(network(""), "hello")).startsWith("failed");
        assertThat(heard).isEmpty();
    }

    @Test
    void a_closed_connection_is_not_a_rejected_password() throws Exception {
        try (ServerSocket closing = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            at = new Address("127.0.0.1", closing.getLocalPort());
            Thread.ofVirtual()
                    .start(() -> {
                        try (Socket socket = closing.accept()) {
                            // Returns the greeting as its own, and stops after the proof.
                            socket.getOutputStream().write(socket.getInputStream().readNBytes(36));
                            byte[] _ = socket.getInputStream().readNBytes(32);
                        } catch (IOException _) {
                            // The assertion shows it.
                        }
                    });
            assertThat(ask(network("secret"), "hello"))
                    .contains("closed the connection")
                    .doesNotContain("password");
        }
    }

    @Test
    void only_a_node_of_another_group_is_turned_away() throws Exception {
        Network caller = network("secret");
        caller.setGroup(new GroupId(1));
        assertThat(ask(caller, "to a node without an ID")).isEqualTo("yes");
        listening.setGroup(new GroupId(1));
        assertThat(ask(caller, "same group")).isEqualTo("yes");
        assertThat(ask(network("secret"), "from a client")).isEqualTo("yes");

        caller.setGroup(new GroupId(2));
        assertThat(ask(caller, "foreign")).contains("Raft group 0000000000000001");
        assertThat(heard).doesNotContain("foreign");
    }

    @Test
    void a_foreign_node_is_cut_off_when_the_id_is_learned() throws Exception {
        Network caller = network("secret");
        caller.setGroup(new GroupId(2));
        try (Link link = caller.connect(at, 20_000)) {
            CountDownLatch closed = new CountDownLatch(1);
            link.start(
                    new Link.Receiver() {
                        @Override
                        public void received(Frame frame) {}

                        @Override
                        public void closed() {
                            closed.countDown();
                        }
                    });
            listening.setGroup(new GroupId(1));
            assertThat(closed.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /// A version without group IDs sends a number that is random throughout.
    @Test
    void an_older_version_is_accepted_by_a_node_with_a_group_id() throws Exception {
        listening.setGroup(new GroupId(1));
        GroupSecret secret = GroupSecret.of("secret");
        byte[] ours = new byte[32];
        new Random(1).nextBytes(ours);
        try (Socket socket = new Socket(at.host(), at.port())) {
            socket.setSoTimeout(30_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            out.write(new byte[] {'T', 'R', 'F', 1});
            out.write(ours);
            assertThat(in.readNBytes(4)).containsExactly('T', 'R', 'F', 1);
            byte[] theirs = in.readNBytes(32);
            out.write(secret.derive("client proof", ours, theirs));
            assertThat(in.read()).isEqualTo(1);
            assertThat(in.readNBytes(32)).isEqualTo(secret.derive("server proof", ours, theirs));

            byte[] frame =
                    FrameCipher.forEncryption(secret.derive("client to server", ours, theirs))
                            .next(
                                    new Frame(
                                                    true,
                                                    1,
                                                    Messages.DCS_REQUEST,
                                                    "old".getBytes(StandardCharsets.UTF_8))
                                            .bytes());
            out.writeInt(frame.length);
            out.write(frame);
            assertThat(heard.poll(30, TimeUnit.SECONDS)).isEqualTo("old");
        }
    }

    @Test
    void random_bytes_are_rejected_without_harm() throws Exception {
        Random random = new Random(4);
        for (int i = 0; i < 50; i++) {
            try (Socket socket = new Socket(at.host(), at.port())) {
                byte[] noise = new byte[random.nextInt(200)];
                random.nextBytes(noise);
                socket.getOutputStream().write(noise);
                if (i % 5 == 0) {
                    socket.getOutputStream()
                            .write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
            } catch (IOException _) {
                // Turned away before all was said.
            }
        }
        assertThat(ask(network("secret"), "still there")).isEqualTo("yes");
        assertThat(heard).containsExactly("still there");
    }

    @Test
    void idle_unauthenticated_connections_do_not_block_a_peer() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                silent.add(new Socket(at.host(), at.port()));
            }
            assertThat(ask(network("secret"), "hello")).isEqualTo("yes");
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    /// A recording of a whole conversation is worth nothing: the other side's random number is
    /// another one.
    @Test
    void a_replayed_conversation_is_turned_away() throws Exception {
        byte[] recorded = new byte[36 + 32];
        try (Socket socket = new Socket(at.host(), at.port())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] hello = new byte[36];
            System.arraycopy(new byte[] {'T', 'R', 'F', 1}, 0, hello, 0, 4);
            out.write(hello);
            byte[] theirs = new byte[36];
            in.readFully(theirs);
            byte[] nonce = Arrays.copyOfRange(theirs, 4, 36);
            byte[] proof = GroupSecret.of("secret").derive("client proof", new byte[32], nonce);
            out.write(proof);
            assertThat(in.read()).isEqualTo(1);
            System.arraycopy(hello, 0, recorded, 0, 36);
            System.arraycopy(proof, 0, recorded, 36, 32);
        }
        try (Socket socket = new Socket(at.host(), at.port())) {
            socket.getOutputStream().write(recorded);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.readFully(new byte[36]);
            assertThat(in.read()).isZero();
            assertThat(in.read()).isEqualTo(-1);
        }
    }

    @Test
    void a_repeated_changed_or_dropped_frame_fails_authentication() throws IOException {
        byte[] key = new byte[32];
        FrameCipher sealing = FrameCipher.forEncryption(key);
        byte[] first = sealing.next("first".getBytes(StandardCharsets.UTF_8));
        byte[] second = sealing.next("second".getBytes(StandardCharsets.UTF_8));
        FrameCipher opening = FrameCipher.forDecryption(key);
        assertThat(new String(opening.next(first), StandardCharsets.UTF_8)).isEqualTo("first");
        assertThatThrownBy(() -> opening.next(first)).isInstanceOf(IOException.class);
        FrameCipher skipping = FrameCipher.forDecryption(key);
        assertThatThrownBy(() -> skipping.next(second)).isInstanceOf(IOException.class);
        FrameCipher changed = FrameCipher.forDecryption(key);
        first[2] ^= 1;
        assertThatThrownBy(() -> changed.next(first)).isInstanceOf(IOException.class);
    }

    @Test
    void a_port_in_use_is_reported_in_one_sentence() {
        assertThatThrownBy(() -> Listener.bind(network("secret"), at))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(at.toString())
                .hasMessageContaining("raft.bind_addr");
    }
}
