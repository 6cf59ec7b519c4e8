package io.tamada.agent;

import io.tamada.ha.port.PlatformThreads;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;

/// Runs a full collection when the heap has grown by half, to keep the agent's memory use level.
/// The launcher's heap limit allows for the largest dynamic configuration, and the serial collector
/// would fill all of it with garbage first.
///
/// The pause of a full collection depends on the live data, which is about 12 MB.
final class HeapTrimmer {

    private HeapTrimmer() {}

    static void start() {
        PlatformThreads.start("heap", HeapTrimmer::run);
    }

    private static void run() {
        long limit = 12 << 20;
        try {
            while (true) {
                awaitCollection();
                if (used() > limit) {
                    System.gc();
                    limit = used() * 3 / 2;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits for the next collection of the young generation, in which garbage can be promoted.
    private static void awaitCollection() throws InterruptedException {
        ReferenceQueue<Object> cleared = new ReferenceQueue<>();
        Reference<Object> marker = new WeakReference<>(new Object(), cleared);
        try {
            // A marker that was itself promoted is cleared only by a full collection.
            var _ = cleared.remove(10_000);
        } finally {
            Reference.reachabilityFence(marker);
        }
    }

    private static long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
