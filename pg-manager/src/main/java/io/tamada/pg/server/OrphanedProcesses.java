package io.tamada.pg.server;

import io.tamada.pg.process.OsProcess;
import io.tamada.pg.process.Signal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds `pg_basebackup` and `pg_rewind` processes that outlived their agent. They keep writing, so
/// no other operation may start on the same data.
public final class OrphanedProcesses {

    private OrphanedProcesses() {}

    /// Returns a message that names such a process; null if there is none.
    public static @Nullable String on(PostgresInstance instance) {
        List<OsProcess> found = find(instance);
        return found.isEmpty()
                ? null
                : "an earlier pg_basebackup or pg_rewind is still writing to "
                        + instance.data.root()
                        + " (PID "
                        + found.getFirst().pid()
                        + "): waiting for it to exit";
    }

    /// Kills these processes. Use only when the data will be replaced anyway.
    public static void end(PostgresInstance instance) throws InterruptedException {
        for (OsProcess process : find(instance)) {
            process.signal(Signal.KILL);
            boolean _ = process.awaitExit(Binaries.QUICK);
        }
    }

    private static List<OsProcess> find(PostgresInstance instance) {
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
