package io.tamada.dcs.raft.log;

import java.io.IOException;

/// Thrown when the log on disk has damage that a crash cannot explain. Acknowledged entries may be
/// lost.
public final class CorruptLogException extends IOException {

    private static final long serialVersionUID = 1;

    CorruptLogException(String message) {
        super(message);
    }
}
