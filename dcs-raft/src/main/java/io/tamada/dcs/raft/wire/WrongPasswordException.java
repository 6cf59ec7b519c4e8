package io.tamada.dcs.raft.wire;

import java.io.IOException;

/// Thrown when the peer does not know the group's password or uses another protocol.
public final class WrongPasswordException extends IOException {

    private static final long serialVersionUID = 1;

    WrongPasswordException(String message) {
        super(message);
    }
}
