package io.tamada.ha.dcs;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import java.time.Duration;

/// A backend's confirmation that it granted the leader key. It carries no expiry time;
/// [io.tamada.ha.dcs.internal.LeaseKeeper] derives a [HeldLease] from it.
///
/// @param holder the owner
/// @param revision the version of the leader key
/// @param session the backend's identifier of the lease or session
/// @param ttl the granted duration, which may be longer than requested
public record LeaseGrant(MemberName holder, Revision revision, String session, Duration ttl) {}
