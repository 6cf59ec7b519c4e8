package io.tamada.ha;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An event on a member. New event types may be added in any release, so keep a default branch in a
/// switch.
public sealed interface HaEvent {

    Instant at();

    record RoleChanged(Instant at, MemberRole before, MemberRole after) implements HaEvent {}

    record StateChanged(Instant at, PostgresState before, PostgresState after) implements HaEvent {}

    /// The leader changed.
    ///
    /// @param leader the new leader; null if the cluster has none
    record LeaderChanged(Instant at, @Nullable MemberName leader) implements HaEvent {}

    record LeaseAcquired(Instant at) implements HaEvent {}

    record LeaseLost(Instant at, String why) implements HaEvent {}

    record TaskEnded(Instant at, String title, String result) implements HaEvent {}

    /// A different rule made the latest decision.
    record Decided(Instant at, String rule, String decision) implements HaEvent {}

    /// The effective dynamic configuration changed.
    record ConfigChanged(Instant at, io.tamada.ha.model.ClusterSettings settings)
            implements HaEvent {}

    /// The published role or state of a member changed. Also sent for the local member.
    ///
    /// @param role the published role; null if the member has left
    /// @param state the published state, or `streaming` for a streaming standby; null if the member
    ///   has left
    record MemberChanged(Instant at, MemberName name, @Nullable String role, @Nullable String state)
            implements HaEvent {}

    record StoreSilent(Instant at, String problem) implements HaEvent {}

    record StoreBack(Instant at) implements HaEvent {}
}
