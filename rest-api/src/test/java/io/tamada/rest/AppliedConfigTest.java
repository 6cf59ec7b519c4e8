package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Versioned;
import io.tamada.rest.RawHttp.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A member that applies the configuration in the background.
class AppliedConfigTest {

    private static final String IF_PENDING = "{\"restart_pending\": true}";

    private final FakeNode node = new FakeNode();

    /// Until the configuration is applied. Each question about it takes one.
    private final AtomicInteger secondsLeft = new AtomicInteger();

    private final RestServer server;

    AppliedConfigTest() throws IOException {
        node.onWake = () -> {};
        server =
                RestServer.start(
                        RestSettings.of(ConfigDocument.of(Map.of("listen", "127.0.0.1:0"))),
                        node,
                        () -> {});
        node.applied =
                () -> {
                    node.time.advance(Duration.ofSeconds(1));
                    return secondsLeft.getAndDecrement() <= 0;
                };
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Answer restart(String body) throws IOException {
        return RawHttp.send(server.address(), "POST", "/restart", body);
    }

    @Test
    void a_pending_restart_is_checked_once_the_configuration_is_applied() throws IOException {
        secondsLeft.set(3);
        node.engine =
                _ ->
                        CompletableFuture.completedFuture(
                                secondsLeft.get() < 0
                                        ? new OperatorRequest.Outcome.Done()
                                        : new OperatorRequest.Outcome.Refused(
                                                OperatorRequest.Reason.CONDITIONS_NOT_MET, ""));

        assertThat(restart(IF_PENDING).status()).isEqualTo(200);
    }

    @Test
    void the_wait_ends_and_does_not_hold_back_an_unconditional_restart() throws IOException {
        secondsLeft.set(1000);

        Answer unknown = restart(IF_PENDING);

        assertThat(unknown.status()).isEqualTo(503);
        assertThat(unknown.body()).contains("was not applied within 30 seconds");
        assertThat(node.requests).isEmpty();
        assertThat(restart("{}").status()).isEqualTo(200);
    }

    @Test
    void the_member_says_which_revision_it_has_applied() throws IOException {
        ClusterView view =
                ClusterView.builder()
                        .config(new Versioned<>(ConfigDocument.EMPTY, Revision.of(7)))
                        .build();
        node.status = Statuses.primary().at(node.time).view(view).build();
        secondsLeft.set(1);

        assertThat(live("applied")).isEqualTo("false");
        assertThat(live("applied")).isEqualTo("true");
        assertThat(live("revision")).isEqualTo("7");
    }

    private String live(String field) throws IOException {
        String body = RawHttp.send(server.address(), "GET", "/live", "").body();
        return String.valueOf(ConfigDocument.of(Json.parseObject(body)).at("config", field));
    }
}
