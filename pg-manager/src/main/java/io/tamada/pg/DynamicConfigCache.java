package io.tamada.pg;

import io.tamada.dcs.Json;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.ConfigSecrets;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.ServerRecord;
import io.tamada.pg.settings.DynamicCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps a copy of the dynamic configuration in `patroni.dynamic.json` in the data directory. The
/// copy applies until the DCS responds, and a leader restores it if the DCS has lost the
/// configuration.
final class DynamicConfigCache implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(DynamicConfigCache.class.getName());

    /// The retry interval for a failed write. An HA event triggers an earlier retry.
    private static final long RETRY_SECONDS = 60;

    private final Path dataDir;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean closed;

    DynamicConfigCache(Path dataDir) {
        this.dataDir = dataDir;
    }

    /// Keeps the copy up to date until closed.
    ///
    /// @param config returns null while there is nothing to save
    void start(Supplier<@Nullable ConfigDocument> config) {
        PlatformThreads.start("dynamic-cache", () -> keepWriting(config));
    }

    private void keepWriting(Supplier<@Nullable ConfigDocument> config) {
        ConfigDocument written = DynamicCopy.read(dataDir).orElse(ConfigDocument.EMPTY);
        try {
            while (!closed) {
                ConfigDocument current = config.get();
                if (current != null && !current.equals(written) && write(current, written)) {
                    written = current;
                }
                boolean _ = wakeUps.tryAcquire(RETRY_SECONDS, TimeUnit.SECONDS);
                wakeUps.drainPermits();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    void wakeUp() {
        wakeUps.release();
    }

    private boolean write(ConfigDocument configuration, ConfigDocument before) {
        if (!Files.exists(dataDir.resolve("PG_VERSION")) || ServerRecord.leadsElsewhere(dataDir)) {
            return false;
        }
        try {
            DynamicCopy.write(dataDir, Json.compact(configuration.root()));
            maskSecretsInRestoredCopy(before, configuration);
            return true;
        } catch (IOException e) {
            Path file = SideFile.DYNAMIC_COPY.of(dataDir);
            LOG.log(System.Logger.Level.WARNING, "Failed to write {0}: {1}", file, e.toString());
            return false;
        }
    }

    /// Masks changed or removed secrets in the copy of the dynamic configuration that came with a
    /// restored backup. The rest of that file is still needed, for example by the alarm
    /// `archiving_off`.
    void maskSecretsInRestoredCopy(ConfigDocument before, ConfigDocument after) throws IOException {
        ConfigDocument restored = DynamicCopy.readRestored(dataDir).orElse(null);
        if (restored == null) {
            return;
        }
        Set<String> removed = secrets(before);
        removed.removeAll(secrets(after));
        ConfigDocument masked =
                ConfigSecrets.replaced(
                        restored,
                        (place, value) ->
                                Collections.disjoint(place.secretsIn(value), removed)
                                        ? value
                                        : place.masked());
        if (!masked.equals(restored)) {
            DynamicCopy.writeRestored(dataDir, Json.compact(masked.root()));
        }
    }

    private static Set<String> secrets(ConfigDocument config) {
        Set<String> all = new HashSet<>();
        ConfigSecrets.of(config)
                .forEach((place, values) ->
                        values.forEach(value -> all.addAll(place.secretsIn(value))));
        return all;
    }

    @Override
    public void close() {
        closed = true;
        wakeUps.release();
    }
}
