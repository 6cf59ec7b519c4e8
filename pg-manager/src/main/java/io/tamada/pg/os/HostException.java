package io.tamada.pg.os;

import java.io.IOException;

/// A program gave no answer, because it could not be started, timed out or was killed. A later
/// attempt may succeed.
public final class HostException extends IOException {
    private static final long serialVersionUID = 1L;

    public HostException(String problem) {
        super(problem);
    }
}
