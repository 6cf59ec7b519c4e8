package io.tamada.dcs.zookeeper;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Disables the ZooKeeper and Curator loggers unless a level is configured for them. They log every
/// connection in detail, and every refused connection as an error.
final class LibraryLogging {

    /// Strong references, because java.util.logging discards unreferenced loggers and their levels.
    private static final List<Logger> LIBRARIES =
            List.of(
                    Logger.getLogger("org.apache.zookeeper"),
                    Logger.getLogger("org.apache.curator"));

    private LibraryLogging() {}

    static void disableByDefault() {
        for (Logger library : LIBRARIES) {
            if (library.getLevel() == null) {
                library.setLevel(Level.OFF);
            }
        }
    }
}
