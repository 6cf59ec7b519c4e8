package io.tamada.pg.server;

import io.tamada.pg.process.OsProcess;
import io.tamada.pg.process.Signal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies and rewinds whose agent did not live to see their end. They go on writing: nothing else
/// may begin on the same data meanwhile.
public final class OrphanedProcesses {

    private OrphanedProcesses() {}

    /// Null when no such program works on the data, else which one does.
    public static @Nullable String on(PostgresInstance site) {
        List<OsProcess> found = find(site);
        return found.isEmpty()
                ? null
                : "a copy or a rewind that was begun earlier still writes to "
                        + site.data.root()
                        + " (process "
                        + found.getFirst().pid()
                        + "): waiting for its end";
    }

    /// Ends them, where the data will be replaced anyway.
    public static void end(PostgresInstance site) throws InterruptedException {
        for (OsProcess process : find(site)) {
            process.signal(Signal.KILL);
            boolean _ = process.awaitExit(Binaries.QUICK);
        }
    }

    private static List<OsProcess> find(PostgresInstance site) {
        Path root = site.data.root();
        List<OsProcess> found = new ArrayList<>();
        for (String program : List.of("pg_rewind", "pg_basebackup")) {
            String name = Path.of(site.binaries.name(program)).getFileName().toString();
            found.addAll(
                    OsProcess.withArgument(name, List.of(root.toString(), "--pgdata=" + root)));
        }
        return found;
    }
}
