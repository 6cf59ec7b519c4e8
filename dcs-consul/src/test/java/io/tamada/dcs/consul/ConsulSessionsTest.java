package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.dcs.consul.AgentDouble.Reply;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsulSessionsTest {

    private static final Session OURS = new Session("ours", Duration.ofSeconds(30));

    private static final String KNOWN =
            """
            [{"ID": "ours", "Node": "n", "Behavior": "delete", "LockDelay": 0, "CreateIndex": 1}]
            """;

    /// Renews a session that the server denies at first.
    ///
    /// @param consistent what it says when it is asked for a consistent answer
    private static SessionResult renewed(String consistent) throws Exception {
        try (AgentDouble agent =
                        new AgentDouble(path ->
                                path.equals("/v1/session/info/ours?consistent")
                                        ? new Reply("200 OK", consistent)
                                        : new Reply("404 Not Found", ""));
                ConsulAgent http = agent.client()) {
            ConsulKeys keys = new ConsulKeys(KeyPaths.of("/service", "demo", null));
            return new ConsulSessions(http, keys, "a", List.of())
                    .renew(OURS, null, Deadline.after(Stores.TIME, Duration.ofSeconds(30)));
        }
    }

    @Test
    void a_session_is_not_reported_lost_while_the_server_replays_its_log() throws Exception {
        assertThat(renewed(KNOWN))
                .isEqualTo(new SessionResult.Unknown("Consul has not loaded the session yet"));
        assertThat(renewed("[]")).isInstanceOf(SessionResult.Lost.class);
    }
}
