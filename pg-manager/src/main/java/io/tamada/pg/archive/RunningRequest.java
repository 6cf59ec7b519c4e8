package io.tamada.pg.archive;

import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerProcesses;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The request to the archive for which a standby's startup process waits.
///
/// @param file the name of the WAL file
record RunningRequest(RestoreGate gate, OsProcess script, String file) {

    /// Returns null if there is none, or if it does not run through the [RestoreGate].
    static @Nullable RunningRequest of(DataDirectory data, Postmaster postmaster) {
        OsProcess startup = ServerProcesses.listedStartup(postmaster);
        for (OsProcess child : startup == null ? List.<OsProcess>of() : startup.listedChildren()) {
            String file = RestoreGate.requestedBy(child.title());
            if (file != null) {
                return new RunningRequest(new RestoreGate(data), child, file);
            }
        }
        return null;
    }

    /// Ends the request as one for a file that is not archived. It misses a script that has not yet
    /// begun its command, so callers repeat it.
    void giveUp() throws IOException {
        List<OsProcess> children = script.listedChildren();
        if (!children.isEmpty()) {
            gate.announceKill();
            children.forEach(
                    child -> ProcessHandle.of(child.pid()).ifPresent(CommandRunner::killTree));
        }
    }
}
