package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.OperatorRequest;
import io.tamada.rest.RawHttp.Answer;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests commands that run asynchronously.
class OperationsTest {

    private final FakeNode node = new FakeNode();
    private final CompletableFuture<OperatorRequest.Outcome> end = new CompletableFuture<>();
    private final RestServer server;

    OperationsTest() throws IOException {
        node.engine = _ -> end;
        server = RestServer.start(RestSettings.on(new HostPort("127.0.0.1", 0)), node, () -> {});
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Answer begin(String body) throws IOException {
        return RawHttp.send(server.address(), "POST", "/restart?async=true", body);
    }

    private Map<String, @Nullable Object> operation(Answer begun) throws IOException {
        return Json.parseObject(RawHttp.get(server.address(), begun.header("Location")).body());
    }

    @Test
    void the_result_of_an_async_command_is_available_later() throws IOException {
        Answer begun = begin("{\"role\": \"primary\"}");
        assertThat(begun.status()).isEqualTo(202);
        assertThat(begun.header("Location"))
                .isEqualTo("/operations/" + Json.parseObject(begun.body()).get("operation"));
        assertThat(operation(begun))
                .containsEntry("command", "POST /restart")
                .containsEntry("status", null);
        Eventually.await("the engine was asked", () -> node.requests.size() == 1);
        end.complete(new OperatorRequest.Outcome.Done());
        Eventually.await("it has ended", () -> operation(begun).get("status") != null);
        assertThat(operation(begun))
                .containsEntry("status", 200L)
                .containsEntry("answer", "restarted successfully");
    }

    @Test
    void the_refusal_of_an_async_command_is_available_later() throws IOException {
        Answer begun = begin("{\"colour\": 1}");
        Eventually.await("it has ended", () -> operation(begun).get("status") != null);
        assertThat(operation(begun)).containsEntry("status", 400L);
        assertThat(node.requests).isEmpty();
    }

    @Test
    void a_tracked_clone_is_answered_when_it_begins_and_has_its_result_later() throws IOException {
        end.complete(new OperatorRequest.Outcome.Done());
        Answer cancelled = RawHttp.send(server.address(), "POST", "/reinitialize?track=true", "");
        assertThat(cancelled.status()).isEqualTo(200);
        assertThat(operation(cancelled)).containsEntry("status", null);
        node.endTask.accept(
                new OperatorRequest.Outcome.Refused(OperatorRequest.Reason.FAILED, "cancelled"));

        Answer second = RawHttp.send(server.address(), "POST", "/reinitialize?track=true", "");
        node.endTask.accept(new OperatorRequest.Outcome.Done());

        assertThat(operation(second)).containsEntry("status", 200L);
        assertThat(operation(cancelled))
                .containsEntry("status", 503L)
                .containsEntry("answer", "cancelled");
    }

    @Test
    void a_restarted_agent_does_not_reuse_an_id() throws IOException {
        String earlier = begin("").header("Location");
        node.time.advance(Duration.ofSeconds(1));
        try (RestServer restarted =
                RestServer.start(RestSettings.on(new HostPort("127.0.0.1", 0)), node, () -> {})) {
            assertThat(
                            RawHttp.send(restarted.address(), "POST", "/restart?async=true", "")
                                    .status())
                    .isEqualTo(202);
            assertThat(RawHttp.get(restarted.address(), earlier).status()).isEqualTo(404);
        }
    }

    @Test
    void running_operations_are_limited_and_old_results_expire() throws IOException {
        String first = begin("").header("Location");
        for (int i = 1; i < 100; i++) {
            assertThat(begin("").status()).isEqualTo(202);
        }
        assertThat(begin("").status()).isEqualTo(503);
        end.complete(new OperatorRequest.Outcome.Done());
        Eventually.await("there is room again", () -> begin("").status() == 202);
        // The oldest of those that have ended makes room; the first may end later than others.
        Eventually.await(
                "the first is forgotten",
                () ->
                        begin("").status() == 202
                                && RawHttp.get(server.address(), first).status() == 404);
        assertThat(RawHttp.get(server.address(), "/operations/x").status()).isEqualTo(404);
    }
}
