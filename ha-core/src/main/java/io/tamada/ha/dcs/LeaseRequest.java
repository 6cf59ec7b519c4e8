package io.tamada.ha.dcs;

import io.tamada.ha.model.MemberName;
import java.time.Duration;

/// A request for the leader key.
///
/// @param ttl how long the lease lasts without renewal
/// @param mode how to treat an existing key
public record LeaseRequest(MemberName holder, Duration ttl, Mode mode) {

    public enum Mode {
        /// Succeeds only if the key is free. This atomic step decides every leader race.
        IF_FREE,
        /// Overwrites an existing key. Used only at the end of a bootstrap, which `/initialize`
        /// protects.
        TAKE
    }
}
