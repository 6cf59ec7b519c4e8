package io.tamada.rest;

import java.time.Instant;

/// The result of reading another member's clock.
public sealed interface PeerClock {

    /// The time of the response on the member's clock, with a resolution of one second.
    record Shows(Instant at) implements PeerClock {}

    /// The member did not respond in time, or its response had no date.
    record ClockUnknown(String problem) implements PeerClock {}
}
