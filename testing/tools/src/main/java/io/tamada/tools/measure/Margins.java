package io.tamada.tools.measure;

import io.tamada.tools.Screen;
import io.tamada.tools.StepFailed;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/// Measures how long before its lease expires in the DCS a primary acknowledges its last write, for
/// each fencing mechanism.
final class Margins {

    private static final Duration LOOK_EVERY = Duration.ofMillis(20);

    /// A primary that still acknowledges writes this long after the expiry counts as unfenced.
    private static final Duration UNFENCED = Duration.ofSeconds(2);

    private Margins() {}

    /// Runs three primaries concurrently, because each must wait for a whole lease.
    ///
    /// @param stem the common prefix of their directories
    static void measure(Contender contender, Path stem, Benchmark.Programs programs, Screen screen)
            throws IOException, InterruptedException {
        screen.title(contender.title() + ": fencing margins");
        try (LonePrimary engine =
                        new LonePrimary(contender, Path.of(stem + "-engine"), programs, false);
                LonePrimary guard =
                        new LonePrimary(contender, Path.of(stem + "-guard"), programs, false);
                LonePrimary watchdog =
                        new LonePrimary(contender, Path.of(stem + "-watchdog"), programs, true)) {
            Map<Measure, LonePrimary> all =
                    Map.of(
                            Measure.ENGINE_MARGIN,
                            engine,
                            Measure.GUARD_MARGIN,
                            guard,
                            Measure.WATCHDOG_MARGIN,
                            watchdog);
            for (LonePrimary primary : all.values()) {
                primary.start(screen);
            }
            // Lets each agent complete a regular HA cycle.
            Thread.sleep(Duration.ofSeconds(contender.timings().loopWait() + 1L));
            engine.cutFromStore();
            guard.freezeAgent();
            watchdog.freezeAgent();
            Map<Measure, Long> held =
                    lastHeld(all, Duration.ofSeconds(3L * contender.timings().ttl()));
            Thread.sleep(UNFENCED.plusSeconds(1));
            held.forEach((measure, nanos) -> {
                long margin = nanos - all.get(measure).lastAcknowledgedNanos();
                contender.measured(
                        measure,
                        margin < -UNFENCED.toNanos() ? Double.NEGATIVE_INFINITY : margin / 1e9);
            });
        }
    }

    /// Waits until all leases have expired.
    ///
    /// @return when each lease was last known to be held, so that no margin is overstated
    private static Map<Measure, Long> lastHeld(Map<Measure, LonePrimary> all, Duration atMost)
            throws IOException, InterruptedException {
        Map<Measure, Long> held = new EnumMap<>(Measure.class);
        long end = System.nanoTime() + atMost.toNanos();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            for (boolean some = true; some; Thread.sleep(LOOK_EVERY)) {
                if (System.nanoTime() - end > 0) {
                    throw new StepFailed(
                            "a lease has not expired within " + atMost.toSeconds() + " s");
                }
                some = false;
                for (Map.Entry<Measure, LonePrimary> each : all.entrySet()) {
                    long asked = System.nanoTime();
                    if (each.getValue().hasLease(http)) {
                        held.put(each.getKey(), asked);
                        some = true;
                    }
                }
            }
        }
        if (held.size() < all.size()) {
            throw new StepFailed("a primary had no lease before the fault");
        }
        return held;
    }
}
