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
class ApiTest {

    private static final TimeSource TIME = new SystemTime();
    private static final ApiRequest REQUEST = ApiRequest.get("default", "configmaps", "a");

    private static Deadline within(Duration duration) {
        return Deadline.after(TIME, Eventually.scaled(duration));
    }

    /// What is behind the address has changed, and nobody tells the connections to what was there.
    @Test
    void only_one_request_is_lost_to_connections_that_lead_nowhere() throws Exception {
        try (ScriptedApi server = new ScriptedApi();
                TcpProxy proxy = new TcpProxy(server.port());
                Api api = ScriptedApi.client(proxy.port());
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CountDownLatch together = new CountDownLatch(3);
            server.says(_ -> {
                together.countDown();
                Eventually.await("all are here", () -> together.getCount() == 0);
                return Reply.of("{}");
            });
            Callable<Answer> ask = () -> api.ask(REQUEST, within(Duration.ofSeconds(20)));
            for (Future<Answer> one : threads.invokeAll(Collections.nCopies(3, ask))) {
                assertThat(one.get()).isInstanceOf(Answer.Answered.class);
            }
            proxy.halfOpen();
            assertThat(api.ask(REQUEST, Deadline.after(TIME, Duration.ofMillis(300))))
                    .isInstanceOf(Answer.NoResponse.class);
            assertThat(ask.call()).isInstanceOf(Answer.Answered.class);
        }
    }

    @Test
    void aResponseBeyondTheLimitsIsNotTakenForAnEmptyOne() throws Exception {
        for (String item : List.of("0,".repeat(300_000), " ".repeat(Json.LENGTH_MAX))) {
            try (ScriptedApi server = new ScriptedApi();
                    Api api = ScriptedApi.client(server.port())) {
                server.says(_ -> Reply.of("{\"items\":[" + item + "0]}"));

                assertThat(api.ask(REQUEST, within(Duration.ofSeconds(1))))
                        .isInstanceOf(Answer.NoResponse.class);
            }
        }
    }

    private static int status(Answer answer) {
        return answer instanceof Answer.Answered answered ? answered.status() : 0;
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 501, 503})
    void aReadPassesOverAServerThatRespondsWithErrors(int status) throws Exception {
        try (ScriptedApi service = new ScriptedApi();
                ScriptedApi failing = new ScriptedApi();
                ScriptedApi well = new ScriptedApi();
                Api api = service.bypassedFor(failing, well)) {
            failing.says(_ -> Reply.failure(status).pausing(600));
            well.says(_ -> Reply.of("{}"));

            assertThat(status(api.ask(REQUEST, within(Duration.ofSeconds(30))))).isEqualTo(200);
        }
    }

    @Test
    void aFailedWriteIsNotRepeatedAndTheNextGoesToAnotherServer() throws Exception {
        ApiRequest write = ApiRequest.delete("default", "configmaps", "a");
        try (ScriptedApi service = new ScriptedApi();
                ScriptedApi failing = new ScriptedApi();
                ScriptedApi well = new ScriptedApi();
                Api api = service.bypassedFor(failing, well)) {
            failing.says(_ -> Reply.failure(500));
            well.says(_ -> Reply.of("{}"));
            assertThat(status(api.ask(write, within(Duration.ofSeconds(30))))).isEqualTo(500);

            assertThat(status(api.ask(write, within(Duration.ofSeconds(30))))).isEqualTo(200);
        }
    }

    @Test
    void aServerThatAloneRejectsTheCredentialsIsLeft() throws Exception {
        ApiRequest write = ApiRequest.delete("default", "configmaps", "a");
        try (ScriptedApi service = new ScriptedApi();
                ScriptedApi failing = new ScriptedApi();
                ScriptedApi well = new ScriptedApi();
                Api api = service.bypassedFor(failing, well)) {
            failing.says(_ -> Reply.failure(401));
            well.says(_ -> Reply.of("{}"));

            assertThat(status(api.ask(write, within(Duration.ofSeconds(30))))).isEqualTo(200);
        }
    }

    @Test
    void aSlowResponseIsUsedAfterTheOtherServerHasBeenAsked() throws Exception {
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
                Api api = service.bypassedFor(one, two)) {
            List.of(service, one, two).forEach(server -> server.says(onlyTheFirstIsAnswered));

            assertThat(status(api.ask(REQUEST, within(Duration.ofSeconds(30))))).isEqualTo(200);
        }
    }

    /// An application's proxy for the web must not get between a member and its DCS.
    @Test
    void the_default_proxy_is_not_asked() throws Exception {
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
        try (Api api = ScriptedApi.client(port)) {
            assertThat(api.ask(REQUEST, within(Duration.ofSeconds(1))))
                    .isInstanceOf(Answer.NoResponse.class);
        } finally {
            ProxySelector.setDefault(before);
        }

        assertThat(asked).noneMatch(uri -> uri.getPort() == port);
    }
}
