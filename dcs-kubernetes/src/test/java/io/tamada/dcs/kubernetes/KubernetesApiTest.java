package io.tamada.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.dcs.kubernetes.ScriptedApi.Reply;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.TcpProxy;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests on connections that break.
class KubernetesApiTest {

    private static final TimeSource TIME = new SystemTime();
    private static final ApiRequest REQUEST = ApiRequest.get("default", "configmaps", "a");

    private static Deadline within(Duration duration) {
        return Deadline.after(TIME, Eventually.scaled(duration));
    }

    /// What is behind the address has changed, and nobody tells the connections to what was there.
    @Test
    void dead_pooled_connections_fail_only_one_request() throws Exception {
        try (ScriptedApi server = new ScriptedApi();
                TcpProxy proxy = new TcpProxy(server.port());
                KubernetesApi api = ScriptedApi.client(proxy.port());
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CountDownLatch together = new CountDownLatch(3);
            server.says(_ -> {
                together.countDown();
                Eventually.await("all are here", () -> together.getCount() == 0);
                return Reply.of("{}");
            });
            Callable<ApiReply> ask = () -> api.sendRequest(REQUEST, within(Duration.ofSeconds(20)));
            for (Future<ApiReply> one : threads.invokeAll(Collections.nCopies(3, ask))) {
                assertThat(one.get()).isInstanceOf(ApiReply.Answered.class);
            }
            proxy.halfOpen();
            assertThat(api.sendRequest(REQUEST, Deadline.after(TIME, Duration.ofMillis(300))))
                    .isInstanceOf(ApiReply.NoResponse.class);
            assertThat(ask.call()).isInstanceOf(ApiReply.Answered.class);
        }
    }

    @Test
    void a_response_beyond_the_limits_is_not_taken_for_an_empty_one() throws Exception {
        for (String item : List.of("0,".repeat(300_000), " ".repeat(Json.LENGTH_MAX))) {
            try (ScriptedApi server = new ScriptedApi();
                    KubernetesApi api = ScriptedApi.client(server.port())) {
                server.says(_ -> Reply.of("{\"items\":[" + item + "0]}"));

                assertThat(api.sendRequest(REQUEST, within(Duration.ofSeconds(1))))
                        .isInstanceOf(ApiReply.NoResponse.class);
            }
        }
    }

    private static int status(ApiReply answer) {
        return answer instanceof ApiReply.Answered answered ? answered.status() : 0;
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 501, 503})
    void a_read_passes_over_a_server_that_responds_with_errors(int status) throws Exception {
        try (ScriptedApi service = new ScriptedApi();
                ScriptedApi failing = new ScriptedApi();
                ScriptedApi well = new ScriptedApi();
                KubernetesApi api = service.bypassedFor(failing, well)) {
            failing.says(_ -> Reply.failure(status).pausing(600));
            well.says(_ -> Reply.of("{}"));

            assertThat(status(api.sendRequest(REQUEST, within(Duration.ofSeconds(30)))))
                    .isEqualTo(200);
        }
    }

    @Test
    void a_failed_write_is_not_repeated_and_the_next_goes_to_another_server() throws Exception {
        ApiRequest write = ApiRequest.delete("default", "configmaps", "a");
        try (ScriptedApi service = new ScriptedApi();
                ScriptedApi failing = new ScriptedApi();
                ScriptedApi well = new ScriptedApi();
                KubernetesApi api = service.bypassedFor(failing, well)) {
            failing.says(_ -> Reply.failure(500));
            well.says(_ -> Reply.of("{}"));
            assertThat(status(api.sendRequest(write, within(Duration.ofSeconds(30)))))
                    .isEqualTo(500);

            assertThat(status(api.sendRequest(write, within(Duration.ofSeconds(30)))))
                    .isEqualTo(200);
        }
    }

    @Test
    void a_server_that_alone_rejects_the_credentials_is_left() throws Exception {
        ApiRequest write = ApiRequest.delete("default", "configmaps", "a");
        try (ScriptedApi service = new ScriptedApi();
                ScriptedApi failing = new ScriptedApi();
                ScriptedApi well = new ScriptedApi();
                KubernetesApi api = service.bypassedFor(failing, well)) {
            failing.says(_ -> Reply.failure(401));
            well.says(_ -> Reply.of("{}"));

            assertThat(status(api.sendRequest(write, within(Duration.ofSeconds(30)))))
                    .isEqualTo(200);
        }
    }

    @Test
    void a_slow_response_is_used_after_the_other_server_has_been_asked() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        Function<String, Reply> onlyTheFirstIsAnswered =
                _ -> {
                    if (requests.incrementAndGet() > 1) {
                        return Reply.failure(503);
                    }
                    Eventually.await("another request", () -> requests.get() > 1);
                    return Reply.of("{}");
                };
        try (ScriptedApi service = new ScriptedApi();
                ScriptedApi one = new ScriptedApi();
                ScriptedApi two = new ScriptedApi();
                KubernetesApi api = service.bypassedFor(one, two)) {
            List.of(service, one, two).forEach(server -> server.says(onlyTheFirstIsAnswered));

            assertThat(status(api.sendRequest(REQUEST, within(Duration.ofSeconds(30)))))
                    .isEqualTo(200);
        }
    }

    /// An application's proxy for the web must not get between a member and its DCS.
    @Test
    void the_default_proxy_is_not_used() throws Exception {
        int port = FreePorts.next();
        List<URI> asked = new CopyOnWriteArrayList<>();
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(
                new ProxySelector() {
                    @Override
                    public List<Proxy> select(URI uri) {
                        asked.add(uri);
                        return List.of(Proxy.NO_PROXY);
                    }

                    @Override
                    public void connectFailed(URI uri, SocketAddress proxy, IOException e) {}
                });
        try (KubernetesApi api = ScriptedApi.client(port)) {
            assertThat(api.sendRequest(REQUEST, within(Duration.ofSeconds(1))))
                    .isInstanceOf(ApiReply.NoResponse.class);
        } finally {
            ProxySelector.setDefault(before);
        }

        assertThat(asked).noneMatch(uri -> uri.getPort() == port);
    }
}
