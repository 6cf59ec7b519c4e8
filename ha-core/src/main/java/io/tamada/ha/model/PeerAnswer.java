package io.tamada.ha.model;

import org.jspecify.annotations.Nullable;

/// The response of a peer to a status request.
public sealed interface PeerAnswer {

    /// The peer responded.
    ///
    /// @param inRecovery false if the server accepts writes
    /// @param position the end of its WAL; zero if not reported
    /// @param timeline null if not reported
    /// @param watchdogFailed whether it cannot be promoted, because of an unavailable required
    ///   watchdog, a storage fault or diverged data
    /// @param leaseGeneration the lease whose end caused it to stop its WAL receiver; positions of
    ///   the same generation are final and comparable. Null if not reported, as with Patroni
    /// @param replaying whether it is still replaying the WAL it had at startup, so that it has
    ///   more WAL than its position shows
    record Answered(
            boolean inRecovery,
            Lsn position,
            @Nullable Timeline timeline,
            Tags tags,
            boolean watchdogFailed,
            @Nullable String leaseGeneration,
            boolean replaying)
            implements PeerAnswer {}

    record Silent(String reason) implements PeerAnswer {}
}
