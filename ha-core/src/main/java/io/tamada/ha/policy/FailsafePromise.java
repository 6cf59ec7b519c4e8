package io.tamada.ha.policy;

import io.tamada.ha.port.PeerClient.FailsafePing;

/// Consent that this member gave to a primary to keep running without the DCS.
///
/// @param atNanos when it was given, on the local clock
/// @param untilNanos until when this member supports no other candidate
public record FailsafePromise(FailsafePing ping, long atNanos, long untilNanos) {}
