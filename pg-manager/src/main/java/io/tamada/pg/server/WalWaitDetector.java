package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import org.jspecify.annotations.Nullable;

/// Detects that a startup process is waiting because it has replayed all available WAL.
///
/// With a slow archive it is nearly always waiting for `restore_command`, which it runs even for
/// segments that it has locally. But it requests the same segment again only when it has run out of
/// WAL. Thread-safe.
final class WalWaitDetector {
    private @Nullable OsProcess startup;

    /// The last request for the furthest segment.
    private OpenWal.@Nullable Request furthest;

    private int repetitions;

    /// Whether an earlier segment was requested. One repetition is then normal: recovery reads the
    /// checkpoint record, goes back to the redo point, and reaches the record again.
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
