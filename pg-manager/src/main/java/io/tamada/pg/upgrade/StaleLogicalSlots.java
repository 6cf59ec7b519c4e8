package io.tamada.pg.upgrade;

import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SlotState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/// Drops the logical slots of data that takes over from the other major version. Their consumers
/// may have an LSN from that version, and would silently skip every change up to it.
final class StaleLogicalSlots {

    /// PostgreSQL drops a slot by this rename, and deletes such a directory when it starts.
    private static final String DROPPED = ".tmp";

    private StaleLogicalSlots() {}

    /// The server must be stopped. A running standby would refuse to drop a synchronized slot.
    static void drop(DataDirectory data, Actions actions) throws IOException {
        Path directory = data.file("pg_replslot");
        var _ =
                actions.perform(
                        Action.DROP_OVERTAKEN_SLOTS,
                        "their consumers may have read changes that are discarded",
                        () -> dropIn(directory));
    }

    private static List<String> dropIn(Path directory) throws IOException {
        List<String> dropped = new ArrayList<>();
        for (String name : DataDirectory.names(directory, each -> !each.endsWith(DROPPED))) {
            Path state = directory.resolve(name).resolve("state");
            if (Files.exists(state) && new SlotState(InputReader.storedBytes(state)).isLogical()) {
                Files.move(
                        directory.resolve(name),
                        directory.resolve(name + DROPPED),
                        StandardCopyOption.ATOMIC_MOVE);
                DurableFiles.sync(directory);
                dropped.add(name);
            }
        }
        return dropped;
    }
}
