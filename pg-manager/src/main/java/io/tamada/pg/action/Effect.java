package io.tamada.pg.action;

import java.util.List;

/// A drop, kill or deletion that is ready to run. Only [Actions] runs it.
///
/// @param <E> how it fails
@FunctionalInterface
public interface Effect<E extends Exception> {

    /// Returns what it has affected, such as slots, processes or paths; empty if there was nothing
    /// to do.
    List<String> run() throws E;
}
