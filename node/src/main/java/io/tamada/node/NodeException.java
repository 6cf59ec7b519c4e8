package io.tamada.node;

/// Thrown when a node cannot start or reload. The message gives the cause and the fix.
public final class NodeException extends Exception {

    private static final long serialVersionUID = 1L;

    public NodeException(String message) {
        super(message);
    }

    public NodeException(String message, Throwable cause) {
        super(message, cause);
    }
}
