package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.RawHttp.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// `POST /config-edit`, which the console's editor uses.
class ConfigEditTest {
    private static final Map<String, Object> STORED = Map.of("ttl", 30, "synchronous_mode", true);
    private static final String REVIEW = "/config-edit?dry_run=true";

    private final FakeNode node = new FakeNode();
    private RestServer server;

    @BeforeEach
    void begin() throws Exception {
        var _ =
                node.store.write(
                        new DcsEntry.Config(ConfigDocument.of(STORED)),
                        Precondition.whatever(),
                        Deadline.after(node.time, Duration.ofSeconds(1)));
        RestSettings settings = RestSettings.of(ConfigDocument.of(Map.of("listen", "127.0.0.1:0")));
        server = RestServer.start(settings, node, () -> {});
    }

    @AfterEach
    void end() {
        server.close();
    }

    private Answer send(String path, String text, Map<String, ?> more) throws IOException {
        Map<String, Object> body = new HashMap<>(more);
        body.putAll(Map.of("before", STORED, "text", text));
        return RawHttp.send(server.address(), "POST", path, Json.compact(body));
    }

    @Test
    void a_key_that_appears_twice_is_an_error() throws IOException {
        Answer answer = send(REVIEW, "{\"postgresql\": {\"a\": 1, \"a\": 2}}", Map.of());

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains("the key postgresql.a appears twice");
    }

    @Test
    void a_parameter_at_the_wrong_level_is_refused_but_patch_stores_it() throws IOException {
        String edit = "{\"work_mem\": \"8MB\"}";

        assertThat(send(REVIEW, edit, Map.of()).body())
                .contains("\"acceptable\": false", "set postgresql.parameters.work_mem");
        assertThat(RawHttp.send(server.address(), "PATCH", "/config", edit).status())
                .isEqualTo(200);
    }

    @Test
    void an_edit_is_stored_only_if_its_basis_has_what_needs_confirmation() throws IOException {
        String edit = "{\"ttl\": 30}";
        String review = send(REVIEW, edit, Map.of()).body();
        assertThat(review).contains("commits can then be lost", "\"needs_confirmation\": true");
        String revision = String.valueOf(Json.parseObject(review).get("revision"));
        String basis = String.valueOf(Json.parseObject(review).get("basis"));

        assertThat(send("/config-edit", edit, Map.of("revision", revision, "basis", "")).status())
                .isEqualTo(409);
        assertThat(send("/config-edit", edit, Map.of("revision", revision, "basis", basis)).body())
                .isEqualTo(edit);
    }
}
