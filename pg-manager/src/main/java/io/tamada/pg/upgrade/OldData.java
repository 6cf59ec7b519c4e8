package io.tamada.pg.upgrade;

import io.tamada.pg.action.Action;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The data of the old version after the swap. None of this needs a running server.
record OldData(WorkFile work, DataStore store) {
    private static final System.Logger LOG = System.getLogger(OldData.class.getName());

    private Path wal() throws IOException {
        Volume wal = work.wal();
        return wal == null ? work.data().oldData().resolve("pg_wal") : wal.oldData();
    }

    /// Deletes what takes space in old data that cannot start again: its WAL, and its links to the
    /// table files, which would outlive a `DROP TABLE`.
    void free() throws IOException {
        saveUnarchived();
        List<Path> tables = new ArrayList<>(List.of(work.data().oldData().resolve("base")));
        for (Volume tablespace : work.tablespaces()) {
            tables.add(tablespace.oldData());
            tables.addAll(
                    UpgradeFileOperations.ofVersion(tablespace.path(), work.from().version()));
        }
        store.freeOldVersion(wal(), tables, "it cannot start again");
    }

    /// Moves unarchived WAL aside. The archive may belong to the new version by now, so only an
    /// operator can archive these files.
    private void saveUnarchived() throws IOException {
        List<Path> files = work.archives() ? List.of() : ArchiveBacklog.files(wal());
        Path saved =
                SideFile.OLD_VERSIONS_WAL.of(
                        Objects.requireNonNullElse(work.wal(), work.data()).path(), work.id());
        UpgradeFileOperations.moveInto(store, files, saved, wal(), "this WAL was not archived");
        if (!files.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "WAL of the old version that was not archived is kept in {0}",
                    saved);
        }
    }

    /// Deletes the old version.
    void delete(String why) throws IOException {
        saveUnarchived();
        LOG.log(
                System.Logger.Level.WARNING,
                "Deleting the data of version {0} in {1}",
                work.from().version(),
                work.data().oldData());
        List<Path> paths = new ArrayList<>();
        for (Volume tablespace : work.tablespaces()) {
            paths.addAll(UpgradeFileOperations.ofVersion(tablespace.path(), work.from().version()));
        }
        work.volumes().forEach(volume -> paths.add(volume.oldData()));
        store.delete(Action.DELETE_OLD_VERSION, why, paths);
    }

    /// Ends the upgrade on this member, and renames the work directories instead of deleting them.
    /// The one with the work file is renamed last.
    void retire() throws IOException {
        String why =
                "the upgrade has ended, but the old version may have the only copy of some commits";
        String id = work.id();
        while (UpgradeFileOperations.exists(SideFile.RETIRED.of(work.data().path(), id))) {
            id += "_";
        }
        for (Map.Entry<String, Path> link : work.links().entrySet()) {
            Volume volume = Volume.at(link.getValue());
            store.move(volume.workDirectory(), SideFile.RETIRED.of(volume.path(), id), why);
            Path moved =
                    SideFile.RETIRED.of(volume.path(), id).resolve(volume.oldData().getFileName());
            Path own = work.data().oldData().resolve(link.getKey());
            if (Files.isSymbolicLink(own) && UpgradeFileOperations.exists(moved)) {
                UpgradeFileOperations.link(own, moved);
            }
        }
        store.move(work.data().workDirectory(), SideFile.RETIRED.of(work.data().path(), id), why);
        LOG.log(
                System.Logger.Level.WARNING,
                "What is left of version {0} is kept in {1}",
                work.from().version(),
                SideFile.RETIRED.of(work.data().path(), id));
    }
}
