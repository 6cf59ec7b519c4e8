package io.tamada.agent;

import io.tamada.ha.port.PlatformThreads;
import java.time.Duration;

/// Runs the garbage collector when the heap has grown, to keep the agent's memory use low. The
/// launcher's heap limit allows for the largest dynamic configuration, and the serial collector
/// would fill all of it before it collects.
final class HeapTrimmer {

    /// The heap use that triggers a collection. It is several times the live data of an ordinary
    /// agent.
    private static final long ORDINARY_BYTES = 48 << 20;

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private HeapTrimmer() {}

    static void start() {
        PlatformThreads.start("heap", HeapTrimmer::run);
    }

    private static void run() {
        long limit = ORDINARY_BYTES;
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                if (used() > limit) {
                    System.gc();
                    limit = Math.max(ORDINARY_BYTES, 2 * used());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
