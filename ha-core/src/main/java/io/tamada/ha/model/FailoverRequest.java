package io.tamada.ha.model;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What an operator asked for in the `/failover` key.
public sealed interface FailoverRequest {

    /// Promote this candidate whoever leads, or if nobody does; data loss is accepted.
    record Failover(MemberName candidate) implements FailoverRequest {}

    /// Move the role away from `leader`, to `candidate` or to whoever is best.
    ///
    /// @param scheduledAt null for "now"
    /// @param maxGap how long clients may wait for the candidate to have everything; when it hasn't
    ///   by then, the old leader goes on. Null for as long as the shutdown takes and
    ///   `retry_timeout` after it.
    record Switchover(
            MemberName leader,
            @Nullable MemberName candidate,
            @Nullable Schedule scheduledAt,
            @Nullable Duration maxGap)
            implements FailoverRequest {

        public Switchover(
                MemberName leader, @Nullable MemberName candidate, @Nullable Schedule scheduledAt) {
            this(leader, candidate, scheduledAt, null);
        }
    }

    /// A moment as the operator wrote it, kept to the letter for display, and what it means.
    ///
    /// @param instant null when the text can't be understood
    record Schedule(String text, @Nullable Instant instant) {}

    default @Nullable MemberName target() {
        return switch (this) {
            case Failover(MemberName to) -> to;
            case Switchover(_, MemberName to, _, _) -> to;
        };
    }
}
