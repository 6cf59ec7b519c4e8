package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class ServiceRegistrationTest {

    private static final String RUNNING =
            "{\"state\":\"running\",\"role\":\"primary\",\"conn_url\":\"postgres://h/p\",\"api_url\":\"http://h:8008/patroni\"}";

    /// What the agent was asked.
    private final Queue<String> asked = new ConcurrentLinkedQueue<>();

    /// The first answer is an error.
    private AgentDouble.Reply answer(String path) {
        String status = asked.isEmpty() ? "500 Not now" : "200 OK";
        asked.add(path);
        return new AgentDouble.Reply(status, "");
    }

    @Test
    void what_failed_is_tried_again_though_the_member_has_nothing_new_to_tell() throws Exception {
        ServiceEntry.Template template =
                new ServiceEntry.Template(
                        "demo",
                        "a",
                        new ConsulSettings.Service(List.of(), "5s", null),
                        Duration.ofSeconds(30));
        try (AgentDouble agent = new AgentDouble(this::answer);
                ConsulAgent http = agent.client();
                ServiceRegistration service =
                        new ServiceRegistration(http, template, Stores.TIME)) {
            service.written("members/a", RUNNING);
            Eventually.await("it is tried again", () -> asked.size() > 1);
            service.written("members/a", null);
            Eventually.await("it is deregistered", () -> asked.size() > 2);
        }
        assertThat(asked)
                .containsExactly(
                        "/v1/agent/service/register",
                        "/v1/agent/service/register",
                        "/v1/agent/service/deregister/demo%2Fa");
    }
}
