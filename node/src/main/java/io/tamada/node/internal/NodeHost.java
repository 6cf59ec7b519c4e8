package io.tamada.node.internal;

import io.tamada.configuration.LocalConfiguration;
import java.io.IOException;

/// Hooks for an application that manages the whole process, including logging and service manager
/// notifications, as `tamada` does. Most applications do not need them.
public interface NodeHost {

    /// Does nothing.
    NodeHost NONE = new NodeHost() {};

    /// Called before a valid configuration takes effect, at startup and on each reload.
    ///
    /// @throws IOException to reject the configuration
    default void configure(LocalConfiguration configuration) throws IOException {}

    /// Called when a reload starts.
    default void reloading() {}

    /// Called when the node has started or a reload has finished.
    default void ready() {}

    /// Called when the shutdown starts.
    default void stopping() {}

    /// Returns the number of queued log records, for the REST API.
    default int logQueueSize() {
        return 0;
    }

    /// Returns the number of dropped log records, for the REST API.
    default long logRecordsLost() {
        return 0;
    }
}
