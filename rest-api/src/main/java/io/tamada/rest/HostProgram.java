package io.tamada.rest;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The program that a member runs in, as far as its REST interface has to do with it.
@FunctionalInterface
public interface HostProgram {

    /// Reads the configuration again. Must return within a few seconds.
    void reload();

    /// Another group of a cluster that Citus spreads over several says what its leader is about to
    /// do. Returns when this member is prepared for it, which may take as long as the event allows.
    ///
    /// @param event as it came
    default void groupEvent(Map<String, @Nullable Object> event) throws InterruptedException {}

    /// The leader is about to stop its server. Returns when this member's connection poolers are
    /// paused, or their timeout is over.
    ///
    /// @return false when transactions are still running
    default boolean pausePoolers(String leader) throws InterruptedException {
        return true;
    }

    /// The leader's server runs again, or was not stopped.
    default void resumePoolers() throws InterruptedException {}

    /// Whether the installed PostgreSQL differs from the one that is running, as after a minor
    /// upgrade.
    default boolean isServerOutdated() {
        return false;
    }

    /// How many records of the log wait to be written.
    default int logQueueSize() {
        return 0;
    }

    /// How many records of the log were dropped since the start, because too many waited.
    default long logRecordsLost() {
        return 0;
    }
}
