package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;

/// Keeps the consensus library from taking over SIGUSR2.
///
/// The JVM suspends threads with that signal, for example for Flight Recorder. The library's
/// handler would write diagnostic files each time instead. It installs the handler when its node
/// class is initialized, and has no option to prevent that.
final class LibrarySignal {

    private static boolean loaded;

    private LibrarySignal() {}

    /// Initializes the library's node class, and then restores the previous signal handler. Uses
    /// reflection, because the compiler warns about `sun.misc.Signal`.
    static synchronized void keepHandler() {
        if (loaded) {
            return;
        }
        loaded = true;
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Method handle = signal.getMethod("handle", signal, handler);
            Object usr2 = signal.getConstructor(String.class).newInstance("USR2");
            Object before = handle.invoke(null, usr2, handler.getField("SIG_IGN").get(null));
            try {
                MethodHandles.lookup().ensureInitialized(NodeImpl.class);
            } finally {
                handle.invoke(null, usr2, before);
            }
        } catch (ReflectiveOperationException _) {
            // Without `sun.misc.Signal`, the library cannot install a handler either.
        }
    }
}
