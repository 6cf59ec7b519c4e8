package io.tamada.ha;

/// Receives events in order and one at a time, on a thread of the engine, and must return
/// immediately. Exceptions are logged and ignored.
@FunctionalInterface
public interface HaListener {

    void on(HaEvent event);
}
