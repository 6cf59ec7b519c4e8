package io.tamada.dcs.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Authenticated links share the listener's memory, and cannot keep a peer out.
@Tag("slow")
class ListenerLimitsTest {

    private static final int MEGABYTE = 1 << 20;
    private static final int ECHO = 1;
    private static final int NEVER_ANSWERED = 2;
    private static final int LARGE_ANSWER = 3;

    private final Network network = new Network(GroupSecret.of("secret"), null);
    private final Address at = new Address("127.0.0.1", FreePorts.next());
    private final Listener listener = Listener.bind(network, at);
    private final List<Link> links = new ArrayList<>();
    private final Semaphore answers = new Semaphore(0);

    @BeforeEach
    void listen() {
        listener.registerHandler(ECHO, request -> request.answer(ECHO, request.body()));
        listener.registerHandler(NEVER_ANSWERED, _ -> {});
        listener.registerHandler(LARGE_ANSWER, request -> request.answer(ECHO, new byte[MEGABYTE]));
        listener.start();
    }

    @AfterEach
    void stop() {
        links.forEach(Link::close);
        listener.close();
    }

    private Link connect() throws IOException {
        Link link = network.connect(at, 20_000);
        links.add(link);
        link.start(
                new Link.Receiver() {
                    @Override
                    public void received(Frame frame) {
                        answers.release();
                    }

                    @Override
                    public void closed() {}
                });
        return link;
    }

    private void echo(Link link, int bytes) throws InterruptedException {
        link.offer(new Frame(true, 1, ECHO, new byte[bytes]));
        assertThat(answers.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void requests_in_progress_are_limited_in_sum() throws Exception {
        Link peer = connect();
        List<Link> greedy = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            greedy.add(connect());
            greedy.getLast().offer(new Frame(true, 1, NEVER_ANSWERED, new byte[MEGABYTE]));
        }
        Eventually.await(
                "most are closed", () -> greedy.stream().filter(Link::isOpen).count() <= 4);
        echo(peer, 100);
    }

    @Test
    void responses_that_are_not_read_are_limited() throws Exception {
        Link deaf = network.connect(at, 20_000);
        links.add(deaf);
        deaf.start(
                new Link.Receiver() {
                    @Override
                    public void received(Frame frame) {
                        answers.acquireUninterruptibly();
                    }

                    @Override
                    public void closed() {}
                });
        for (int i = 0; i < 100; i++) {
            deaf.offer(new Frame(true, i, LARGE_ANSWER, new byte[0]));
        }
        Eventually.await(
                "the link is closed",
                () -> !deaf.offer(new Frame(true, 1, NEVER_ANSWERED, new byte[0])));
        answers.release(100);
    }

    @Test
    void answered_requests_free_their_memory() throws Exception {
        Link peer = connect();
        for (int sent = 0; sent < 2 * Listener.BACKLOG_BYTES; sent += MEGABYTE) {
            echo(peer, MEGABYTE);
        }
    }

    @Test
    void idle_links_make_room_for_a_peer() throws Exception {
        for (int i = 0; i < Listener.LINKS_MAX; i++) {
            echo(connect(), 1);
        }
        echo(connect(), 1);
        Eventually.await("the idlest is closed", () -> !links.getFirst().isOpen());
    }
}
