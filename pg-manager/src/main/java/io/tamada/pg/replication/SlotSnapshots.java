package io.tamada.pg.replication;

import io.tamada.ha.model.Lsn;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The files in `pg_logical/snapshots` from which the leader would resume decoding a slot.
///
/// Without them, decoding must wait until the transactions that were running at `restart_lsn` have
/// ended, and the next ones too. It skips their changes without an error.
///
/// @param confirmed the slot's `confirmed_flush_lsn` on the leader
/// @param files by name; empty for a slot that has not advanced since its creation
record SlotSnapshots(Lsn confirmed, Map<String, byte[]> files) {

    private static final String DIRECTORY = "pg_logical/snapshots";

    /// Reads the files for the slot's current position. They also work for an older copy of the
    /// slot, whose decoding reaches them before any change that the consumer has not confirmed.
    ///
    /// @return null if the leader has no usable slot of that name
    static @Nullable SlotSnapshots read(RemoteSession leader, String slot) throws SQLException {
        // Only the first snapshot is needed: decoding uses the first one that it reaches.
        String first =
                """
                SELECT confirmed_flush_lsn::text, f.name, pg_read_binary_file('%1$s/' || f.name)
                FROM pg_replication_slots LEFT JOIN LATERAL (
                    SELECT name FROM pg_ls_dir('%1$s', false, false) name,
                        LATERAL (SELECT replace(substring(name FROM '^([0-9A-F]+-[0-9A-F]+)[.]snap$'), '-', '/')::pg_lsn) l (at)
                    WHERE at BETWEEN restart_lsn AND confirmed_flush_lsn ORDER BY at LIMIT 1) f ON true
                WHERE slot_name = %2$s AND confirmed_flush_lsn IS NOT NULL\
                """
                        .formatted(DIRECTORY, Sql.literal(slot));
        for (RemoteSession.Row row : leader.rows(first)) {
            Map<String, byte[]> files = new HashMap<>();
            if (row.get(1) != null) {
                files.put(row.text(1), row.bytes(2));
            }
            return new SlotSnapshots(Lsn.parse(row.text(0)), files);
        }
        return null;
    }

    /// Whether decoding can resume at this position without the leader's files.
    static boolean exists(DataDirectory data, Lsn restart) {
        String name =
                String.format(
                        Locale.ROOT, "%X-%X.snap", restart.value() >>> 32, (int) restart.value());
        return Files.exists(data.file(DIRECTORY).resolve(name));
    }

    /// Returns the WAL positions of the files.
    List<Lsn> positions() {
        return files.keySet().stream()
                .map(name -> Lsn.parse(name.replace(".snap", "").replace('-', '/')))
                .toList();
    }

    /// Writes the files. This is safe while the server runs, because it reads such a file only
    /// under its final name.
    void install(DataDirectory data) throws IOException {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path target = data.file(DIRECTORY).resolve(file.getKey());
            if (!Files.exists(target)) {
                DurableFiles.write(
                        target, file.getValue(), DurableFiles.permissionsIn(data.root()));
            }
        }
    }
}
