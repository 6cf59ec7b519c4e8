package io.tamada.dcs.etcd;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.testkit.DcsFaultsContract;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.server.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Network and server failures with either version of the etcd API.
abstract class EtcdFaultsContract extends DcsFaultsContract {

    static final KeyPaths PATHS = KeyPaths.of("/service", "faults", null);

    private static final MemberName SELF = MemberName.of("a");
    private static final Duration TTL = Duration.ofSeconds(20);
    private static final Duration ONE_CALL = Duration.ofSeconds(3);

    abstract DistributedConfigStore open(ConfigDocument section, MemberName member, Duration ttl);

    @Override
    protected EtcdServer single(Path own) throws Exception {
        return EtcdServer.single(own);
    }

    @Override
    protected List<EtcdServer> three(Path own) throws Exception {
        return EtcdServer.three(own);
    }

    @Override
    protected DistributedConfigStore open(MemberName member, Duration ttl, List<Integer> ports) {
        return open(Stores.section(ports), member, ttl);
    }

    @Test
    void another_server_takes_over_within_the_time_of_one_call() throws Exception {
        List<? extends ServerProcess> servers = servers();
        List<Integer> ports = servers.stream().map(ServerProcess::port).toList();
        Leader leader = new Leader(closing(open(SELF, TTL, ports)), SELF, TTL);
        servers.getFirst().freeze(true);
        Eventually.await("two of three go on", () -> leader.renews(within(ONE_CALL)));
        Eventually.await("the others are read from", () -> leader.reads(within(ONE_CALL)));
        servers.getFirst().freeze(false);
        servers.get(1).kill();
        Eventually.await(
                "two of three go on",
                () -> leader.renews(within(ONE_CALL)) && leader.writes(within(ONE_CALL)));
    }

    @Test
    void the_other_servers_are_discovered_from_one() throws Exception {
        List<? extends ServerProcess> servers = servers();
        ConfigDocument one =
                ConfigDocument.of(Map.of("host", "127.0.0.1:" + servers.getFirst().port()));
        Leader leader = new Leader(closing(open(one, SELF, TTL)), SELF, TTL);
        servers.getFirst().kill();
        Eventually.await("the lease is renewed", () -> leader.renews(within(ONE_CALL)));
    }
}
