package io.tamada.ha.policy;

import java.time.Duration;

/// Arithmetic that [Duration] lacks.
public final class Durations {

    private Durations() {}

    public static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }
}
