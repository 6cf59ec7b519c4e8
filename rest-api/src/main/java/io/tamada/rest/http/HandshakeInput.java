package io.tamada.rest.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;

/// The stream from which TLS reads a client's bytes. During the handshake, the thread holds a
/// permit of [HandshakeLimiter] while it computes, and releases it while it waits for the client.
final class HandshakeInput extends FilterInputStream {

    private final HandshakeLimiter limiter;
    private boolean handshaking = true;
    private boolean hasPermit;
    private boolean begun;

    HandshakeInput(InputStream in, HandshakeLimiter limiter) {
        super(in);
        this.limiter = limiter;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        if (!handshaking || (hasPermit && in.available() > 0)) {
            return in.read(to, offset, length);
        }
        releasePermit();
        int count = in.read(to, offset, length);
        try {
            if (begun) {
                limiter.acquireAgain();
            } else {
                limiter.acquireFirst();
            }
        } catch (InterruptedException _) {
            throw new InterruptedIOException("the TLS handshake timed out");
        }
        begun = true;
        hasPermit = true;
        return count;
    }

    /// Call this when the handshake has succeeded or failed.
    void endHandshake() {
        handshaking = false;
        releasePermit();
    }

    private void releasePermit() {
        if (hasPermit) {
            hasPermit = false;
            limiter.release();
        }
    }
}
