package io.tamada.pg.replication;

import io.tamada.ha.model.Lsn;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.login.Logins;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.source.RemoteWal;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Fetches the WAL that a copied logical slot needs and the standby lacks. The slot's consumer may
/// be further behind than the base backup.
///
/// The files get their final names only while the server is stopped. A running server would remove
/// them, because no slot retains them yet.
final class SlotWal implements AutoCloseable {

    private static final String SUFFIX = SideFile.SLOT_WAL.fileName("");
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final DataDirectory data;
    private final ControlFile controlFile;
    private final Logins logins;
    private final ServerAddress source;
    private final Lsn from;
    private final Path directory;

    SlotWal(
            DataDirectory data,
            ControlFile controlFile,
            Logins logins,
            ServerAddress source,
            Lsn from) {
        this.data = data;
        this.controlFile = controlFile;
        this.logins = logins;
        this.source = source;
        this.from = from;
        directory = data.walDirectory();
    }

    /// Whether this standby has the WAL up to a position.
    static boolean hasReceived(PersistentSession sql, Lsn position) throws SQLException {
        return "t"
                .equals(
                        sql.one(
                                "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) >= '"
                                        + position
                                        + "'"));
    }

    /// Downloads the missing segments. A second call adds those that the server has removed since.
    void download() throws IOException, SQLException, InterruptedException {
        try (RemoteSession connection =
                logins.open(logins.asRewind(source).withTimeout(READ_TIMEOUT))) {
            for (Map.Entry<String, WalSegment> file :
                    requireSpaceFor(missing(connection)).entrySet()) {
                RemoteWal.download(
                        connection,
                        file.getKey(),
                        file.getValue().size(),
                        data,
                        staged(file.getKey()));
            }
        }
    }

    /// Fails if the missing segments would not fit.
    void checkSpace() throws IOException, SQLException, InterruptedException {
        try (RemoteSession connection = logins.open(logins.asRewind(source))) {
            var _ = requireSpaceFor(missing(connection));
        }
    }

    private Map<String, WalSegment> requireSpaceFor(Map<String, WalSegment> missing)
            throws IOException {
        long bytes = missing.values().stream().mapToLong(WalSegment::size).sum();
        if (bytes > directory.toFile().getUsableSpace() / 2) {
            throw new IOException(
                    "the required %d MB of WAL exceed half of the free space in %s"
                            .formatted(bytes >> 20, directory));
        }
        return missing;
    }

    /// Returns the segments to download. The standby has, or will receive, all WAL from its last
    /// restartpoint on.
    private Map<String, WalSegment> missing(RemoteSession connection)
            throws IOException, SQLException, InterruptedException {
        ControlFile.ControlFileContent control = controlFile.readAll(Binaries.SHORT_TIMEOUT);
        if (control == null) {
            throw new IOException("could not read the control file");
        }
        Lsn redo =
                Lsn.parse(
                        control.values().getOrDefault("Latest checkpoint's REDO location", "0/0"));
        Map<String, WalSegment> missing = new TreeMap<>();
        for (String name : RemoteWal.names(connection)) {
            WalSegment segment = WalSegment.parse(name, control.segmentSize());
            boolean needed =
                    segment != null && segment.end().isAfter(from) && !segment.end().isAfter(redo);
            if (needed
                    && !Files.exists(directory.resolve(name))
                    && staged(name).toFile().length() != control.segmentSize()) {
                missing.put(name, Objects.requireNonNull(segment));
            }
        }
        return missing;
    }

    private Path staged(String name) {
        return directory.resolve(name + SUFFIX);
    }

    void install() throws IOException {
        for (Path file : stagedFiles()) {
            RemoteWal.install(file, file.getFileName().toString().replace(SUFFIX, ""));
        }
        DurableFiles.sync(directory);
    }

    private List<Path> stagedFiles() throws IOException {
        return DataDirectory.names(directory, name -> name.endsWith(SUFFIX)).stream()
                .map(directory::resolve)
                .toList();
    }

    /// Deletes what was not installed.
    @Override
    public void close() throws IOException {
        for (Path file : stagedFiles()) {
            Files.delete(file);
        }
    }
}
