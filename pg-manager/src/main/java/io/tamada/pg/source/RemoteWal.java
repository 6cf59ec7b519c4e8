package io.tamada.pg.source;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.sql.RemoteSession;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Copies WAL segments from another server, with the privileges of the rewind role.
public final class RemoteWal {
    private static final int CHUNK_BYTES = 1 << 20;

    private RemoteWal() {}

    /// Returns the names in that server's WAL directory.
    public static List<String> names(RemoteSession session) throws SQLException {
        String names =
                session.one(
                        "SELECT string_agg(name, ',') FROM pg_ls_dir('"
                                + directory(session)
                                + "', false, false) name");
        return List.of(String.valueOf(names).split(",", -1));
    }

    private static String directory(RemoteSession session) throws SQLException {
        return session.major() >= 10 ? "pg_wal" : "pg_xlog";
    }

    public static void download(
            RemoteSession session, String name, long size, DataDirectory data, Path target)
            throws IOException, SQLException {
        Set<StandardOpenOption> options =
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try (FileChannel file =
                FileChannel.open(
                        target,
                        options,
                        PosixFilePermissions.asFileAttribute(
                                DurableFiles.permissionsIn(data.root())))) {
            for (long offset = 0; offset < size; offset += CHUNK_BYTES) {
                String read =
                        String.format(
                                Locale.ROOT,
                                "SELECT pg_read_binary_file('%s/%s', %d, %d, false)",
                                directory(session),
                                name,
                                offset,
                                CHUNK_BYTES);
                ByteBuffer chunk = ByteBuffer.wrap(session.row(read).bytes(0));
                while (chunk.hasRemaining()) {
                    file.write(chunk);
                }
            }
            file.force(true);
        }
    }

    /// Renames a downloaded segment to its final name, and marks it as archived, because the leader
    /// archives it.
    public static void install(Path download, String name) throws IOException {
        Files.write(download.resolveSibling("archive_status").resolve(name + ".done"), new byte[0]);
        Files.move(download, download.resolveSibling(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
