package io.tamada.pg.upgrade;

import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The data of the old version after the swap. None of this needs a running server.
record OldData(WorkFile work) {
    private static final System.Logger LOG = System.getLogger(OldData.class.getName());

    private Path wal() throws IOException {
        Volume wal = work.wal();
        return wal == null ? work.data().old().resolve("pg_wal") : wal.old();
    }

    /// Deletes what takes space in old data that cannot start again: its WAL, and its links to the
    /// table files, which would outlive a `DROP TABLE`.
    void free() throws IOException {
        saveUnarchived();
        FileTrees.each(wal(), Trees::delete);
        unlinkShared(work.data().old().resolve("base"));
        for (Volume tablespace : work.tablespaces()) {
            unlinkShared(tablespace.old());
            for (Path own : Trees.ofVersion(tablespace.path(), work.from().version())) {
                unlinkShared(own);
            }
        }
    }

    private static void unlinkShared(Path path) throws IOException {
        if (Trees.isDirectory(path)) {
            Trees.each(path, OldData::unlinkShared);
        } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && (Integer) Files.getAttribute(path, "unix:nlink") > 1) {
            Files.delete(path);
        }
    }

    /// The archive may belong to the new version by now, so only an operator can deliver these.
    private void saveUnarchived() throws IOException {
        List<Path> files = work.archives() ? List.of() : ArchiveBacklog.files(wal());
        Path saved =
                SideFile.OLD_VERSIONS_WAL.of(
                        Objects.requireNonNullElse(work.wal(), work.data()).path(), work.id());
        for (Path file : files) {
            Trees.move(file, Trees.create(saved, wal()).resolve(file.getFileName()));
        }
        if (!files.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "WAL of the old version that was not archived is kept in {0}",
                    saved);
        }
    }

    /// Deletes the old version.
    void delete() throws IOException {
        saveUnarchived();
        LOG.log(
                System.Logger.Level.WARNING,
                "Deleting the data of version {0} in {1}",
                work.from().version(),
                work.data().old());
        for (Volume tablespace : work.tablespaces()) {
            for (Path own : Trees.ofVersion(tablespace.path(), work.from().version())) {
                Trees.delete(own);
            }
        }
        for (Volume volume : work.volumes()) {
            Trees.delete(volume.old());
        }
    }

    /// Ends the upgrade on this member without deleting anything. The record goes last.
    void retire() throws IOException {
        String id = work.id();
        while (Trees.exists(SideFile.RETIRED.of(work.data().path(), id))) {
            id += "_";
        }
        for (Map.Entry<String, Path> link : work.links().entrySet()) {
            Volume volume = Volume.at(link.getValue());
            Trees.move(volume.work(), SideFile.RETIRED.of(volume.path(), id));
            Path moved = SideFile.RETIRED.of(volume.path(), id).resolve(volume.old().getFileName());
            Path own = work.data().old().resolve(link.getKey());
            if (Files.isSymbolicLink(own) && Trees.exists(moved)) {
                Trees.link(own, moved);
            }
        }
        Trees.move(work.data().work(), SideFile.RETIRED.of(work.data().path(), id));
        LOG.log(
                System.Logger.Level.WARNING,
                "What is left of version {0} is kept in {1}",
                work.from().version(),
                SideFile.RETIRED.of(work.data().path(), id));
    }
}
