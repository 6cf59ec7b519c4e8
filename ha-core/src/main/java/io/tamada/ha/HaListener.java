package io.tamada.ha;

/// Receives events in order on the engine thread, and must return immediately. Exceptions are
/// logged and ignored.
@FunctionalInterface
public interface HaListener {

    void on(HaEvent event);
}
