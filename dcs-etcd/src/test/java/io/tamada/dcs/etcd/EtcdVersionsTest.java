package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Tag("full")
class EtcdVersionsTest {
    @Test
    void a_server_that_is_too_old_is_reported(@TempDir Path folder) throws Exception {
        try (EtcdServer server =
                        EtcdServer.single(folder)
                                .using(InstalledServers.etcd("etcd-3.3"))
                                .start()
                                .serving();
                var store =
                        Stores.version3(
                                KeyPaths.of("/service", "old", null),
                                Stores.section(List.of(server.port())),
                                null,
                                Duration.ofSeconds(30))) {
            Eventually.await(
                    "the alarm",
                    () -> {
                        store.read(Deadline.after(Stores.TIME, Duration.ofSeconds(10)));
                        return !store.problems().isEmpty();
                    });
            assertThat(store.problems()).asString().contains("dcs_too_old", "etcd 3.3");
        }
    }
}
