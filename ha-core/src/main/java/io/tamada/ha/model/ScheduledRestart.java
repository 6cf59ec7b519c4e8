package io.tamada.ha.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A scheduled restart of one member.
///
/// @param filter the conditions of the restart
/// @param at the scheduled time
/// @param postmasterStart the server's start time when the restart was scheduled; the restart is
///   cancelled if this changes
public record ScheduledRestart(
        RestartFilter filter, Instant at, @Nullable Instant postmasterStart) {}
