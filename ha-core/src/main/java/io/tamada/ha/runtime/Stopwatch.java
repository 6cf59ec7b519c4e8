package io.tamada.ha.runtime;

import io.tamada.ha.TurnTimes;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;

/// Measures the time spent in each phase of the HA cycle. Used only by the engine thread.
final class Stopwatch {

    private final TimeSource time;
    private long last;
    private long cycles;
    private long observing;
    private long deciding;
    private long acting;
    private long publishing;

    Stopwatch(TimeSource time) {
        this.time = time;
    }

    void cycleStarted() {
        cycles++;
        last = time.nanos();
    }

    void observed() {
        observing += lap();
    }

    void decided() {
        deciding += lap();
    }

    void acted() {
        acting += lap();
    }

    void published() {
        publishing += lap();
    }

    private long lap() {
        long before = last;
        last = time.nanos();
        return last - before;
    }

    TurnTimes times() {
        return new TurnTimes(
                cycles,
                Duration.ofNanos(observing),
                Duration.ofNanos(deciding),
                Duration.ofNanos(acting),
                Duration.ofNanos(publishing));
    }
}
