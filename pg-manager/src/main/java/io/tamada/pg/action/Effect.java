package io.tamada.pg.action;

import java.util.List;

/// A drop, kill or deletion that is ready to run. Only [Actions] runs it.
///
/// @param <E> the exception that it may throw
@FunctionalInterface
public interface Effect<E extends Exception> {

    /// Returns the affected slots, processes or paths; empty if there was nothing to do.
    List<String> run() throws E;
}
