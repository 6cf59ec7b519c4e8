package io.tamada.pg.replication;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SlotState;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Copies logical replication slots from the leader, and installs them while this standby is
/// stopped.
final class LogicalSlotCopy {

    private static final Pattern NAME = Pattern.compile("[a-z0-9_]{1,63}");
    private static final Duration POLL = Duration.ofMillis(20);

    /// How long a standby may take to receive the WAL that the consumer of a copied slot has
    /// confirmed.
    private static final Duration CATCH_UP = Duration.ofSeconds(30);

    private final PgInstance instance;

    private final PersistentSession sql;
    private final Logins logins;
    private final Actions actions;

    private record Slot(SlotState state, SlotSnapshots snapshots) {}

    /// The slots that can be copied, and the WAL that they need.
    private record Fetched(Map<String, Slot> slots, SlotWal wal) {}

    LogicalSlotCopy(PgInstance instance, PersistentSession sql, Logins logins, Actions actions) {
        this.instance = instance;

        this.sql = sql;
        this.logins = logins;
        this.actions = actions;
    }

    /// Returns why these slots cannot be copied now; empty if no reason is known.
    Optional<Finding> obstacle(Upstream leader, Set<String> names) throws InterruptedException {
        try {
            fetch(leader, names).wal().checkSpace();
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(AlarmCode.REPLICATION_SLOTS_DIFFER.finding(Errors.text(e), ""));
        } catch (SQLException e) {
            return Optional.of(AlarmCode.REPLICATION_SLOTS_DIFFER.finding(Sql.problem(e), ""));
        }
    }

    /// Copies those of the slots that can be copied.
    ///
    /// @param replacing receives their names before they are installed
    TaskResult copy(
            Upstream leader,
            Set<String> names,
            Replication.Restart restart,
            Consumer<Set<String>> replacing)
            throws InterruptedException {
        Fetched fetched;
        try {
            fetched = fetch(leader, names);
        } catch (IOException e) {
            return new TaskResult.Failed(Errors.text(e), true);
        }
        try (SlotWal wal = fetched.wal()) {
            awaitWal(fetched.slots());
            wal.download();
            AtomicReference<TaskResult> installed = new AtomicReference<>();
            TaskResult restarted =
                    restart.around(() -> {
                        replacing.accept(fetched.slots().keySet());
                        installed.set(install(fetched));
                    });
            return restarted.succeeded() && installed.get() instanceof TaskResult.Failed failed
                    ? failed
                    : restarted;
        } catch (IOException | SQLException e) {
            return new TaskResult.Failed(
                    "could not copy the WAL required by the slots: " + Errors.text(e), true);
        }
    }

    /// @throws IOException if no slot can be copied
    private Fetched fetch(Upstream leader, Set<String> names) throws IOException {
        ServerAddress address = RecoverySettings.address(leader, instance.settings());
        if (address == null || literals(names).isEmpty()) {
            throw new IOException("there is no leader to copy slots from");
        }
        try (RemoteSession connection = logins.open(logins.asRewind(address))) {
            Map<String, Slot> slots = read(connection, names);
            checkFreeSlots(slots.keySet());
            Lsn oldest =
                    slots.values().stream()
                            .map(slot -> slot.state().restartLsn())
                            .min(Comparator.naturalOrder())
                            .orElseThrow();
            return new Fetched(
                    slots,
                    new SlotWal(instance.data(), instance.control(), logins, address, oldest));
        } catch (SQLException e) {
            throw new IOException(
                    "could not read the slots from " + address.urlForm() + ": " + Sql.problem(e),
                    e);
        }
    }

