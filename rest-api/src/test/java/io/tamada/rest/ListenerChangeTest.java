package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests how the listener is replaced when its address changes.
class ListenerChangeTest {

    private final FakeNode node = new FakeNode();
    private final int port = FreePorts.next();

    private static RestSettings on(String listen, Map<String, Object> more) {
        Map<String, Object> section = new HashMap<>(more);
        section.put("listen", listen);
        return RestSettings.of(ConfigDocument.of(section));
    }

    private RestServer start(String host) throws IOException {
        return RestServer.start(on(host + ":" + port, Map.of()), node, () -> {});
    }

    private void answers(RestServer server) throws IOException {
        assertThat(server.address().getPort()).isEqualTo(port);
        assertThat(RawHttp.get(server.address(), "/primary").status()).isEqualTo(200);
    }

    @Test
    void a_specific_address_replaces_the_wildcard_address() throws IOException {
        try (RestServer server = start("*")) {
            server.reload(on("127.0.0.1:" + port, Map.of()));
            answers(server);
            server.reload(on("*:" + port, Map.of()));
            answers(server);
        }
    }

    @Test
    void the_previous_address_is_kept_if_the_new_one_cannot_be_bound() throws IOException {
        try (RestServer server = start("127.0.0.1")) {
            RestSettings elsewhere = on("192.0.2.77:" + port, Map.of());
            assertThatThrownBy(() -> server.reload(elsewhere))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("192.0.2.77");
            answers(server);
        }
    }

    /// It is open already while the former one waits for a request to end.
    @Test
    void a_new_listener_applies_its_access_rules_from_the_first_request() throws Exception {
        node.engine = _ -> new CompletableFuture<>();
        int next = FreePorts.next();
        RestSettings guarded = on("127.0.0.1:" + next, Map.of("auth", "user:password"));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                RestServer server = start("127.0.0.1");
                Socket restart = RawHttp.connect(server.address())) {
            restart.getOutputStream()
                    .write(
                            "POST /restart HTTP/1.1\r\nHost: x\r\n\r\n"
                                    .getBytes(StandardCharsets.US_ASCII));
            Eventually.await("the restart goes on", () -> !node.requests.isEmpty());
            Future<?> reload =
                    threads.submit(() -> {
                        server.reload(guarded);
                        return null;
                    });
            Eventually.await("the new listener", () -> server.address().getPort() == next);
            assertThat(RawHttp.send(server.address(), "POST", "/sigterm", "").status())
                    .isEqualTo(401);
            reload.get();
        }
    }

    /// The request and the reload wait for each other, so the reload must interrupt the request.
    @Test
    void the_request_that_replaces_its_own_listener_is_answered() throws Exception {
        CompletableFuture<Thread> reloading = new CompletableFuture<>();
        CountDownLatch asked = new CountDownLatch(1);
        HostProgram program =
                () -> {
                    asked.countDown();
                    Thread reload = reloading.join();
                    try {
                        reload.join();
                    } catch (InterruptedException _) {
                        Eventually.await(
                                "the reload has ended, or waits for the response",
                                () ->
                                        !reload.isAlive()
                                                || reload.getState() == Thread.State.TIMED_WAITING);
                    }
                };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                RestServer server =
                        RestServer.start(on("127.0.0.1:" + port, Map.of()), node, program)) {
            FutureTask<@Nullable Void> reload =
                    new FutureTask<>(() -> {
                        server.reload(on("*:" + port, Map.of()));
                        return null;
                    });
            Future<RawHttp.Answer> answer =
                    threads.submit(() -> RawHttp.send(server.address(), "POST", "/reload", ""));
            asked.await();
            reloading.complete(Thread.ofPlatform().start(reload));

            assertThat(answer.get().status()).isEqualTo(202);
            reload.get();
            answers(server);
        }
    }
}
