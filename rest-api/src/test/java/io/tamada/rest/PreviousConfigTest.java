package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.rest.RawHttp.Answer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// `POST /config-previous` for a configuration whose secret has changed since.
class PreviousConfigTest {

    private static final class Host implements HostProgram, ConfigService {
        @Override
        public void reload() {}

        @Override
        public Optional<ConfigService> configService() {
            return Optional.of(this);
        }

        @Override
        public Check check(ConfigDocument candidate) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<Change> history() {
            return List.of();
        }

        @Override
        public Optional<ConfigDocument> previous(ConfigDocument current, int steps) {
            return Optional.of(ConfigDocument.of(Map.of("token", "******")));
        }
    }

    private static Answer ask(String more) throws IOException {
        RestSettings settings = RestSettings.of(ConfigDocument.of(Map.of("listen", "127.0.0.1:0")));
        try (RestServer server = RestServer.start(settings, new FakeNode(), new Host())) {
            String body = "{\"config\": {\"token\": \"new\"}" + more + "}";
            return RawHttp.send(server.address(), "POST", "/config-previous", body);
        }
    }

    @Test
    void a_client_that_would_store_the_mask_is_refused() throws IOException {
        Answer answer = ask("");

        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.body()).contains("The secrets in token have changed");
    }

    @Test
    void a_client_that_fills_in_the_secret_gets_the_mask() throws IOException {
        assertThat(ask(", \"masked\": true").body()).isEqualTo("{\"token\": \"******\"}");
    }
}
