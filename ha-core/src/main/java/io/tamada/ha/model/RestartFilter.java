package io.tamada.ha.model;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The conditions and timeout of a restart. All conditions must hold.
///
/// @param role restart only if the member has this role
/// @param belowVersion restart only if the server version is lower than this, for example `15.4`
/// @param onlyPending restart only if a parameter change requires it
/// @param timeout overrides `primary_start_timeout` for this start
public record RestartFilter(
        @Nullable MemberRole role,
        @Nullable String belowVersion,
        boolean onlyPending,
        @Nullable Duration timeout) {

    public static final RestartFilter NONE = new RestartFilter(null, null, false, null);

    /// Whether there are no conditions.
    public boolean isUnconditional() {
        return role == null && belowVersion == null && !onlyPending;
    }
}
