package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.server.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Network and server failures with the v3 API.
@Tag("integration")
class Etcd3FaultsTest extends EtcdFaultsContract {

    @Override
    DistributedConfigStore open(ConfigDocument section, MemberName member, Duration ttl) {
        return Stores.version3(PATHS, section, member, ttl);
    }

    private static void configure(Etcd3Store store) throws InterruptedException {
        assertThat(
                        store.put(
                                "config",
                                "{}",
                                Precondition.whatever(),
                                null,
                                within(Duration.ofSeconds(10))))
                .isInstanceOf(WriteResult.Applied.class);
    }

    @Test
    void the_watch_reports_a_lost_connection_when_its_server_loses_quorum() throws Exception {
        List<? extends ServerProcess> servers = servers();
        Etcd3Store store =
                closing(
                        Stores.keys(
                                PATHS,
                                Stores.section(
                                        servers.stream().map(ServerProcess::port).toList())));
        Set<Hint> heard = ConcurrentHashMap.newKeySet();
        store.watch(heard::add);
        Eventually.await(
                "a change is heard",
                () -> {
                    configure(store);
                    return heard.contains(Hint.CONFIG);
                });
        heard.clear();
        // The first answers, so that it is the one that tells of changes, too.
        servers.subList(1, 3).forEach(ServerProcess::kill);
        Eventually.await("it is told that nothing is heard", () -> heard.contains(Hint.CONNECTION));
    }

    @Test
    void every_change_after_the_connection_hint_is_delivered() throws Exception {
        ServerProcess server = closing(single(folder())).start().serving();
        ConfigDocument section = Stores.section(List.of(server.port()));
        Etcd3Store writer = closing(Stores.keys(PATHS, section));
        configure(writer);
        for (int round = 0; round < 30; round++) {
            Set<Hint> heard = ConcurrentHashMap.newKeySet();
            CountDownLatch connected = new CountDownLatch(1);
            try (Etcd3Store store = Stores.keys(PATHS, section)) {
                store.watch(hint -> {
                    heard.add(hint);
                    connected.countDown();
                });
                connected.await();
                configure(writer);
                Eventually.await("the change is heard", () -> heard.contains(Hint.CONFIG));
            }
        }
    }
}
