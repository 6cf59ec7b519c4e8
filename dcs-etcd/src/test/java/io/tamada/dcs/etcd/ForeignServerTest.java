package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The configured servers belong to two etcd clusters.
@Tag("integration")
class ForeignServerTest {
    private static ReadResult read(DistributedConfigStore store) throws InterruptedException {
        return store.read(Deadline.after(Stores.TIME, Duration.ofSeconds(2)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void a_server_of_another_cluster_is_reported_and_not_used(
            int version, @TempDir Path one, @TempDir Path two) throws Exception {
        KeyPaths paths = KeyPaths.of("/service", "demo", null);
        Duration ttl = Duration.ofSeconds(30);
        try (EtcdServer known = EtcdServer.single(one).start().serving();
                EtcdServer other = EtcdServer.single(two).start().serving()) {
            ConfigDocument section = Stores.section(List.of(known.port()));
            try (DistributedConfigStore store =
                    version == 2
                            ? Stores.version2(paths, section, null, ttl)
                            : Stores.version3(paths, section, null, ttl)) {
                Eventually.await("a read", () -> read(store) instanceof ReadResult.Seen);
                store.reload(Stores.section(List.of(other.port(), known.port())));

                known.kill();
                Eventually.await(
                        "the alarm",
                        () ->
                                read(store) instanceof ReadResult.Seen
                                        || !store.problems().isEmpty());

                assertThat(read(store)).isInstanceOf(ReadResult.Unknown.class);
                assertThat(store.problems())
                        .asString()
                        .contains("dcs_foreign_server", ":" + other.port());
                known.start().serving();
                Eventually.await("the known cluster", () -> read(store) instanceof ReadResult.Seen);
            }
        }
    }
}
