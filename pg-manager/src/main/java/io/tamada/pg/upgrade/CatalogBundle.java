package io.tamada.pg.upgrade;

import io.tamada.ha.model.Lsn;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.FileTrees;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/// The file `tamada.upgrade` in the new data directory. It contains everything that `pg_upgrade`
/// has created; for the table files it contains only their names.
///
/// It is written while the new server is stopped. A standby that has replayed the old server's
/// shutdown checkpoint has the same table files. From this file, it gets what `rsync --hard-links`
/// copies in the procedure of PostgreSQL's manual, but it can do so later, while the primary runs.
final class CatalogBundle {

    static final String FILE = SideFile.UPGRADE_CATALOGS.fileName();

    private static final String FORMAT = "tamada catalogs 1";
    private static final int END = 0;
    private static final int DIRECTORY = 1;
    private static final int COPY = 2;
    private static final int HARD_LINK = 3;
    private static final int TABLESPACE = 4;
    private static final int BUFFER = 1 << 16;

    /// How much WAL is stored after the REDO location. This is more than a checkpoint record and
    /// the rest of its page.
    private static final int WAL_TAIL = 1 << 17;

    /// The file of a relation: its number, its fork and its segment.
    private static final Pattern RELATION = Pattern.compile("(\\d+)(_[a-z]+)?(\\.\\d+)?");

    /// The directories whose content is left out, because a standby has its own.
    private static final Set<String> EMPTIED =
            Set.of("pg_replslot", "pg_stat", "pg_stat_tmp", "pgsql_tmp", "archive_status");

    private final WorkFile work;
    private final Path old;
    private final Path next;
    private final byte[] buffer = new byte[BUFFER];

    CatalogBundle(WorkFile work) {
        this.work = work;
        old = work.data().path();
        next = work.data().newData();
    }

    /// Returns the same file in the old data. `pg_upgrade` keeps the numbers of tablespaces,
    /// databases and files since version 15.
    private Path oldFile(Path relative) throws IOException {
        if (!relative.startsWith("pg_tblspc")) {
            return old.resolve(relative);
        }
        Path location = old.resolve(relative.subpath(0, 2));
        List<Path> own = UpgradeFileOperations.ofVersion(location, work.from().version());
        if (own.size() != 1) {
            throw new IOException(location + " has no single directory of the old version");
        }
        return own.getFirst().resolve(relative.subpath(3, relative.getNameCount()));
    }

    // Writing the file on the leader.

    /// Writes the file.
    ///
    /// @param stoppedAt when the old primary stopped. A table file that has changed since is
    ///   copied, because the standbys lack that change
    /// @param control the new control file by label
    void write(FileTime stoppedAt, Map<String, String> control) throws IOException {
        CRC32C checksum = new CRC32C();
        try (FileChannel file = create(next.resolve(FILE));
                DataOutputStream out =
                        new DataOutputStream(
                                new BufferedOutputStream(
                                        new CheckedOutputStream(
                                                Channels.newOutputStream(file), checksum),
                                        BUFFER))) {
            String segment = control.getOrDefault("Latest checkpoint's REDO WAL file", "");
            out.writeUTF(FORMAT);
            out.writeUTF(work.id());
            out.writeUTF(segment);
            copy(out, next.resolve("PG_VERSION"), Long.MAX_VALUE);
            for (Path entry : DataDirectory.entries(next)) {
                if (Files.isDirectory(entry)) {
                    pack(out, entry, stoppedAt);
                }
            }
            Path wal = next.resolve("pg_wal").resolve(segment);
            long redo =
                    Lsn.parse(control.getOrDefault("Latest checkpoint's REDO location", ""))
                            .value();
            copy(out, wal, redo % Files.size(wal) + WAL_TAIL);
            out.writeByte(END);
            out.flush();
            out.writeLong(checksum.getValue());
            out.flush();
            file.force(true);
        }
    }

    private void pack(DataOutputStream out, Path entry, FileTime stoppedAt) throws IOException {
        Path relative = next.relativize(entry);
        String name = entry.getFileName().toString();
        if (relative.startsWith("pg_tblspc") && relative.getNameCount() == 2) {
            header(out, TABLESPACE, entry);
            for (Path own : UpgradeFileOperations.ofVersion(entry, work.to().version())) {
                pack(out, own, stoppedAt);
            }
        } else if (Files.isDirectory(entry)) {
            header(out, DIRECTORY, entry);
            if (!EMPTIED.contains(name)) {
                FileTrees.forEachEntry(entry, inner -> pack(out, inner, stoppedAt));
            }
        } else if (!relative.startsWith("pg_wal")
                && !name.equals("pg_internal.init")
                && !isUnlogged(entry)) {
            boolean shared =
                    (Integer) Files.getAttribute(entry, "unix:nlink") > 1
                            && Files.exists(oldFile(relative))
                            && Files.isSameFile(entry, oldFile(relative));
            if (shared && Files.getLastModifiedTime(entry).compareTo(stoppedAt) <= 0) {
                header(out, HARD_LINK, entry);
            } else {
                copy(out, entry, Long.MAX_VALUE);
            }
        }
    }

