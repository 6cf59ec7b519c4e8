package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.dcs.consul.AgentDouble.Reply;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kiwiproject.consul.model.session.ImmutableSession;

/// How requests of consul-client are amended, and how invalid responses are handled.
class ConsulAgentTest {

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Duration.ofSeconds(30));
    }

    /// Makes one attempt.
    private static ConsulReply<?> read(ConsulAgent agent) throws InterruptedException {
        return agent.awaitTree("service/", 0, Duration.ofSeconds(20), soon());
    }

    @Test
    void an_empty_list_of_checks_is_sent() throws Exception {
        try (AgentDouble server = new AgentDouble(_ -> new Reply("200 OK", "{\"ID\": \"a\"}"));
                ConsulAgent agent = server.client()) {
            agent.createSession(ImmutableSession.builder().build(), soon());
            assertThat(server.lastBody()).isEqualTo("{\"Checks\":[]}");
        }
    }

    @Test
    void a_slow_response_is_used_after_the_request_has_been_repeated() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        try (AgentDouble server =
                        new AgentDouble(_ -> {
                            if (requests.incrementAndGet() > 1) {
                                return new Reply("503 Unavailable", "");
                            }
                            Eventually.await("another request", () -> requests.get() > 1);
                            return new Reply("200 OK", "{}");
                        });
                ConsulAgent agent = server.client()) {
            assertThat(agent.services(Deadline.after(Stores.TIME, Duration.ofSeconds(10))))
                    .isInstanceOfSatisfying(
                            ConsulReply.Answered.class,
                            answer -> assertThat(answer.isOk()).isTrue());
        }
    }

    @Test
    void a_read_is_repeated_after_the_rate_limit() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        try (AgentDouble server =
                        new AgentDouble(_ ->
                                new Reply(
                                        requests.incrementAndGet() == 1 ? "429 Busy" : "200 OK",
                                        "{}"));
                ConsulAgent agent = server.client()) {
            assertThat(agent.services(soon()))
                    .isInstanceOfSatisfying(
                            ConsulReply.Answered.class,
                            answer -> assertThat(answer.isOk()).isTrue());
        }
    }

    @Test
    void a_service_check_names_its_tls_server() throws Exception {
        ConsulSettings.Service settings = new ConsulSettings.Service(true, List.of(), "5s", null);
        ServiceEntry.Template template =
                new ServiceEntry.Template("demo", "a", settings, Duration.ofSeconds(30));
        ServiceEntry entry = new ServiceEntry("h", 5432, List.of(), "https://h/primary");
        try (AgentDouble server = new AgentDouble(_ -> new Reply("200 OK", ""));
                ConsulAgent agent = server.client()) {
            agent.register(template.registration(entry), "db.example", soon());
            assertThat(server.lastBody())
                    .containsPattern("\"Check\":\\{[^}]*\"TLSServerName\":\"db.example\"");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>", "[{\"Key\": 1", "[{}]", "{}"})
    void a_malformed_response_is_no_answer(String body) throws Exception {
        try (AgentDouble server = new AgentDouble(_ -> new Reply("200 OK", body));
                ConsulAgent agent = server.client()) {
            assertThat(read(agent))
                    .isInstanceOf(ConsulReply.NoResponse.class)
                    .asString()
                    .contains("invalid response");
        }
    }

    @Test
    void an_oversized_response_is_no_answer() throws Exception {
        String body = "[\"" + "a".repeat(Json.LENGTH_MAX) + "\"]";
        try (AgentDouble server = new AgentDouble(_ -> new Reply("200 OK", body));
                ConsulAgent agent = server.client()) {
            assertThat(read(agent)).asString().contains("larger than");
        }
    }

    @Test
    void a_redirect_to_a_missing_page_is_not_an_absent_key() throws Exception {
        Reply redirect = new Reply("302 Found\r\nLocation: /login", "");
        try (AgentDouble server =
                        new AgentDouble(path ->
                                path.equals("/login") ? new Reply("404 Not Found", "") : redirect);
                ConsulAgent agent = server.client()) {
            assertThat(read(agent))
                    .isInstanceOf(ConsulReply.NoResponse.class)
                    .asString()
                    .contains("redirected to /login");
        }
    }

    @Test
    void the_token_does_not_follow_a_redirect() throws Exception {
        List<String> asked = new CopyOnWriteArrayList<>();
        try (AgentDouble target =
                        new AgentDouble(path -> {
                            asked.add(path);
                            return new Reply("200 OK", "[]");
                        });
                AgentDouble server =
                        new AgentDouble(
                                _ -> new Reply("307 Moved\r\nLocation: " + target.url(), ""));
                ConsulAgent agent = server.client()) {
            agent.useToken("s3cret");
            assertThat(read(agent)).asString().contains("redirected to " + target.url());
        }
        assertThat(asked).isEmpty();
    }

    @Test
    void a_token_that_cannot_be_sent_is_not_shown() throws Exception {
        try (AgentDouble server = new AgentDouble(_ -> new Reply("200 OK", "[]"));
                ConsulAgent agent = server.client()) {
            agent.useToken("s3cret\nline");
            assertThat(read(agent)).asString().contains("consul.token").doesNotContain("s3cret");
        }
    }
}
