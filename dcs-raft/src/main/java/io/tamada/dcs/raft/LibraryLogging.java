package io.tamada.dcs.raft;

import java.util.logging.Level;
import java.util.logging.Logger;

/// Disables the consensus library's logger unless a level is configured for it.
///
/// The library logs every routine step, and every refused connection as an error. This module logs
/// the relevant events itself.
final class LibraryLogging {

    /// A strong reference, because java.util.logging discards unreferenced loggers and their
    /// levels.
    private static final Logger LIBRARY = Logger.getLogger("com.alipay.sofa.jraft");

    private static final String OLD_CODE_WARNING = "com.google.protobuf.use_unsafe_pre22_gencode";

    private LibraryLogging() {}

    static void disableByDefault() {
        if (LIBRARY.getLevel() == null) {
            LIBRARY.setLevel(Level.OFF);
        }
        // Suppress protobuf's warning about old generated code. It concerns untrusted input, and
        // only messages from authenticated members are parsed here.
        if (System.getProperty(OLD_CODE_WARNING) == null) {
            System.setProperty(OLD_CODE_WARNING, "true");
        }
    }
}
