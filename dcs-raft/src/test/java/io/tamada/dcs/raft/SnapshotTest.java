package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroupTest.keys;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// After thousands of writes the log stays small, and a node that was down for long gets a
/// snapshot.
@Tag("integration")
class SnapshotTest {

    private static final int WRITES = 15_000;

    @TempDir @Nullable Path folder;

    @Test
    void the_log_is_truncated_and_a_returning_node_catches_up() throws Exception {
        Path base = Objects.requireNonNull(folder);
        try (RaftGroup group = RaftGroup.started(3, base)) {
            RaftGroupTest.write(group.store(0), "first");
            int away = (group.leader() + 1) % 3;
            group.stop(away);
            writeMany(group.store(group.leader()));
            Path first = group.firstSegment(group.leader());
            Eventually.await("the log is cut", () -> Files.notExists(first));
            Eventually.await("little is left", () -> bytes(base) < 12L << 20);
            group.start(away);
            long index = group.node(group.leader()).appliedIndex();
            RaftGroup.await("it has caught up", () -> group.node(away).appliedIndex() >= index);
            assertThat(keys(group.store(away))).hasSize(51);
            for (int i = 0; i < 3; i++) {
                group.stop(i);
            }
            for (int i = 0; i < 3; i++) {
                group.start(i);
            }
            assertThat(keys(group.store(away))).hasSize(51);
            group.stop((away + 1) % 3);
            assertThat(keys(group.store(away))).hasSize(51);
        }
    }

    @Test
    void a_few_large_writes_do_not_let_the_log_grow() throws Exception {
        try (RaftGroup group = RaftGroup.started(1, Objects.requireNonNull(folder))) {
            for (int i = 0; i < 60; i++) {
                RaftGroupTest.write(group.store(0), "config", LargeLogs.VALUE);
            }

            LargeLogs.awaitSmall(group.directory(0), group.store(0));
        }
    }

    private static void writeMany(RaftStore store) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Object>> all = new ArrayList<>();
            for (int thread = 0; thread < 50; thread++) {
                String key = "k" + thread;
                all.add(
                        threads.submit(() -> {
                            for (int i = 0; i < WRITES / 50; i++) {
                                RaftGroupTest.write(store, key, "x".repeat(200) + i);
                            }
                            return null;
                        }));
            }
            for (Future<Object> each : all) {
                each.get();
            }
        }
    }

    private static long bytes(Path base) throws IOException {
        try (Stream<Path> files = Files.walk(base)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
