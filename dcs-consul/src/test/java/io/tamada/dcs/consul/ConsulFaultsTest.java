package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.MemberName;
import io.tamada.testkit.DcsFaultsContract;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.server.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Network and server failures with Consul. The client knows one agent, which forwards its
/// requests.
@Tag("integration")
class ConsulFaultsTest extends DcsFaultsContract {

    private static final KeyPaths PATHS = KeyPaths.of("/service", "faults", null);

    @Override
    protected ConsulServer single(Path own) throws Exception {
        return ConsulServer.single(own);
    }

    @Override
    protected List<ConsulServer> three(Path own) throws Exception {
        return ConsulServer.three(own);
    }

    @Override
    protected DistributedConfigStore open(MemberName member, Duration ttl, List<Integer> ports) {
        return new KeyValueDcs(
                Stores.open(Stores.section(ports.getFirst()), PATHS, null), member, ttl);
    }

    /// A Consul leader renews sessions without asking the other servers, which may have replaced
    /// it. It does so until it steps down: for a moment, or for as long as its disk hangs.
    @Test
    void a_leader_without_a_majority_renews_no_lease() throws Exception {
        List<? extends ServerProcess> servers = servers();
        Eventually.await("one leads", () -> servers.stream().anyMatch(ServerProcess::leads));
        ServerProcess leader =
                servers.stream().filter(ServerProcess::leads).findAny().orElseThrow();
        try (ConsulStore store = Stores.open(Stores.section(leader.port()), PATHS, null)) {
            Duration ttl = Duration.ofMinutes(5);
            Session session =
                    ((SessionResult.Granted) store.openSession(ttl, within(ttl))).session();
            assertThat(store.renewSession(session, null, within(ttl)))
                    .isInstanceOf(SessionResult.Granted.class);

            servers.stream().filter(other -> !other.equals(leader)).forEach(ServerProcess::kill);

            assertThat(store.renewSession(session, null, within(Duration.ofSeconds(2))))
                    .isInstanceOf(SessionResult.Unknown.class);
        }
    }
}
