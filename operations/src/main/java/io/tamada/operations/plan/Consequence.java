package io.tamada.operations.plan;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Something that an operation costs or replaces.
///
/// @param code identifies the kind of consequence for a program, as in `commits_blocked`
/// @param message one or more sentences for people
/// @param needsConfirmation whether the user must agree to it separately from the operation
/// @param scheduledAt the time of the scheduled request that it concerns; null for none
public record Consequence(
        Severity severity,
        String code,
        String message,
        boolean needsConfirmation,
        @Nullable Instant scheduledAt) {

    /// How much a consequence matters.
    public enum Severity {
        /// It is a normal part of the operation.
        INFO,
        /// The user may not expect it.
        WARNING,
        /// Commits can be lost or blocked.
        CRITICAL
    }

    /// Creates a consequence that needs no confirmation of its own.
    public Consequence(Severity severity, String code, String message) {
        this(severity, code, message, false, null);
    }
}