    /// A standby has only the `init` fork of an unlogged relation.
    private static boolean isUnlogged(Path file) {
        Matcher relation = RELATION.matcher(file.getFileName().toString());
        return relation.matches()
                && !"_init".equals(relation.group(2))
                && Files.exists(file.resolveSibling(relation.group(1) + "_init"));
    }

    private void header(DataOutputStream out, int kind, Path entry) throws IOException {
        out.writeByte(kind);
        out.writeUTF(next.relativize(entry).toString());
    }

    /// @param significant how many bytes are stored; the rest of the file is zeros
    private void copy(DataOutputStream out, Path file, long significant) throws IOException {
        long size = Files.size(file);
        header(out, COPY, file);
        out.writeLong(size);
        out.writeLong(Math.min(size, significant));
        try (InputStream in = Files.newInputStream(file)) {
            transfer(in, out, Math.min(size, significant));
        }
    }

    private void transfer(InputStream in, OutputStream out, long bytes) throws IOException {
        for (long left = bytes; left > 0; ) {
            int count = in.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (count < 0) {
                throw new EOFException("a file of the upgraded data is shorter than expected");
            }
            out.write(buffer, 0, count);
            left -= count;
        }
    }

    /// Creates the file on a standby, for the content of the primary's.
    OutputStream receive() throws IOException {
        return Channels.newOutputStream(create(next.resolve(FILE)));
    }

    static void delete(Path dataDirectory) throws IOException {
        Files.deleteIfExists(dataDirectory.resolve(FILE));
    }

    private FileChannel create(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(DurableFiles.permissionsIn(old)));
    }

    /// Returns the WAL segment from which a standby with this file must replay.
    static String firstSegment(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            String _ = in.readUTF();
            String _ = in.readUTF();
            return in.readUTF();
        }
    }

    // Unpacking the file on a standby.

    /// Fills the new directory from the file in it. The old data is not changed.
    ///
    /// @return the WAL segment from which the standby must replay
    String unpack() throws IOException {
        CRC32C checksum = new CRC32C();
        try (DataInputStream in =
                new DataInputStream(
                        new CheckedInputStream(
                                new BufferedInputStream(
                                        Files.newInputStream(next.resolve(FILE)), BUFFER),
                                checksum))) {
            if (!in.readUTF().equals(FORMAT) || !in.readUTF().equals(work.id())) {
                throw new IOException(FILE + " belongs to another upgrade");
            }
            String segment = in.readUTF();
            for (int kind = in.readByte(); kind != END; kind = in.readByte()) {
                Path relative = Path.of(in.readUTF()).normalize();
                if (relative.isAbsolute() || relative.startsWith("..")) {
                    throw new IOException(FILE + " names a file outside the data directory");
                }
                unpack(in, kind, relative);
            }
            if (checksum.getValue() != in.readLong()) {
                throw new IOException(FILE + " has a wrong checksum");
            }
            return segment;
        }
    }

    private void unpack(DataInputStream in, int kind, Path relative) throws IOException {
        Path target = next.resolve(relative);
        switch (kind) {
            case DIRECTORY -> UpgradeFileOperations.create(target, old);
            case TABLESPACE -> {
                Path location = work.links().get(relative.toString());
                if (location == null) {
                    throw new IOException("the old data has no " + relative);
                }
                Files.createSymbolicLink(target, location);
            }
            case HARD_LINK -> {
                // The free space map, the visibility map and empty segments need not exist on a
                // standby.
                Path own = oldFile(relative);
                if (Files.exists(own) || own.getFileName().toString().matches("\\d+")) {
                    Files.createLink(target, own);
                }
            }
            case COPY -> {
                long size = in.readLong();
                long stored = in.readLong();
                try (FileChannel file = create(target)) {
                    OutputStream out = Channels.newOutputStream(file);
                    transfer(in, out, stored);
                    for (long left = size - stored; left > 0; left -= BUFFER) {
                        out.write(new byte[(int) Math.min(left, BUFFER)]);
                    }
                }
            }
            default -> throw new IOException(FILE + " is damaged");
        }
    }
}
