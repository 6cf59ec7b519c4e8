package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Consul ends a session at once when the node whose agent has created it leaves.
@Tag("integration")
class ConsulReloadTest {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "reload", null);
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final MemberName A = MemberName.of("a");
    private static final MemberName B = MemberName.of("b");

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Duration.ofSeconds(30));
    }

    private static LeaseGrant granted(LeaseResult result) {
        assertThat(result).isInstanceOf(LeaseResult.Granted.class);
        return ((LeaseResult.Granted) result).grant();
    }

    private static String kept(KeyValueDcs store) throws InterruptedException {
        return ((WriteResult.Applied) store.keepSession(TTL, soon())).revision().value();
    }

    private static void leave(ConsulServer server) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.port() + "/v1/agent/leave");
        try (HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
            HttpRequest request = HttpRequest.newBuilder(uri).PUT(BodyPublishers.noBody()).build();
            assertThat(http.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void the_lease_outlasts_the_agent_that_a_reload_has_replaced(@TempDir Path folder)
            throws Exception {
        List<ConsulServer> servers = ConsulServer.three(folder);
        try {
            servers.forEach(ConsulServer::start);
            servers.forEach(ConsulServer::serving);
            List<ConsulServer> followers = servers.stream().filter(s -> !s.leads()).toList();
            moveAndLeave(followers.get(0), followers.get(1));
        } finally {
            servers.forEach(ConsulServer::close);
        }
    }

    private static void moveAndLeave(ConsulServer old, ConsulServer next) throws Exception {
        try (ConsulStore unmoved = Stores.open(Stores.section(old.port()), PATHS, null);
                KeyValueDcs leader = open(A, old);
                KeyValueDcs replica = open(B, old)) {
            LeaseGrant first = granted(leader.acquireLeader(request(A), soon()));
            leader.reload(Stores.section(old.port()));
            LeaseGrant same = granted(leader.renewLeader(new LeaseRenewal(first, TTL), soon()));
            assertThat(same.session()).isEqualTo(first.session());
            kept(replica);
            String left =
                    ((KeyValueStore.SessionResult.Granted) unmoved.openSession(TTL, soon()))
                            .session()
                            .id();

            leader.reload(Stores.section(next.port()));
            replica.reload(Stores.section(next.port()));
            LeaseGrant moved = granted(leader.renewLeader(new LeaseRenewal(same, TTL), soon()));
            String ofReplica = kept(replica);
            leave(old);
            Eventually.await(
                    "the sessions of the old node end",
                    () -> {
                        String list = next.get("/v1/session/list?consistent");
                        return list.startsWith("[") && !list.contains(left);
                    });

            assertThat(replica.acquireLeader(request(B), soon()))
                    .isInstanceOf(LeaseResult.Refused.class);
            assertThat(kept(replica)).isEqualTo(ofReplica);
            LeaseGrant last = granted(leader.renewLeader(new LeaseRenewal(moved, TTL), soon()));
            assertThat(last.session()).isEqualTo(moved.session());
        }
    }

    private static KeyValueDcs open(MemberName member, ConsulServer agent) {
        return new KeyValueDcs(Stores.open(Stores.section(agent.port()), PATHS, null), member, TTL);
    }

    private static LeaseRequest request(MemberName member) {
        return new LeaseRequest(member, TTL, LeaseRequest.Mode.IF_FREE);
    }
}
