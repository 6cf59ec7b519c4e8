package io.tamada.node;

import io.tamada.ha.port.PlatformThreads;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/// Runs the application's calls on platform threads of the node, while the caller waits.
///
/// The caller may be a virtual thread. A virtual thread that is not scheduled while it holds or
/// waits for a lock of the node would block the HA loop. Also, the threads that libraries start
/// would inherit the caller's priority and thread-local values.
final class ApiThreads {

    private static final int MAX_CONCURRENT_CALLS = 8;

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_CALLS);

    interface Call<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    interface UninterruptibleCall<T, E extends Exception> {
        T run() throws E;
    }

    /// Runs a call and returns its result. If the caller is interrupted, the call is interrupted
    /// too, and the caller still waits for it to end.
    <T, E extends Exception> T call(Class<E> failure, Call<T, E> call)
            throws E, InterruptedException {
        try {
            return await(call::run);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof InterruptedException interrupted) {
                boolean _ = Thread.interrupted();
                throw interrupted;
            }
            throw cause(e, failure);
        }
    }

    /// Like [#call], for a call that reports an interrupt by leaving the interrupt flag set.
    <T, E extends Exception> T callUninterruptibly(Class<E> failure, UninterruptibleCall<T, E> call)
            throws E {
        try {
            return await(call::run);
        } catch (ExecutionException e) {
            throw cause(e, failure);
        }
    }

    private <T> T await(Callable<T> call) throws ExecutionException {
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = start(task);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException _) {
                    interrupted = true;
                    thread.interrupt();
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Thread start(FutureTask<?> task) {
        permits.acquireUninterruptibly();
        try {
            return PlatformThreads.start(
                    "api",
                    () -> {
                        task.run();
                        permits.release();
                    });
        } catch (OutOfMemoryError e) {
            permits.release();
            throw e;
        }
    }

    private static <E extends Exception> E cause(ExecutionException failed, Class<E> checked) {
        return switch (failed.getCause()) {
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case null -> throw new IllegalStateException(failed);
            case Throwable e -> checked.cast(e);
        };
    }
}
