package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftMachineTest {

    @TempDir Path folder;

    /// The thread that asks for it applies the log, and must not wait for the disk.
    @Test
    void aSnapshotIsWrittenOnAThreadOfItsOwn() throws Exception {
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
}
