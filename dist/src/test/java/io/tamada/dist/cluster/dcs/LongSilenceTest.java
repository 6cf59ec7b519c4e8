package io.tamada.dist.cluster.dcs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.ConsulServer;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.ZooKeeperServer;
import io.tamada.testkit.server.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The servers of all DCS backends are suspended together with SIGSTOP for one minute, which is
/// three times the `ttl`.
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class LongSilenceTest {

    private static final TimeSource TIME = new SystemTime();
    private static final MemberName A = MemberName.of("a");
    private static final MemberName B = MemberName.of("b");
    private static final Duration SILENCE = Duration.ofMinutes(1);
    private static final HaTimings TIMINGS = HaTimings.DEFAULT;

    @TempDir private Path folder;
    private final List<AutoCloseable> opened = new ArrayList<>();

    /// A store, of which one member holds the lease and another one watches.
    private record Place(
            String section,
            DistributedConfigStore leader,
            DistributedConfigStore other,
            LeaseGrant held) {

        LeaseResult renew(Duration patience) throws InterruptedException {
            return leader.renewLeader(
                    new LeaseRenewal(held, held.ttl()), Deadline.after(TIME, patience));
        }

        LeaseResult othersTry(Duration patience) throws InterruptedException {
            return other.acquireLeader(request(B), Deadline.after(TIME, patience));
        }

        WriteResult write(String value, Precondition when, Duration patience)
                throws InterruptedException {
            return other.write(
                    new DcsEntry.Config(ConfigDocument.of(Map.of("value", value))),
                    when,
                    Deadline.after(TIME, patience));
        }

        ClusterView view() throws InterruptedException {
            return other.read(Deadline.after(TIME, Duration.ofSeconds(10)))
                            instanceof ReadResult.Seen(ClusterView view)
                    ? view
                    : ClusterView.builder().build();
        }
    }

    private static LeaseRequest request(MemberName self) {
        return new LeaseRequest(self, Duration.ofSeconds(20), LeaseRequest.Mode.IF_FREE);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : opened.reversed()) {
            one.close();
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.add(resource);
        return resource;
    }

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void a_dcs_outage_of_one_minute_loses_only_the_lease() throws Exception {
        ServerProcess etcd = closing(EtcdServer.single(folder));
        ServerProcess consul = closing(ConsulServer.single(folder.resolve("consul")));
        ServerProcess zooKeeper = closing(ZooKeeperServer.single(folder.resolve("zookeeper")));
        List<ServerProcess> servers = List.of(etcd, consul, zooKeeper);
        servers.forEach(ServerProcess::start);
        servers.forEach(ServerProcess::serving);
        List<Place> places =
                List.of(
                        place("etcd", "host", etcd),
                        place("etcd3", "host", etcd),
                        place("consul", "host", consul),
                        place("zookeeper", "hosts", zooKeeper));
        for (ServerProcess server : servers) {
            server.freeze(true);
        }
        Deadline silence = Deadline.after(TIME, SILENCE);
        while (!silence.hasPassed()) {
            for (Place place : places) {
                assertThat(place.renew(Duration.ofSeconds(1)))
                        .as(place.section())
                        .isNotInstanceOf(LeaseResult.Granted.class);
                assertThat(place.othersTry(Duration.ofSeconds(1)))
                        .as(place.section())
                        .isInstanceOf(LeaseResult.Unknown.class);
                assertThat(place.write("late", Precondition.absent(), Duration.ofSeconds(1)))
                        .as(place.section())
                        .isInstanceOf(WriteResult.Unknown.class);
            }
        }
        for (ServerProcess server : servers) {
            server.freeze(false);
        }
        for (Place place : places) {
            recovers(place);
        }
    }

    private Place place(String section, String key, ServerProcess server) throws Exception {
        DistributedConfigStore leader = open(section, key, server, A);
        LeaseResult result =
                leader.acquireLeader(request(A), Deadline.after(TIME, Duration.ofSeconds(20)));
        assertThat(result).as(section).isInstanceOf(LeaseResult.Granted.class);
        return new Place(
                section,
                leader,
                open(section, key, server, B),
                ((LeaseResult.Granted) result).grant());
    }

    private DistributedConfigStore open(
            String section, String key, ServerProcess server, MemberName self) {
        DcsProvider provider =
                DcsProviders.visibleTo(getClass().getClassLoader()).forSection(section);
        ConfigDocument settings = ConfigDocument.of(Map.of(key, "127.0.0.1:" + server.port()));
        return closing(
                provider.open(
                        new DcsProvider.Context(
                                settings, "/service", "silence", self, null, TIMINGS, TIME)));
    }

    /// What arrived during the silence may be done now, each under its guard; the old lease has
    /// ended all the same, and whoever wins the next one is not disturbed.
    private static void recovers(Place place) throws InterruptedException {
        Eventually.await(
                "the other leads by " + place.section(),
                Duration.ofSeconds(40),
                () -> place.othersTry(Duration.ofSeconds(5)) instanceof LeaseResult.Granted);
        assertThat(place.renew(Duration.ofSeconds(10)))
                .as(place.section())
                .isInstanceOf(LeaseResult.Refused.class);
        assertThat(place.write("new", Precondition.whatever(), Duration.ofSeconds(10)))
                .as(place.section())
                .isInstanceOf(WriteResult.Applied.class);
        for (int look = 0; look < 10; look++) {
            ClusterView view = place.view();
            assertThat(view.leader().isHeldBy(B)).as(place.section()).isTrue();
            assertThat(Objects.requireNonNull(view.config()).value().at("value"))
                    .as(place.section())
                    .isEqualTo("new");
        }
    }
}
