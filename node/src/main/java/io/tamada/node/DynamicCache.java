package io.tamada.node;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.internal.ConfigSecrets;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.ServerRecord;
import io.tamada.pg.settings.DynamicCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps a copy of the dynamic configuration in `patroni.dynamic.json` in the data directory. The
/// copy applies until the DCS responds, and a leader restores it if the DCS has lost the
/// configuration. It also keeps the [ConfigHistory] there.
final class DynamicCache implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(DynamicCache.class.getName());

    /// The retry interval for a failed write. An HA event triggers an earlier retry.
    private static final long RETRY_SECONDS = 60;

    private final Path dataDir;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean closed;
    private ConfigHistory history;
    private @Nullable ConfigDocument newest;

    DynamicCache(Path dataDir) {
        this.dataDir = dataDir;
        history = readHistory(read().orElse(ConfigDocument.EMPTY));
    }

    private ConfigHistory readHistory(ConfigDocument last) {
        try {
            return ConfigHistory.parse(
                    Input.text(SideFile.CONFIGURATION_HISTORY.of(dataDir)), last);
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

    /// Returns the saved configuration; empty if it is missing or invalid.
    Optional<ConfigDocument> read() {
        return read(SideFile.DYNAMIC_COPY.of(dataDir));
    }

    private static Optional<ConfigDocument> read(Path file) {
        try {
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            ConfigDocument kept = ConfigDocument.of(Json.parseObject(Input.text(file)));
            return kept.root().isEmpty() ? Optional.empty() : Optional.of(kept);
        } catch (IOException | JsonException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Ignoring {0} because it cannot be read: {1}",
                    file,
                    Errors.text(e));
            return Optional.empty();
        }
    }

    /// Keeps the copy in sync with the effective configuration until closed.
    void follow(HaNode node) {
        Subscription events = node.listen(_ -> wakeUps.release());
        PlatformThreads.start(
                "dynamic-cache",
                () -> {
                    ConfigDocument written = read().orElse(ConfigDocument.EMPTY);
                    ConfigHistory saved = ConfigHistory.EMPTY;
                    boolean wasUp = false;
                    try (events) {
                        while (!closed) {
                            HaStatus status = node.status();
                            boolean ours =
                                    status.view() != null
                                            && status.role() != MemberRole.UNINITIALIZED;
                            ConfigDocument current = adjusted(status);
                            if (ours
                                    && !current.root().isEmpty()
                                    && !current.equals(written)
                                    && writeCopy(current, written)) {
                                written = current;
                            }
                            boolean up = status.postgres().isUp();
                            if (up && !wasUp) {
                                // A clone or a rewind may have brought the file of its source.
                                saved = ConfigHistory.EMPTY;
                            }
                            wasUp = up;
                            ConfigHistory seen = history(node);
                            if (ours && !seen.equals(saved) && writeHistory(seen)) {
                                saved = seen;
                            }
                            boolean _ = wakeUps.tryAcquire(RETRY_SECONDS, TimeUnit.SECONDS);
                            wakeUps.drainPermits();
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    /// Returns the dynamic configuration with the effective timings.
    private static ConfigDocument adjusted(HaStatus status) {
        HaTimings timings = status.settings().timings();
        Map<String, @Nullable Object> root =
                new LinkedHashMap<>(status.settings().document().root());
        root.replace("ttl", timings.ttl().toSeconds());
        root.replace("loop_wait", timings.loopWait().toSeconds());
        root.replace("retry_timeout", timings.retryTimeout().toSeconds());
        return ConfigDocument.of(root);
    }

    private boolean writeCopy(ConfigDocument configuration, ConfigDocument before) {
        return write(
                SideFile.DYNAMIC_COPY,
                _ -> {
                    DynamicCopy.write(dataDir, Json.compact(configuration.root()));
                    maskInRestored(before, configuration);
                });
    }

    /// A secret that is changed or removed must not stay in the copy from a restored backup. The
    /// rest of that file is needed, for example by the alarm `archiving_off`.
    void maskInRestored(ConfigDocument before, ConfigDocument after) throws IOException {
        ConfigDocument restored = read(SideFile.RESTORED_DYNAMIC_COPY.of(dataDir)).orElse(null);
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

    private boolean writeHistory(ConfigHistory seen) {
        return write(
                SideFile.CONFIGURATION_HISTORY,
                path -> DurableFiles.write(path, seen.text(), DurableFiles.permissionsIn(dataDir)));
    }

    private interface Writer {
        void write(Path path) throws IOException;
    }

    private boolean write(SideFile file, Writer writer) {
        if (!Files.exists(dataDir.resolve("PG_VERSION")) || ServerRecord.leadsElsewhere(dataDir)) {
            return false;
        }
        try {
            writer.write(file.of(dataDir));
            return true;
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Failed to write {0}: {1}",
                    file.of(dataDir),
                    e.toString());

            return false;
        }
    }

    @Override
    public void close() {
        closed = true;
        wakeUps.release();
    }
}
