package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.rest.RawHttp.Answer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A member that has a copy of the dynamic configuration, while the DCS has none.
class RememberedPauseTest {

    private final FakeNode node = new FakeNode();
    private final RestServer server =
            RestServer.start(
                    RestSettings.of(ConfigDocument.of(Map.of("listen", "127.0.0.1:0"))),
                    node,
                    () -> {});

    RememberedPauseTest() throws IOException {}

    @AfterEach
    void close() {
        server.close();
    }

    private Answer resume(Map<String, Object> remembered) throws IOException {
        node.status = Statuses.replica().at(node.time).config(remembered).build();
        return RawHttp.send(server.address(), "PATCH", "/config", "{\"pause\": null}");
    }

    @Test
    void a_paused_member_stores_its_copy_without_the_pause() throws IOException {
        Answer answer = resume(Map.of("pause", true, "ttl", 45, "synchronous_mode", true));

        assertThat(answer.status()).isEqualTo(200);
        assertThat(Json.parseObject(RawHttp.get(server.address(), "/config").body()))
                .isEqualTo(Map.of("ttl", 45L, "synchronous_mode", true));
    }

    @Test
    void a_member_that_is_not_paused_leaves_it_to_the_leader() throws IOException {
        assertThat(resume(Map.of("ttl", 45)).status()).isEqualTo(503);
    }
}
