package io.tamada.rest.http;

import java.util.concurrent.Semaphore;

/// An amount of heap that requests share. It never waits: a request that does not fit is refused.
public final class MemoryPool {

    private final int capacity;
    private final Semaphore free;

    public MemoryPool(int bytes) {
        capacity = bytes;
        free = new Semaphore(bytes);
    }

    /// Returns an empty share.
    public Share share() {
        return new Share();
    }

    /// The bytes of one request. Not thread-safe.
    public final class Share implements AutoCloseable {
        private int held;

        private Share() {}

        /// Grows the share to this size, or to the whole pool if that is smaller.
        ///
        /// @return false if other requests hold too much; the share is then unchanged
        public boolean growTo(long bytes) {
            int more = (int) Math.min(bytes, capacity) - held;
            if (more > 0) {
                if (!free.tryAcquire(more)) {
                    return false;
                }
                held += more;
            }
            return true;
        }

        @Override
        public void close() {
            free.release(held);
            held = 0;
        }
    }
}
