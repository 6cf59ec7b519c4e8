package io.tamada.pg.replication;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A copy of logical replication slots from the leader. It is installed while this standby is
/// stopped.
public final class LogicalSlotCopy {

    private static final Pattern NAME = Pattern.compile("[a-z0-9_]{1,63}");
    private static final Duration POLL = Duration.ofMillis(20);

    private final PostgresInstance instance;
    private final ServerAddress leader;
    private final Map<String, Slot> slots = new TreeMap<>();

    private record Slot(SlotState state, SlotSnapshots snapshots) {}

    private LogicalSlotCopy(PostgresInstance instance, ServerAddress leader) {
        this.instance = instance;
        this.leader = leader;
    }

    /// Returns why these slots cannot be copied now; null if no reason is known.
    public static @Nullable String obstacle(
            PostgresInstance instance, Upstream leader, Set<String> names)
            throws InterruptedException {
        try {
            fetch(instance, leader, names).wal().checkSpace();
            return null;
        } catch (IOException e) {
            return Errors.text(e);
        } catch (SQLException e) {
            return Sql.problem(e);
        }
    }

    /// Reads those of the slots that can be copied.
    ///
    /// @throws IOException if there is none
    public static LogicalSlotCopy fetch(
            PostgresInstance instance, Upstream leader, Set<String> names) throws IOException {
        ServerAddress address = RecoverySettings.address(leader, instance.settings);
        if (address == null || literals(names).isEmpty()) {
            throw new IOException("there is no leader to copy slots from");
        }
        LogicalSlotCopy copy = new LogicalSlotCopy(instance, address);
        try (RemoteSession connection = instance.logins.open(instance.logins.asRewind(address))) {
            copy.read(connection, names);
            copy.checkRoom();
            return copy;
        } catch (SQLException e) {
            throw new IOException(
                    "could not read the slots from " + address.urlForm() + ": " + Sql.problem(e),
                    e);
        }
    }

    private void read(RemoteSession connection, Set<String> names)
            throws IOException, SQLException {
        boolean synchronizes = instance.data.version().atLeast(170_000);
        boolean carried =
                synchronizes && "on".equals(instance.sql.one("SHOW sync_replication_slots"));
        String sql =
                """
                SELECT slot_name, pg_read_binary_file('pg_replslot/' || slot_name || '/state'), plugin, %s
                FROM pg_replication_slots WHERE NOT pg_is_in_recovery() AND NOT temporary
                    AND restart_lsn IS NOT NULL AND confirmed_flush_lsn IS NOT NULL AND slot_name IN (%s)\
                """
                        .formatted(
                                synchronizes ? "failover, synced" : "false, false",
                                literals(names));
        String why = "the leader has no usable slot of that name";
        for (RemoteSession.Row row : connection.rows(sql)) {
            if (carried && row.text(3).equals("t")) {
                why =
                        "sync_replication_slots leaves it to PostgreSQL, which has not synchronized it; see the PostgreSQL log";
                continue;
            }
            SlotState state = new SlotState(row.bytes(1));
            SlotSnapshots snapshots = SlotSnapshots.read(connection, row.text(0));
            if (snapshots != null) {
                slots.put(
                        row.text(0),
                        new Slot(
                                row.text(4).equals("t") ? state.notSynced(row.text(2)) : state,
                                snapshots));
            }
        }
        if (slots.isEmpty()) {
            throw new IOException(why);
        }
    }

    /// With more slots than the limit, the server would not start again.
    private void checkRoom() throws IOException, SQLException {
        String room =
                "SELECT current_setting('max_replication_slots')::int - count(*) >= %s FROM pg_replication_slots WHERE slot_name NOT IN (%s)"
                        .formatted(slots.size(), literals(names()));
        if (!"t".equals(instance.sql.one(room))) {
            throw new IOException("all slots that max_replication_slots allows are in use");
        }
    }

    private static String literals(Set<String> names) {
        return names.stream()
                .filter(name -> NAME.matcher(name).matches())
                .map(Sql::literal)
                .collect(Collectors.joining(", "));
    }

    public Set<String> names() {
        return Set.copyOf(slots.keySet());
    }

    /// Returns the WAL that the slots need.
    public SlotWal wal() {
        Lsn oldest =
                slots.values().stream()
                        .map(slot -> slot.state().restart())
                        .min(Comparator.naturalOrder())
                        .orElseThrow();
        return new SlotWal(instance, leader, oldest);
    }

    /// Waits until this standby has the WAL that the consumers have confirmed. After its promotion,
    /// a slot that is ahead of its WAL would skip the new changes up to there.
    public void awaitWal(Deadline by) throws IOException, SQLException, InterruptedException {
        for (Map.Entry<String, Slot> slot : slots.entrySet()) {
            while (!SlotProof.hasReceived(instance, slot.getValue().snapshots().confirmed())) {
                if (by.hasPassed()) {
                    throw new IOException(
                            "this standby is behind the consumer of " + slot.getKey());
                }
                Thread.sleep(POLL);
            }
        }
    }

    /// Returns null if all slots were installed, otherwise the reason.
    public @Nullable String install(SlotWal wal) throws InterruptedException {
        Path directory = instance.data.file("pg_replslot");
        try {
            // The shutdown has performed a restartpoint, which removes old WAL.
            wal.download();
            wal.install();
            for (Map.Entry<String, Slot> slot : slots.entrySet()) {
                slot.getValue().snapshots().install(instance.data);
                install(directory, slot.getKey(), slot.getValue().state().bytes());
            }
            DurableFiles.sync(directory);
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
