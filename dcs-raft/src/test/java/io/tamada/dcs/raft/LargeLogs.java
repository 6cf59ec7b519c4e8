package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import io.tamada.dcs.raft.log.SegmentLog;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Makes and measures logs of large entries.
final class LargeLogs {

    /// As large as a dynamic configuration may be.
    static final String VALUE = "x".repeat(500_000);

    /// Too few for a snapshot by the number of entries.
    private static final int CHANGES_MAX = 3_000;

    private LargeLogs() {}

    /// Replaces the end of a stopped voter's log with copies of its last large entry. The result is
    /// what a release that took snapshots only by the number of entries has left.
    static void repeatLastLargeEntry(Path directory, int times) {
        SegmentLog log = new SegmentLog(directory.resolve("log"), 1 << 20, (_, _) -> {}, _ -> {});
        LogStorageOptions options = new LogStorageOptions();
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        log.init(options);
        long index = log.getLastLogIndex();
        while (Objects.requireNonNull(log.getEntry(index)).getData().remaining() < VALUE.length()) {
            index--;
        }
        LogEntry entry = Objects.requireNonNull(log.getEntry(index));
        log.truncateSuffix(index);
        for (int i = 0; i < times; i++) {
            entry.setId(new LogId(entry.getId().getIndex() + 1, entry.getId().getTerm()));
            log.appendEntry(entry);
        }
        log.shutdown();
    }

    /// Makes small changes, as lease renewals do, until a voter's log is small.
    static void awaitSmall(Path directory, RaftStore store) {
        AtomicInteger changes = new AtomicInteger();
        Eventually.await(
                "the log is small",
                () -> {
                    assertThat(changes.incrementAndGet()).isLessThan(CHANGES_MAX);
                    RaftGroupTest.write(store, "small");
                    try (Stream<Path> files = Files.list(directory.resolve("log"))) {
                        return files.mapToLong(file -> file.toFile().length()).sum() <= 4 << 20;
                    }
                });
    }
}
