package io.tamada.dcs.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.FSMCallerImpl;
import com.alipay.sofa.jraft.core.NodeMetrics;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.LogManagerOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The log below the consensus library's own log manager, which stops the node if an entry that it
/// expects is missing.
class SegmentLogTest {

    private static final int ENTRIES = 60;

    @TempDir Path folder;

    private final LogManager manager = new LogManagerImpl();
    private final List<RaftException> failures = new CopyOnWriteArrayList<>();
    private final AtomicReference<Runnable> beforeNextRead = new AtomicReference<>(() -> {});
    private SegmentLog log;

    @BeforeEach
    void writeSeveralSegments() throws Exception {
        log = new SegmentLog(folder, 300, (_, _) -> {}, _ -> {});
        LogManagerOptions options = new LogManagerOptions();
        options.setGroupId("test");
        options.setLogStorage(withDelayedReads(log));
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        options.setRaftOptions(new RaftOptions());
        options.setNodeMetrics(new NodeMetrics(false));
        options.setFsmCaller(
                new FSMCallerImpl() {
                    @Override
                    public boolean onError(RaftException error) {
                        return failures.add(error);
                    }
                });
        assertThat(manager.init(options)).isTrue();

        for (int index = 1; index <= ENTRIES; index++) {
            append(index);
        }
        // The library reads applied entries from the disk.
        manager.setAppliedId(new LogId(ENTRIES, 1));
    }

    @AfterEach
    void close() throws InterruptedException {
        manager.shutdown();
        manager.join();
        log.shutdown();
    }

    /// The leader reads its oldest entries again and again while a voter is down. The cases are:
    /// within a segment, whole segments, and the whole log.
    @ParameterizedTest
    @ValueSource(ints = {3, 40, ENTRIES})
    void a_read_that_a_snapshot_overtakes_is_not_taken_for_corruption(int snapshot) {
        beforeNextRead.set(() -> discardUpTo(snapshot));

        LogEntry overtaken = manager.getEntry(2);

        assertThat(failures).isEmpty();
        assertThat(manager.getFirstLogIndex()).isEqualTo(snapshot + 1);
        assertThat(overtaken.getData()).isEqualTo(data(2));
    }

    @Test
    void discarded_segments_are_deleted_at_once_and_closed_by_the_next_snapshot()
            throws IOException {
        discardUpTo(20);
        assertThat(Files.exists(firstSegment())).isFalse();
        assertThat(deletedButOpen()).contains(firstSegment() + " (deleted)");

        discardUpTo(40);
        assertThat(deletedButOpen()).isNotEmpty().doesNotContain(firstSegment() + " (deleted)");

        log.shutdown();
        assertThat(deletedButOpen()).isEmpty();
    }

    @Test
    void a_damaged_entry_stops_the_node() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(firstSegment().toFile(), "rw")) {
            file.setLength(Segment.HEADER);
        }

        assertThat(manager.getEntry(2)).isNull();
        assertThat(failures).hasSize(1);
    }

    /// Lets a test act at the point where the library has released its lock.
    private LogStorage withDelayedReads(LogStorage storage) {
        return (LogStorage)
                Proxy.newProxyInstance(
                        LogStorage.class.getClassLoader(),
                        new Class<?>[] {LogStorage.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("getEntry")) {
                                beforeNextRead.getAndSet(() -> {}).run();
                            }
                            return method.invoke(storage, arguments);
                        });
    }

    private void append(int index) throws Exception {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, 1));
        entry.setData(data(index));
        CompletableFuture<Status> stored = new CompletableFuture<>();
        manager.appendEntries(
                new ArrayList<>(List.of(entry)),
                new LogManager.StableClosure() {
                    @Override
                    public void run(Status status) {
                        stored.complete(status);
                    }
                });
        assertThat(stored.get(60, TimeUnit.SECONDS).isOk()).isTrue();
    }

    private void discardUpTo(int index) {
        manager.setSnapshot(
                SnapshotMeta.newBuilder()
                        .setLastIncludedIndex(index)
                        .setLastIncludedTerm(1)
                        .build());
        manager.clearBufferedLogs();
        Eventually.await("the log is truncated", () -> log.getFirstLogIndex() == index + 1);
    }

    private static ByteBuffer data(int index) {
        return ByteBuffer.wrap(("entry " + index).getBytes(UTF_8));
    }

    private Path firstSegment() throws IOException {
        return folder.toRealPath().resolve("00000000000000000001.log");
    }

    private List<String> deletedButOpen() throws IOException {
        String directory = folder.toRealPath() + "/";
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors
                    .map(SegmentLogTest::target)
                    .filter(file -> file.startsWith(directory) && file.endsWith(" (deleted)"))
                    .toList();
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException _) {
            return "closed since it was listed";
        }
    }
}
