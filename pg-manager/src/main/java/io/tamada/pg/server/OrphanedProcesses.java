package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.settings.Binaries;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the programs that outlived their agent. They keep writing, so no other operation may start
/// on the same data.
public final class OrphanedProcesses {

    private OrphanedProcesses() {}

    /// Returns a message that names such a process; null if there is none.
    public static @Nullable String on(PostgresInstance instance) {
        List<OsProcess> found = unrecorded(instance);
        found.addAll(instance.writers.alive());
        return found.isEmpty() ? null : instance.writers.stillWriting(found.getFirst());
    }

    /// Kills these processes. Use only when the data will be replaced anyway.
    public static void end(PostgresInstance instance) throws InterruptedException {
        boolean _ = instance.writers.kill();
        for (OsProcess process : unrecorded(instance)) {
            process.signal(Signal.KILL);
            boolean _ = process.awaitExit(Binaries.QUICK);
        }
    }

    /// Patroni and earlier releases leave no record, so only these two can be found.
    private static List<OsProcess> unrecorded(PostgresInstance instance) {
        Path root = instance.data.root();
        List<OsProcess> found = new ArrayList<>();
        for (String program : List.of("pg_rewind", "pg_basebackup")) {
            String name = Path.of(instance.binaries.name(program)).getFileName().toString();
            found.addAll(
                    OsProcess.withArgument(name, List.of(root.toString(), "--pgdata=" + root)));
        }
        return found;
    }
}
