package io.tamada.operations.plan;

import org.jspecify.annotations.Nullable;

/// A member that a switchover or a failover could promote.
///
/// @param allowed false if it is tagged `nofailover`
/// @param lagBytes how much WAL it lacks of the most that any member is known to have had; null if
///   it does not respond
/// @param losesMore whether a failover to it can lose commits that the best candidate has
/// @param summary its lag and the objections to it, as a phrase that follows its name, such as `has
///   all known WAL`
public record Candidate(
        String name, boolean allowed, @Nullable Long lagBytes, boolean losesMore, String summary) {}