    private Map<String, Slot> read(RemoteSession connection, Set<String> names)
            throws IOException, SQLException {
        boolean synchronizes = instance.data().version().atLeast(170_000);
        boolean syncedByPostgres =
                synchronizes && "on".equals(sql.one("SHOW sync_replication_slots"));
        String query =
                """
                SELECT slot_name, pg_read_binary_file('pg_replslot/' || slot_name || '/state'), plugin, %s, database
                FROM pg_replication_slots WHERE NOT pg_is_in_recovery() AND NOT temporary
                    AND restart_lsn IS NOT NULL AND confirmed_flush_lsn IS NOT NULL AND NOT %s AND slot_name IN (%s)\
                """
                        .formatted(
                                synchronizes ? "failover, synced" : "false, false",
                                SqlProbe.invalidated(instance.data().version().number()),
                                literals(names));
        Map<String, Slot> slots = new TreeMap<>();
        String why = "the leader has no usable slot of that name";
        for (RemoteSession.Row row : connection.rows(query)) {
            if (instance.clusterSettings().permanentSlots().get(row.text(0))
                            instanceof SlotDefinition.Logical(String database, String plugin, _)
                    && !(database.equals(row.text(5)) && plugin.equals(row.text(2)))) {
                why = "the leader's slot has another database or plugin than its definition";
                continue;
            }
            if (syncedByPostgres && row.text(3).equals("t")) {
                why =
                        "sync_replication_slots is on, but PostgreSQL has not synchronized the slot; see the PostgreSQL log";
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
        return slots;
    }

    /// Checks `max_replication_slots`. With more slots than that, the server would not start again.
    private void checkFreeSlots(Set<String> names) throws IOException, SQLException {
        String room =
                "SELECT current_setting('max_replication_slots')::int - count(*) >= %s FROM pg_replication_slots WHERE slot_name NOT IN (%s)"
                        .formatted(names.size(), literals(names));
        if (!"t".equals(sql.one(room))) {
            throw new IOException("all slots that max_replication_slots allows are in use");
        }
    }

    private static String literals(Set<String> names) {
        return names.stream()
                .filter(name -> NAME.matcher(name).matches())
                .map(Sql::literal)
                .collect(Collectors.joining(", "));
    }

    /// Waits until this standby has the WAL that the consumers have confirmed. After its promotion,
    /// a slot that is ahead of its WAL would skip the new changes up to there.
    private void awaitWal(Map<String, Slot> slots)
            throws IOException, SQLException, InterruptedException {
        Deadline by = Deadline.after(instance.time(), CATCH_UP);
        for (Map.Entry<String, Slot> slot : slots.entrySet()) {
            Lsn confirmed = slot.getValue().snapshots().confirmed();
            if (!Wait.until(by, POLL, () -> SlotWal.hasReceived(sql, confirmed))) {
                throw new IOException("this standby is behind the consumer of " + slot.getKey());
            }
        }
    }

    private TaskResult install(Fetched fetched) throws InterruptedException {
        Path directory = instance.data().file("pg_replslot");
        try {
            // The shutdown has performed a restartpoint, which removes old WAL.
            fetched.wal().download();
            fetched.wal().install();
            for (Map.Entry<String, Slot> slot : fetched.slots().entrySet()) {
                slot.getValue().snapshots().install(instance.data());
                install(directory, slot.getKey(), slot.getValue().state().bytes());
            }
            DurableFiles.sync(directory);
            return TaskResult.success();
        } catch (IOException | SQLException e) {
            return new TaskResult.Failed("could not install the slots: " + e, true);
        }
    }

    /// Creates or replaces a slot with a single rename, because PostgreSQL does not start if a
    /// slot's directory lacks its state file.
    private void install(Path slots, String name, byte[] state) throws IOException {
        Path file = slots.resolve(name).resolve("state");
        if (Files.exists(slots.resolve(name))) {
            actions.perform(
                    Action.DROP_STUCK_SLOT,
                    "it is unusable, and a copy of the leader's slot replaces it",
                    () ->
                            DurableFiles.write(file, state, DurableFiles.permissionsIn(slots))
                                    ? List.of(name)
                                    : List.of());
        } else {
            create(slots, name, state);
        }
    }

    private static void create(Path slots, String name, byte[] state) throws IOException {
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
        Files.move(temporary, slots.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
