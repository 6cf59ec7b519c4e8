package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.EtcdServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Another client keeps data below the cluster's prefix.
@Tag("integration")
class ForeignKeysTest {

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Duration.ofSeconds(60));
    }

    private static void put(Etcd3Store store, String key, String value)
            throws InterruptedException {
        assertThat(store.put(key, value, Precondition.absent(), null, soon()).isApplied()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "35, 1000000", "5001, 1"})
    void the_cluster_is_read_without_the_keys_of_other_clients(
            int count, int bytes, @TempDir Path folder) throws Exception {
        List<String> own = List.of("config", "leader", "members/a", "optime/leader", "upgrade");
        KeyPaths paths = KeyPaths.of("/service", "demo", null);
        try (EtcdServer etcd = EtcdServer.single(folder, "--unsafe-no-fsync").start().serving();
                Etcd3Store store = Stores.keys(paths, Stores.section(List.of(etcd.port())))) {
            for (int i = 0; i < count; i++) {
                put(store, "backups/" + i, "x".repeat(bytes));
            }
            for (int i = 0; i < own.size(); i++) {
                put(store, own.get(i), "a");

                List<String> written = own.subList(0, i + 1);
                assertThat(store.range(soon()))
                        .isInstanceOfSatisfying(
                                Range.Seen.class,
                                seen ->
                                        assertThat(seen.entries())
                                                .extracting(Entry::key)
                                                .containsExactlyInAnyOrderElementsOf(written));
            }
        }
    }

    @Test
    void the_v2_api_reads_the_cluster_without_the_keys_of_other_clients(@TempDir Path folder)
            throws Exception {
        KeyPaths paths = KeyPaths.of("/service", "demo", null);
        try (EtcdServer etcd = EtcdServer.single(folder, "--unsafe-no-fsync").start().serving();
                Etcd2Http http =
                        new Etcd2Http(
                                EtcdSettings.of("etcd", Stores.section(List.of(etcd.port()))),
                                Stores.TIME)) {
            Map<String, String> values = new HashMap<>(Map.of("leader", "a", "members/a", "{}"));
            for (int i = 0; i < 20; i++) {
                values.put((i % 2 == 0 ? "backups/" : "dump") + i, "x".repeat(900_000));
            }
            for (var each : values.entrySet()) {
                String path = Etcd2Http.keyUrlPath(paths.absolute(each.getKey()));
                assertThat(http.write("PUT", path, Map.of(), each.getValue(), soon()))
                        .isInstanceOfSatisfying(
                                Etcd2Reply.Answered.class, put -> assertThat(put.isOk()).isTrue());
            }

            try (Etcd2Store store = new Etcd2Store(http, paths, null, Duration.ofSeconds(30))) {
                assertThat(store.read(soon()))
                        .isInstanceOfSatisfying(
                                ReadResult.Seen.class,
                                seen -> assertThat(seen.view().leaderMember()).isNotNull());
            }
        }
    }
}
