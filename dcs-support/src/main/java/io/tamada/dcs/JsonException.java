package io.tamada.dcs;

/// Thrown when a text is not the expected JSON. The message gives the error and its position, and
/// never quotes the text.
public final class JsonException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    public JsonException(String message) {
        super(message);
    }

    public JsonException(String message, Throwable cause) {
        super(message, cause);
    }
}
