package io.tamada.pg.slot;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.RemoteLogin;
import io.tamada.pg.server.SourceCheck;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Copies logical replication slots from the leader to this standby. The state files are installed
/// while the server is stopped.
public final class LogicalSlotCopy {

    private static final Pattern NAME = Pattern.compile("[a-z0-9_]{1,63}");

    /// @param states slot name to the content of its state file
    /// @param oldest the oldest WAL position that one of them needs; null without states
    public record Fetched(
            Map<String, byte[]> states, @Nullable Lsn oldest, @Nullable String problem) {}

    public Fetched fetch(PostgresInstance instance, Upstream leader, Set<String> names) {
        ServerAddress address = RecoverySettings.address(leader, instance.settings);
        Map<String, byte[]> states = new HashMap<>();
        String list = literals(names);
        if (address == null || list.isEmpty()) {
            return new Fetched(states, null, "there is no leader to copy slots from");
        }
        // Skip failover slots, which PostgreSQL synchronizes itself.
        String others = instance.data.version().atLeast(170_000) ? " AND NOT failover" : "";
        String sql =
                "SELECT slot_name, pg_read_binary_file('pg_replslot/' || slot_name || '/state') AS state,"
                        + " restart_lsn::text AS needs"
                        + " FROM pg_replication_slots WHERE NOT pg_is_in_recovery() AND slot_type = 'logical'"
                        + " AND NOT temporary AND slot_name IN ("
                        + list
                        + ")"
                        + others;
        try (RemoteSession connection =
                RemoteLogin.open(instance, SourceCheck.target(instance, address))) {
            Lsn oldest = null;
            for (RemoteSession.Row row : connection.rows(sql)) {
                if (row.get(2) != null) {
                    Lsn needed = Lsn.parse(row.text(2));
                    states.put(row.text(0), row.bytes(1));
                    oldest = oldest == null || needed.isBefore(oldest) ? needed : oldest;
                }
            }
            // With more slots than the limit, the server would not start again.
            String room =
                    "SELECT current_setting('max_replication_slots')::int - count(*) >= %s FROM pg_replication_slots WHERE slot_name NOT IN (%s)"
                            .formatted(states.size(), literals(states.keySet()));
            return states.isEmpty() || "t".equals(instance.sql.one(room))
                    ? new Fetched(states, oldest, null)
                    : new Fetched(
                            Map.of(),
                            null,
                            "all slots that max_replication_slots allows are in use");
        } catch (SQLException e) {
            return new Fetched(
                    states,
                    null,
                    "could not read the slots from " + address.urlForm() + ": " + Sql.problem(e));
        }
    }

    private static String literals(Set<String> names) {
        return names.stream()
                .filter(name -> NAME.matcher(name).matches())
                .map(Sql::literal)
                .collect(Collectors.joining(", "));
    }

    /// Returns null if all slots were installed, otherwise the reason.
    public @Nullable String install(
            PostgresInstance instance, Map<String, byte[]> states, SlotWal wal)
            throws InterruptedException {
        Path slots = instance.data.file("pg_replslot");
        try {
            // The shutdown has performed a restartpoint, which removes old WAL.
            wal.download();
            wal.install();
            for (Map.Entry<String, byte[]> e : states.entrySet()) {
                install(slots, e.getKey(), e.getValue());
            }
            DurableFiles.sync(slots);
            return null;
        } catch (IOException | SQLException e) {
            return "could not install the slots: " + e;
        }
    }

    private static void install(Path slots, String name, byte[] state) throws IOException {
        var permissions =
                PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(slots));
        Path temporary = slots.resolve(name + ".tmp");
        for (Path left : DataDirectory.entries(temporary)) {
            Files.delete(left);
        }
        Files.deleteIfExists(temporary);
        Files.createDirectory(temporary, permissions);
        boolean _ =
                DurableFiles.write(
                        temporary.resolve("state"), state, DurableFiles.permissionsIn(slots));
        Path target = slots.resolve(name);
        Files.deleteIfExists(target.resolve("state"));
        Files.deleteIfExists(target);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    }
}
