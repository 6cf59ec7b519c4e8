package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.KvMachine;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftMachineTest {

    @TempDir Path folder;

    /// The thread that asks for it applies the log, and must not wait for the disk.
    @Test
    void a_snapshot_is_written_on_a_thread_of_its_own() throws Exception {
        RaftMachine machine =
                new RaftMachine(
                        RaftRequestHandlerTest.SELF,
                        RaftGroup.TIME,
                        new RaftRequestHandlerTest.Deaf());
        RaftOptions options = new RaftOptions();
        String path = folder.toString();
        LocalSnapshotStorage storage = new LocalSnapshotStorage(path, path, options);
        CompletableFuture<Thread> writing = new CompletableFuture<>();
        machine.onSnapshotSave(
                new LocalSnapshotWriter(path, storage, options),
                status -> {
                    assertThat(status.isOk()).isTrue();
                    writing.complete(Thread.currentThread());
                });
        assertThat(writing.get()).isNotEqualTo(Thread.currentThread());
        assertThat(SnapshotFile.read(folder).range("")).isEmpty();
    }

    /// A former leader has entries that were never committed. The snapshot ends at such an index.
    @Test
    void the_clock_does_not_count_from_an_entry_that_a_snapshot_has_replaced() throws Exception {
        ManualTime time = new ManualTime();
        RaftMachine machine =
                new RaftMachine(
                        RaftRequestHandlerTest.SELF, time, new RaftRequestHandlerTest.Deaf());
        machine.clock().received(1, 1);
        time.advance(Duration.ofMinutes(1));

        assertThat(machine.onSnapshotLoad(snapshot(1, 2))).isTrue();

        assertThat(machine.clock().lead(3).stamp()).isZero();
    }

    private SnapshotReader snapshot(long index, long term) throws IOException {
        String path = folder.toString();
        LocalSnapshotStorage storage = new LocalSnapshotStorage(path, path, new RaftOptions());
        assertThat(storage.init(null)).isTrue();
        try (SnapshotWriter writer = storage.create()) {
            SnapshotFile.write(
                    Path.of(writer.getPath()), CommandCodec.toBytes(new KvMachine()::save));
            writer.addFile(SnapshotFile.NAME);
            writer.saveMeta(
                    SnapshotMeta.newBuilder()
                            .setLastIncludedIndex(index)
                            .setLastIncludedTerm(term)
                            .build());
        }
        return storage.open();
    }
}
