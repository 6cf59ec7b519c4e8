package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.ConsulServer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Another client keeps data below the cluster's prefix.
@Tag("integration")
class ConsulForeignKeysTest {

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Duration.ofSeconds(60));
    }

    private static void put(ConsulStore store, String key, String value)
            throws InterruptedException {
        assertThat(store.put(key, value, Precondition.absent(), null, soon()).isApplied()).isTrue();
    }

    @Test
    void the_cluster_is_read_without_the_keys_of_other_clients(@TempDir Path folder)
            throws Exception {
        KeyPaths paths = KeyPaths.of("/service", "demo", null);
        try (ConsulServer consul = ConsulServer.single(folder).start().serving();
                ConsulStore store = Stores.open(Stores.section(consul.port()), paths, null)) {
            for (int i = 0; i < 50; i++) {
                put(store, "dumps/" + i, "x".repeat(300_000));
            }
            put(store, "config", "{}");
            put(store, "members/a", "{}");

            assertThat(store.range(soon()))
                    .isInstanceOfSatisfying(
                            Range.Seen.class,
                            seen ->
                                    assertThat(seen.entries())
                                            .extracting(Entry::key)
                                            .containsExactlyInAnyOrder("config", "members/a"));
        }
    }
}
