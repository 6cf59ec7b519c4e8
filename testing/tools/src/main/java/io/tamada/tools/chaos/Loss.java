package io.tamada.tools.chaos;

import org.jspecify.annotations.NullMarked;

/// Why an acknowledged row is gone. The manual allows every reason but [#VIOLATION].
@NullMarked
public enum Loss {
    VIOLATION("in violation of a guarantee"),
    ASYNCHRONOUS("in an asynchronous failover"),
    DISCARDED("given up by the operator"),
    UNFENCED("written to a server that nothing could fence");

    private final String text;

    Loss(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}
