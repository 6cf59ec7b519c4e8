package io.tamada.rest.http;

import java.util.concurrent.Semaphore;

/// Limits the number of TLS handshakes that compute at a time.
///
/// A handshake takes milliseconds of CPU time. Hundreds of them at once would delay the threads
/// that renew the leader lease.
final class HandshakeLimiter {

    private static final int AT_ONCE_MAX = 2;

    private final Semaphore permits = new Semaphore(AT_ONCE_MAX, true);

    /// Only one new handshake at a time waits for a permit, so that the handshakes in progress
    /// finish in time.
    private final Semaphore newcomer = new Semaphore(1, true);

    void acquireFirst() throws InterruptedException {
        newcomer.acquire();
        try {
            permits.acquire();
        } finally {
            newcomer.release();
        }
    }

    void acquireAgain() throws InterruptedException {
        permits.acquire();
    }

    void release() {
        permits.release();
    }
}
