package io.tamada.node;

import io.tamada.configuration.LocalConfiguration;
import java.io.IOException;

/// Hooks for a program that manages the whole process, as `tamada` does: its log and its service
/// manager. Most applications need none.
public interface NodeHost {

    /// Does nothing.
    NodeHost NONE = new NodeHost() {};

    /// A valid configuration is about to take effect, at the start and at each reload.
    ///
    /// @throws IOException to refuse it
    default void configure(LocalConfiguration configuration) throws IOException {}

    /// A reload begins.
    default void reloading() {}

    /// The node has started, or a reload has ended.
    default void ready() {}

    /// The shutdown begins.
    default void stopping() {}

    /// How many log records wait to be written, for the REST API.
    default int logQueueSize() {
        return 0;
    }

    /// How many log records were dropped, for the REST API.
    default long logRecordsLost() {
        return 0;
    }
}
