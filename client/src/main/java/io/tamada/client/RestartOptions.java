package io.tamada.client;

import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/// The conditions and the time of a restart.
///
/// @param pendingOnly restart only if the member has a pending restart
/// @param olderThan restart only if PostgreSQL is older than this version, such as `17.2`; null for
///   any version
/// @param at the scheduled time; null to restart immediately
public record RestartOptions(
        boolean pendingOnly, @Nullable String olderThan, @Nullable OffsetDateTime at) {

    /// An immediate, unconditional restart.
    public static final RestartOptions NOW = new RestartOptions(false, null, null);

    /// Returns a copy that restarts only if the member has a pending restart.
    public RestartOptions ifPending() {
        return new RestartOptions(true, olderThan, at);
    }

    /// Returns a copy that restarts only if PostgreSQL is older than this version.
    public RestartOptions ifOlderThan(String version) {
        return new RestartOptions(pendingOnly, version, at);
    }

    /// Returns a copy that is scheduled for the given time.
    public RestartOptions scheduledAt(OffsetDateTime time) {
        return new RestartOptions(pendingOnly, olderThan, time);
    }
}
