package io.tamada.client;

import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/// The conditions and the time of a restart.
///
/// @param pendingOnly only if a changed parameter needs it
/// @param olderThan only if PostgreSQL is older than this version, such as `17.2`; null for any
/// @param at when it is to happen; null for now
public record RestartOptions(
        boolean pendingOnly, @Nullable String olderThan, @Nullable OffsetDateTime at) {

    /// Now, without conditions.
    public static final RestartOptions NOW = new RestartOptions(false, null, null);

    /// Only if a changed parameter needs it.
    public RestartOptions ifPending() {
        return new RestartOptions(true, olderThan, at);
    }

    /// Only if PostgreSQL is older than this version.
    public RestartOptions ifOlderThan(String version) {
        return new RestartOptions(pendingOnly, version, at);
    }

    /// The same at a later time.
    public RestartOptions scheduledAt(OffsetDateTime time) {
        return new RestartOptions(pendingOnly, olderThan, time);
    }
}
