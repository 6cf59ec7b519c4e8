package io.tamada.ha.dcs;

import java.time.Duration;

/// The properties of a DCS that the engine depends on. The engine never checks the name of a
/// backend.
///
/// @param atomicSnapshot whether one read returns a consistent snapshot of all keys
/// @param expiry who determines that a lease has expired
/// @param shortestTtl the minimum lease duration
/// @param ttlStep granted durations are multiples of this
/// @param pushesChanges whether the DCS pushes changes; otherwise a watch polls
/// @param raceNeedsSettling has no effect; pass false
public record DcsCapabilities(
        boolean atomicSnapshot,
        Expiry expiry,
        Duration shortestTtl,
        Duration ttlStep,
        boolean pushesChanges,
        boolean raceNeedsSettling) {

    public enum Expiry {
        /// The DCS expires leases by its own clock, so all members see the same result.
        STORE,
        /// Each member measures the ttl from the time it saw the record change.
        OBSERVERS
    }
}
