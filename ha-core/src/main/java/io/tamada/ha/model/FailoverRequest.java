package io.tamada.ha.model;

import io.tamada.ha.model.internal.Sites;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An operator's request in the `/failover` key.
public sealed interface FailoverRequest {

    /// Promote the candidate regardless of the current leader, if any. Data loss is accepted.
    record Failover(MemberName candidate) implements FailoverRequest {}

    /// Move the leader role from `leader` to `candidate`, or to the best candidate.
    ///
    /// @param candidate a member, [any member of a site][Sites#anyIn], or null for the best
    /// @param scheduledAt null for an immediate switchover
    /// @param maxGap how long clients may wait for the candidate to receive all WAL before the old
    ///   leader resumes; null for the duration of the shutdown plus `retry_timeout`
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

    /// A timestamp with its original text, which is kept for display.
    ///
    /// @param instant null if the text is not a valid timestamp
    record Schedule(String text, @Nullable Instant instant) {}

    /// Returns whether it is a switchover with a scheduled time.
    default boolean isScheduled() {
        return this instanceof Switchover switchover && switchover.scheduledAt() != null;
    }

    /// Returns the site to which a switchover goes; null unless it names one.
    default @Nullable String site() {
        return this instanceof Switchover(_, MemberName to, _, _) && to != null
                ? Sites.named(to.value())
                : null;
    }

    /// Returns the member that the request names; null for none.
    default @Nullable MemberName target() {
        return switch (this) {
            case Failover(MemberName to) -> to;
            case Switchover(_, MemberName to, _, _) -> site() == null ? to : null;
        };
    }
}
