package io.tamada.node;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.dcs.Json;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.MemberRelay;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/// This member's agent, when it runs already.
final class OwnAgent {

    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private OwnAgent() {}

    /// Whether the REST API of this configuration answers, and says that it is this very member.
    static boolean isAtWork(LocalConfiguration local, TimeSource time) throws InterruptedException {
        String url = RestSettings.of(local.document().section("restapi")).apiUrl();
        try (HttpPeerClient client = NodeWiring.peers(local)) {
            Peer self = new Peer(local.name(), url);
            return client.forward(self, "GET", "/patroni", null, Deadline.after(time, PATIENCE))
                            instanceof MemberRelay.Reply.Answered answer
                    && Json.parseObject(answer.text()).get("patroni") instanceof Map<?, ?> told
                    && local.name().value().equals(told.get("name"))
                    && local.scope().equals(told.get("scope"));
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }
}
