package io.tamada.pg.health;

import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.os.Background;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.timeline.HistoryFiles;
import io.tamada.pg.timeline.LocalLineage;
import io.tamada.pg.timeline.OriginFile;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps the facts about the data directory current.
public final class DataProbe implements AutoCloseable {

    private final PgInstance instance;
    private final DataStore store;
    private final OriginFile origin;
    private final LocalLineage lineage;
    private final StorageProbe storage;

    private volatile DataFacts facts = DataFacts.NONE;
    private volatile @Nullable Long detachedSinceNanos;

    public DataProbe(
            Background background,
            PgInstance instance,
            DataStore store,
            DataCreation creation,
            OriginFile origin,
            LocalLineage lineage,
            ChangeNotifier changes) {
        this.instance = instance;
        this.store = store;
        this.origin = origin;
        this.lineage = lineage;
        storage =
                new StorageProbe(
                        background,
                        creation,
                        instance.data(),
                        instance.postmaster()::checkedFault,
                        changes::notifyListeners);
    }

    /// Updates the facts after a probe.
    ///
    /// @param history the history of the running server's timeline
    public void update(LocalPostgres seen, @Nullable TimelineHistory history)
            throws InterruptedException {
        origin.refresh();
        store.observe();
        Lineage promotions = lineage.of(seen);
        facts =
                new DataFacts(
                        store.location(),
                        history,
                        instance.postmaster().fault().isEmpty()
                                ? store.interrupted()
                                : DataFacts.Interrupted.NOTHING,
                        RecoverySettings.readsArchive(
                                instance.settings(), instance.clusterSettings()),
                        promotions,
                        promotions.isKnown()
                                ? new HistoryFiles(store.directory()).newest(promotions.timeline())
                                : 0);
    }

    /// Starts the probe of the disks unless it is running.
    public void maintain() {
        storage.start();
    }

    /// Whether the data directory is no longer the server's. This reads the disk, so the HA loop
    /// must not call it.
    public boolean isDetached() {
        return !store.isFilling() && instance.postmaster().checkedFault().isPresent();
    }

    public DataFacts facts() {
        return facts;
    }

    public PostgresFacts.Builder addTo(PostgresFacts.Builder others) {
        return others.storageFault(storageFault())
                .data(facts)
                .origin(origin.current())
                .copied(store.isCopy())
                .restores(instance.settings().bootstrap.custom() != null);
    }

    private @Nullable StorageFault storageFault() {
        StorageFault disk = storage.fault();
        Optional<Finding> detached = instance.postmaster().fault();
        if (detached.isEmpty()) {
            detachedSinceNanos = null;
            return disk;
        }
        long now = instance.time().nanos();
        long since = Objects.requireNonNullElse(detachedSinceNanos, now);
        detachedSinceNanos = since;
        return new StorageFault(detached.get().text(), true, Duration.ofNanos(now - since), true);
    }

    @Override
    public void close() {
        storage.close();
    }
}
