package io.tamada.pg.upgrade;

import io.tamada.ha.model.SystemId;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.pg.action.Action;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.ServerRecord;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Swaps the old and the new data, and swaps them back for a rollback. Every method completes what
/// an interrupted call has begun.
final class Swap {

    private static final System.Logger LOG = System.getLogger(Swap.class.getName());
    private static final String FORWARD = "the new version takes the place of the old";
    static final String BACK = "the upgrade is rolled back";

    private final WorkFile work;
    private final DataStore store;
    private final Volume data;

    Swap(WorkFile work, DataStore store) {
        this.work = work;
        this.store = store;
        data = work.data();
    }

    /// Deletes an incomplete new version. Its tablespace directories exist only from
    /// [Stage#BUILDING] on.
    void discardNew() throws IOException {
        List<Path> paths = new ArrayList<>();
        work.volumes().forEach(volume -> paths.add(volume.newData()));
        if (!work.stage().isUnchanged()) {
            for (Volume tablespace : work.tablespaces()) {
                paths.addAll(
                        UpgradeFileOperations.ofVersion(tablespace.path(), work.to().version()));
            }
        }
        store.delete(Action.DELETE_NEW_VERSION, "no server has run on it", paths);
    }

    /// Puts the new data in place, and the old data aside.
    void forward() throws IOException {
        if (work.isLinked() && UpgradeFileOperations.exists(data.newData())) {
            store.move(
                    data.path().resolve(RawControl.FILE),
                    data.path().resolve(RawControl.DISABLED),
                    FORWARD);
        }
        for (Volume volume : work.volumes()) {
            if (UpgradeFileOperations.exists(volume.newData())) {
                store.move(volume.path(), volume.oldData(), FORWARD);
                store.move(volume.newData(), volume.path(), FORWARD);
            }
        }
        Volume wal = work.wal();
        if (wal != null) {
            pointWal(data.oldData(), wal.oldData());
            pointWal(data.path(), Objects.requireNonNull(work.links().get("pg_wal")));
        }
        for (Volume tablespace : work.tablespaces()) {
            moveOutOfTablespace(
                    store, tablespace.path(), work.from().version(), tablespace.oldData());
        }
        switchTo(work.to(), work.newId());
        work.enter(Stage.SWAPPED);
    }

    static void pointWal(Path dataDirectory, Path wal) throws IOException {
        if (Files.isSymbolicLink(dataDirectory.resolve("pg_wal"))) {
            UpgradeFileOperations.link(dataDirectory.resolve("pg_wal"), wal);
        }
    }

    /// Moves one version's subdirectory out of a tablespace location, because `pg_basebackup` needs
    /// the location empty. That is impossible if the location is a mount point.
    ///
    /// @return false if the subdirectory could not be moved
    static boolean moveOutOfTablespace(DataStore store, Path location, int version, Path aside)
            throws IOException {
        List<Path> own = UpgradeFileOperations.ofVersion(location, version);
        try {
            UpgradeFileOperations.moveInto(
                    store, own, aside, location, "a clone needs the location empty");
            return true;
        } catch (FileSystemException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} stays in place, where it prevents a clone: {1}",
                    own.getFirst(),
                    e.toString());
            return false;
        }
    }

    /// Records the binaries to use, and forgets the previous server, so that the agent and the
    /// lease guard treat the next one as new.
    private void switchTo(UpgradeRecord.Programs programs, @Nullable SystemId cluster)
            throws IOException {
        BinDirOverride.write(data, programs, work.to().version(), cluster);
        ServerRecord.forget(store.directory().root());
        // A clone keeps the WAL and the tablespaces where they were.
        store.keepOnlyLinks(Integer.toString(programs.version()), work.links());
    }

    /// Returns to the old version. Upgraded data on which a server has run is kept. If it shares
    /// its table files with the old data, that is no longer valid, and the data directory is left
    /// empty.
    void back() throws IOException {
        if (work.stage().isUnchanged()) {
            return;
        }
        if (work.stage() == Stage.RECOVERING) {
            new RolledBackData(work, store).bringBack();
        }
        if (work.stage() == Stage.SWAPPING) {
            forward();
        }
        if (work.stage() == Stage.SWAPPED || work.stage() == Stage.JOINED) {
            work.keepsNew(work.isStarted() || !work.isLinked());
            work.keptAs(RolledBackData.freeName(data, work.id()));
            work.enter(Stage.LEAVING);
        }
        if (work.stage() == Stage.LEAVING) {
            for (Volume volume : work.volumes()) {
                UpgradeFileOperations.create(volume.workDirectory(), volume.path());
                if (!UpgradeFileOperations.exists(volume.newData())) {
                    store.move(volume.path(), volume.newData(), BACK);
                }
            }
        }
        work.enter(Stage.RESTORING);
        if (work.keepsNew()) {
            new RolledBackData(work, store).keep();
        } else {
            discardNew();
        }
        if (work.keepsNew() && work.isLinked()) {
            new OldData(work, store).delete("the new version has already used its table files");
        } else {
            restoreOld();
        }
        for (Volume volume : work.volumes()) {
            UpgradeFileOperations.create(volume.path(), volume.workDirectory());
        }
        switchTo(work.from(), work.oldId());
    }

    private void restoreOld() throws IOException {
        for (Volume volume : work.volumes()) {
            store.move(volume.oldData(), volume.path(), BACK);
        }
        Path wal = work.links().get("pg_wal");
        if (wal != null) {
            pointWal(data.path(), wal);
        }
        for (Volume tablespace : work.tablespaces()) {
            UpgradeFileOperations.moveInto(
                    store,
                    DataDirectory.entries(tablespace.oldData()),
                    tablespace.path(),
                    tablespace.oldData(),
                    BACK);
        }
        store.move(
                data.path().resolve(RawControl.DISABLED),
                data.path().resolve(RawControl.FILE),
                BACK);
    }
}
