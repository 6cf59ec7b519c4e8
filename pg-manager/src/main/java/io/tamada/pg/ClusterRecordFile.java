package io.tamada.pg;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.JsonBinding.OmitNulls;
import io.tamada.operations.protocol.RecordDocument;
import io.tamada.pg.format.BackupLabel;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.ServerRecord;
import io.tamada.pg.settings.DynamicCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the [StoredRecords] in the data directory, on a thread of its own. A [DynamicConfigCache]
/// keeps the configuration that belongs to them.
///
/// The file names its member. It is ignored under another scope or name, as after a clone or a
/// rewind, and in a backup that a user has restored.
final class ClusterRecordFile implements RecordStorage {

    private static final System.Logger LOG = System.getLogger(ClusterRecordFile.class.getName());

    /// The write interval when only WAL positions have changed, and the retry interval after a
    /// failure.
    private static final long REFRESH_SECONDS = 60;

    /// The file, with each record as a tree of [RecordDocument].
    ///
    /// @param learned see [StoredRecords#learned]. Release 0.7.0 ignores it.
    @OmitNulls
    private record Content(
            @Nullable String scope,
            @Nullable String name,
            @Nullable Object record,
            @Nullable Object learned) {}

    private final Path dataDir;
    private final Path file;
    private final String scope;
    private final MemberName name;
    private final boolean unfinishedBootstrap;
    private final DynamicConfigCache dynamic;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile StoredRecords latest = StoredRecords.NONE;
    private volatile boolean closed;
    private boolean failed;

    /// @param unfinishedBootstrap whether the data belongs to an unfinished bootstrap. That creates
    ///   a new cluster, so any records from its backup are ignored
    ClusterRecordFile(Path dataDir, String scope, MemberName name, boolean unfinishedBootstrap) {
        this.dataDir = dataDir;
        this.file = SideFile.CLUSTER_RECORD.of(dataDir);
        this.scope = scope;
        this.name = name;
        this.unfinishedBootstrap = unfinishedBootstrap;
        this.dynamic = new DynamicConfigCache(dataDir);
    }

    @Override
    public StoredRecords read() {
        try {
            Content all =
                    Objects.requireNonNull(
                            JsonBinding.readOrNull(
                                    Json.parseObject(InputReader.text(file)), Content.class));
            boolean own = scope.equals(all.scope()) && name.value().equals(all.name());
            return own
                            && !unfinishedBootstrap
                            && !BackupLabel.isRestoredByUser(new DataDirectory(dataDir))
                    ? parse(all)
                    : StoredRecords.NONE;
        } catch (NoSuchFileException _) {
            return StoredRecords.NONE;
        } catch (IOException | JsonException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Ignoring {0} because it cannot be read: {1}",
                    file,
                    Errors.text(e));
            return StoredRecords.NONE;
        }
    }

    private static StoredRecords parse(Content all) {
        ClusterRecord own = RecordDocument.parse(all.record());
        ClusterRecord learned = RecordDocument.parse(all.learned());
        return new StoredRecords(own, learned.equals(ClusterRecord.NONE) ? null : learned);
    }

    @Override
    public void save(StoredRecords records) {
        boolean urgent = records.differsBeyondPositions(latest);
        latest = records;
        if (urgent) {
            wakeUps.release();
        }
    }

    @Override
    public void start(Supplier<@Nullable SystemId> data) {
        PlatformThreads.start("cluster-record", () -> keepWriting(data));
    }

    private void keepWriting(Supplier<@Nullable SystemId> data) {
        try {
            while (!closed) {
                SystemId inPlace = data.get();
                if (inPlace != null) {
                    write(inPlace);
                }
                boolean _ = wakeUps.tryAcquire(REFRESH_SECONDS, TimeUnit.SECONDS);
                wakeUps.drainPermits();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Optional<ConfigDocument> readConfig() {
        return unfinishedBootstrap ? Optional.empty() : DynamicCopy.read(dataDir);
    }

    @Override
    public void startSavingConfig(Supplier<@Nullable ConfigDocument> config) {
        dynamic.start(config);
    }

    @Override
    public void configChanged() {
        dynamic.wakeUp();
    }

    @Override
    public void dataChanged() {
        wakeUps.release();
    }

    /// Writes the latest records, if they belong to this data.
    void write(SystemId data) {
        StoredRecords records = latest;
        if (!data.equals(records.own().systemId())
                || !Files.exists(dataDir.resolve("PG_VERSION"))
                || ServerRecord.leadsElsewhere(dataDir)) {
            return;
        }
        ClusterRecord learned = records.learned();
        Content all =
                new Content(
                        scope,
                        name.value(),
                        RecordDocument.of(records.own()),
                        learned == null ? null : RecordDocument.of(learned));
        try {
            boolean _ =
                    DurableFiles.write(
                            file,
                            Json.compact(JsonBinding.write(all)) + "\n",
                            DurableFiles.permissionsIn(dataDir));
            failed = false;
        } catch (IOException e) {
            if (!failed) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Failed to write {0}: {1}",
                        file,
                        e.toString());
            }
            failed = true;
        }
    }

    @Override
    public void close() {
        dynamic.close();
        closed = true;
        wakeUps.release();
    }
}
