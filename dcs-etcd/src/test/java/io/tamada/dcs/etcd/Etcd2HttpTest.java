package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Calls to fake v2 servers, for responses that a real server rarely gives.
class Etcd2HttpTest {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "demo", null);
    private static final Response LEADER = leader(",\"ttl\":20");

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<HttpServer> servers = new ArrayList<>();

    private record Response(int status, String body) {}

    private static Response leader(String ttl) {
        return new Response(
                200,
                """
                {"node":{"key":"%s","value":"a","modifiedIndex":9,"createdIndex":7,\
                "expiration":"2027-01-01T00:00:20Z"%s}}
                """
                        .formatted(PATHS.absolute("leader"), ttl));
    }

    private void serve(Supplier<Response> responses) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext(
                "/v2/keys",
                exchange -> {
                    try (exchange) {
                        Response response = responses.get();
                        byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
                        exchange.sendResponseHeaders(response.status(), body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        server.start();
        servers.add(server);
    }

    private DistributedConfigStore store() {
        List<Integer> ports = servers.stream().map(each -> each.getAddress().getPort()).toList();
        return Stores.version2(PATHS, Stores.section(ports), null, Duration.ofSeconds(20));
    }

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Duration.ofSeconds(30));
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
        threads.shutdownNow();
    }

    /// etcd omits `ttl` between a key's expiry and its removal. A key that seemed to have lost its
    /// lease would make the members wait for a whole `ttl` again.
    @Test
    void a_key_that_is_about_to_be_removed_keeps_its_lease() throws Exception {
        AtomicReference<Response> response = new AtomicReference<>(LEADER);
        serve(response::get);
        try (DistributedConfigStore store = store()) {
            LeaderKey before = ((ReadResult.Seen) store.read(soon())).view().leader();
            response.set(leader(""));

            assertThat(((ReadResult.Seen) store.read(soon())).view().leader()).isEqualTo(before);
        }
    }

    @Test
    void a_slow_response_is_used_after_the_other_server_has_been_asked() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        Supplier<Response> onlyTheFirstIsAnswered =
                () -> {
                    if (requests.incrementAndGet() > 1) {
                        return new Response(503, "{}");
                    }
                    Eventually.await("another request", () -> requests.get() > 1);
                    return LEADER;
                };
        serve(onlyTheFirstIsAnswered);
        serve(onlyTheFirstIsAnswered);
        try (DistributedConfigStore store = store()) {
            assertThat(store.read(soon())).isInstanceOf(ReadResult.Seen.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 429, 500, 503})
    void a_read_passes_over_a_server_that_responds_with_errors(int status) throws Exception {
        serve(() -> new Response(status, "no"));
        serve(() -> LEADER);
        try (DistributedConfigStore store = store()) {
            assertThat(store.read(soon())).isInstanceOf(ReadResult.Seen.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500})
    void a_failed_write_is_not_repeated_and_the_next_goes_to_another_server(int status)
            throws Exception {
        AtomicInteger requests = new AtomicInteger();
        Supplier<Response> theFirstFails =
                () -> requests.incrementAndGet() == 1 ? new Response(status, "no") : LEADER;
        AtomicInteger atFirst = new AtomicInteger();
        serve(() -> {
            atFirst.incrementAndGet();
            return theFirstFails.get();
        });
        serve(theFirstFails);
        try (DistributedConfigStore store = store()) {
            assertThat(store.delete(DcsKey.LEADER, Precondition.whatever(), soon()))
                    .isInstanceOf(WriteResult.Unknown.class);
            assertThat(store.delete(DcsKey.LEADER, Precondition.whatever(), soon()))
                    .isInstanceOf(WriteResult.Applied.class);
            assertThat(requests).hasValue(2);
            assertThat(atFirst).hasValue(1);
        }
    }

    /// An empty cluster would have no leader.
    @Test
    void a_listing_that_cannot_be_parsed_is_no_empty_cluster() throws Exception {
        String member = "{\"key\":\"%s\",\"value\":\"\"}".formatted(PATHS.absolute("members/a"));
        String tooManyValues =
                "{\"node\":{\"key\":\"%s\",\"nodes\":[%s]}}"
                        .formatted(PATHS.base(), (member + ",").repeat(40_000) + member);
        AtomicReference<Response> response = new AtomicReference<>(LEADER);
        serve(response::get);
        for (String body : List.of(tooManyValues, "{}", "[]", "<html>", "{\"node\":{")) {
            try (DistributedConfigStore store = store()) {
                response.set(LEADER);
                assertThat(store.read(soon())).isInstanceOf(ReadResult.Seen.class);
                response.set(new Response(200, body));

                assertThat(store.read(Deadline.after(Stores.TIME, Duration.ofSeconds(5))))
                        .isInstanceOf(ReadResult.Unknown.class);
            }
        }
    }
}
