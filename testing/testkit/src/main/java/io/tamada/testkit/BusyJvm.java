package io.tamada.testkit;

import io.tamada.testkit.internal.Eventually;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import jdk.management.VirtualThreadSchedulerMXBean;

/// Occupies all carriers of virtual threads and all threads of the common pool until it is closed,
/// as an application's long computations do. It uses no CPU time.
///
/// A test that needs either must not run at the same time.
public final class BusyJvm implements AutoCloseable {

    private final CountDownLatch closed = new CountDownLatch(1);

    private BusyJvm() {}

    /// Starts the tasks, and returns when all of those threads are occupied.
    public static BusyJvm start() {
        int carriers =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                        .getParallelism();
        int pooled = ForkJoinPool.getCommonPoolParallelism();
        BusyJvm busy = new BusyJvm();
        CountDownLatch pinned = new CountDownLatch(carriers);
        CountDownLatch taken = new CountDownLatch(pooled);
        // The second half is for spare threads, which a pool may have added earlier.
        for (int i = 0; i < 2 * carriers; i++) {
            Thread.startVirtualThread(() -> busy.pin(pinned));
        }
        for (int i = 0; i < 2 * pooled; i++) {
            ForkJoinPool.commonPool().execute(() -> busy.block(taken));
        }
        try {
            Eventually.await(
                    "all carriers and the common pool are occupied",
                    () -> pinned.getCount() == 0 && taken.getCount() == 0);
        } catch (AssertionError e) {
            busy.close();
            throw e;
        }
        return busy;
    }

    /// Blocks a carrier thread. It blocks inside a class loader, because the JVM calls that from
    /// native code, where a virtual thread cannot leave its carrier.
    private void pin(CountDownLatch begun) {
        ClassLoader blocking =
                new ClassLoader(null) {
                    @Override
                    protected Class<?> findClass(String name) throws ClassNotFoundException {
                        block(begun);
                        throw new ClassNotFoundException(name);
                    }
                };
        try {
            var _ = Class.forName("Missing", false, blocking);
        } catch (ClassNotFoundException _) {
            // Closed.
        }
    }

    private void block(CountDownLatch begun) {
        begun.countDown();
        try {
            closed.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
