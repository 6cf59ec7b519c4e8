package io.tamada.node;

/// A node can't start or reload. The message says what is wrong and what to do.
public final class NodeException extends Exception {

    private static final long serialVersionUID = 1L;

    NodeException(String message) {
        super(message);
    }

    NodeException(String message, Throwable cause) {
        super(message, cause);
    }
}
