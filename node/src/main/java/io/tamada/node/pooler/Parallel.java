package io.tamada.node.pooler;

import io.tamada.ha.port.PlatformThreads;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/// Runs calls at the same time. Each must have a timeout of its own.
final class Parallel {

    private Parallel() {}

    /// Whether all returned true.
    static boolean all(List<Callable<Boolean>> calls) throws InterruptedException {
        try (ExecutorService threads = PlatformThreads.pool("pgbouncer-call")) {
            return threads.invokeAll(calls).stream()
                    .allMatch(call -> call.state() == Future.State.SUCCESS && call.resultNow());
        }
    }
}
