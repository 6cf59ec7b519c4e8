package io.tamada.ha.policy;

import io.tamada.ha.model.Revision;

/// An initialize key for which no member appears to be bootstrapping.
///
/// @param sinceNanos when this was first observed
public record IdleClaim(Revision claim, long sinceNanos) {}
