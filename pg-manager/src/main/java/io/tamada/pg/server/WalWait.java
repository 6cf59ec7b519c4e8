package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import org.jspecify.annotations.Nullable;

/// Tells whether a startup process waits because it has replayed all that it can.
///
/// Behind a slow archive it always waits for `restore_command`, which it also runs before each
/// segment that it has. Only when it has run out of WAL does it ask for the same segment again.
/// Thread-safe.
final class WalWait {
    private @Nullable OsProcess startup;

    /// The last request for the furthest segment.
    private OpenWal.@Nullable Request furthest;

    private int repetitions;

    /// Recovery reads the checkpoint record, goes back to the redo point, and comes to the record
    /// again.
    private boolean wentBack;

    /// Takes a sample of the startup process.
    synchronized boolean isWaiting(OsProcess process) {
        if (!process.equals(startup)) {
            startup = process;
            furthest = null;
        }
        OpenWal.Request request = OpenWal.request(process);
        if (request != null) {
            record(request);
        }
        return process.isSleeping() && (process.listedChildren().isEmpty() || repeats());
    }

    synchronized void record(OpenWal.Request request) {
        OpenWal.Request before = furthest;
        int order =
                before == null
                        ? 1
                        : OpenWal.BY_POSITION.compare(request.segment(), before.segment());
        if (before == null || order > 0) {
            furthest = request;
            repetitions = 0;
            wentBack = false;
        } else if (order < 0) {
            wentBack = true;
        } else if (request.segment().equals(before.segment()) && !request.equals(before)) {
            furthest = request;
            repetitions++;
        }
    }

    synchronized boolean repeats() {
        return furthest != null && repetitions > (wentBack ? 1 : 0);
    }
}
