package io.tamada.client;

import org.jspecify.annotations.Nullable;

/// The source that a standby cluster replicates from: the `standby_cluster` section of the dynamic
/// configuration. At least one of `host`, `port` and `restoreCommand` is required.
///
/// @param host the host of the remote primary; null if not set
/// @param port the port of the remote primary; null if not set
/// @param primarySlotName the replication slot on the remote primary; null for none
/// @param restoreCommand the command that fetches WAL from an archive; null for none
/// @param applicationName the `application_name` of the standby leader on the remote primary; null
///   for its member name
public record StandbySource(
        @Nullable String host,
        @Nullable Integer port,
        @Nullable String primarySlotName,
        @Nullable String restoreCommand,
        @Nullable String applicationName) {

    /// Returns a source that streams from a remote primary.
    public static StandbySource primary(String host, int port) {
        return new StandbySource(host, port, null, null, null);
    }

    /// Returns a source that restores WAL from an archive.
    public static StandbySource archive(String restoreCommand) {
        return new StandbySource(null, null, null, restoreCommand, null);
    }

    /// Returns a copy that streams from the given replication slot.
    public StandbySource withSlot(String name) {
        return new StandbySource(host, port, name, restoreCommand, applicationName);
    }

    /// Returns a copy that streams under the given `application_name`, whichever member leads.
    public StandbySource withApplicationName(String name) {
        return new StandbySource(host, port, primarySlotName, restoreCommand, name);
    }
}
