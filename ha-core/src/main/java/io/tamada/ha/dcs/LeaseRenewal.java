package io.tamada.ha.dcs;

import java.time.Duration;

/// A request to renew a lease.
///
/// @param held the last grant
/// @param ttl the new duration; a changed `ttl` setting takes effect with a renewal
public record LeaseRenewal(LeaseGrant held, Duration ttl) {}
