package io.tamada.node;

import io.tamada.dcs.JsonException;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.ServerRecord;
import io.tamada.pg.settings.DynamicCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the [ConfigHistory] in the data directory.
final class ConfigHistoryFile implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(ConfigHistoryFile.class.getName());

    /// The retry interval for a failed write. An HA event triggers an earlier retry.
    private static final long RETRY_SECONDS = 60;

    private final Path dataDir;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean closed;
    private ConfigHistory history;
    private @Nullable ConfigDocument newest;

    ConfigHistoryFile(Path dataDir) {
        this.dataDir = dataDir;
        history = readHistory(DynamicCopy.read(dataDir).orElse(ConfigDocument.EMPTY));
    }

    private ConfigHistory readHistory(ConfigDocument last) {
        try {
            return ConfigHistory.parse(
                    InputReader.text(SideFile.CONFIGURATION_HISTORY.of(dataDir)), last);
        } catch (IOException | JsonException e) {
            return ConfigHistory.EMPTY;
        }
    }

    /// Returns the history, up to the configuration that the member has now.
    synchronized ConfigHistory history(HaNode node) {
        ClusterView view = node.status().view();
        if (view != null && view.config() != null && !view.config().value().equals(newest)) {
            newest = view.config().value();
            history = history.with(newest, node.time().wall());
        }
        return history;
    }

    /// Starts a thread that keeps the file up to date until this object is closed.
    void startWriting(HaNode node) {
        Subscription events = node.listen(_ -> wakeUps.release());
        PlatformThreads.start("config-history", () -> keepWriting(node, events));
    }

    private void keepWriting(HaNode node, Subscription events) {
        ConfigHistory saved = ConfigHistory.EMPTY;
        boolean wasUp = false;
        try (events) {
            while (!closed) {
                HaStatus status = node.status();
                boolean initialized =
                        status.view() != null && status.role() != MemberRole.UNINITIALIZED;
                boolean up = status.postgres().isUp();
                if (up && !wasUp) {
                    // A clone or a rewind may have replaced the file with that of the source
                    // member.
                    saved = ConfigHistory.EMPTY;
                }
                wasUp = up;
                ConfigHistory seen = history(node);
                if (initialized && !seen.equals(saved) && write(seen)) {
                    saved = seen;
                }
                boolean _ = wakeUps.tryAcquire(RETRY_SECONDS, TimeUnit.SECONDS);
                wakeUps.drainPermits();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean write(ConfigHistory seen) {
        if (!Files.exists(dataDir.resolve("PG_VERSION")) || ServerRecord.leadsElsewhere(dataDir)) {
            return false;
        }
        Path file = SideFile.CONFIGURATION_HISTORY.of(dataDir);
        try {
            boolean _ =
                    DurableFiles.write(file, seen.toJson(), DurableFiles.permissionsIn(dataDir));
            return true;
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "Failed to write {0}: {1}", file, e.toString());
            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
        wakeUps.release();
    }
}
