package io.tamada.agent;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;

/// Handles the signals for shutdown (TERM, INT) and reload (HUP).
///
/// A shutdown hook cannot distinguish HUP from TERM, and exits with a nonzero code after a clean
/// shutdown. The JDK keeps `sun.misc.Signal` in the module `jdk.unsupported` for this purpose. It
/// is called by reflection, because the compiler warning about it cannot be suppressed.
final class Signals {

    private Signals() {}

    /// Installs the handlers, which run on a JVM thread.
    ///
    /// @param stop receives the signal name
    /// @return false if this JVM does not support it; signals then keep their default action
    static boolean handle(Consumer<String> stop, Runnable reload) {
        try {
            on("TERM", () -> stop.accept("TERM"));
            on("INT", () -> stop.accept("INT"));
            on("HUP", reload);
            return true;
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    /// The proxy uses identity equality.
    @SuppressWarnings("ReferenceEquality")
    private static void on(String name, Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        InvocationHandler calls =
                (proxy, method, arguments) ->
                        switch (method.getName()) {
                            case "handle" -> {
                                action.run();
                                yield null;
                            }
                            case "equals" -> proxy == arguments[0];
                            case "hashCode" -> System.identityHashCode(proxy);
                            default -> name;
                        };
        Object proxy =
                Proxy.newProxyInstance(
                        Signals.class.getClassLoader(), new Class<?>[] {handler}, calls);
        Object which = signal.getConstructor(String.class).newInstance(name);
        Method handle = signal.getMethod("handle", signal, handler);
        // The JVM installs no handler for a signal that was ignored at startup, as under nohup. An
        // ignored INT stays ignored, which shields a background job from Ctrl-C.
        if (handle.invoke(null, which, proxy) == handler.getField("SIG_IGN").get(null)
                && !name.equals("INT")
                && ProcessState.stopIgnoring((int) signal.getMethod("getNumber").invoke(which))) {
            handle.invoke(null, which, proxy);
        }
    }
}
