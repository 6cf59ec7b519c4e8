package io.tamada.rest.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;

/// The stream from which TLS reads a client's bytes. During the handshake, the thread holds a permit of [HandshakeTurns] while it computes, and releases it while it waits for the client.
final class HandshakeInput extends FilterInputStream {

    private final HandshakeTurns turns;
    private boolean handshaking = true;
    private boolean hasTurn;
    private boolean begun;

    HandshakeInput(InputStream in, HandshakeTurns turns) {
        super(in);
        this.turns = turns;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        if (!handshaking || (hasTurn && in.available() > 0)) {
            return in.read(to, offset, length);
        }
        releaseTurn();
        int count = in.read(to, offset, length);
        try {
            if (begun) {
                turns.acquireAgain();
            } else {
                turns.acquireFirst();
            }
        } catch (InterruptedException _) {
            throw new InterruptedIOException("the TLS handshake timed out");
        }
        begun = true;
        hasTurn = true;
        return count;
    }

    /// Call this when the handshake has succeeded or failed.
    void endHandshake() {
        handshaking = false;
        releaseTurn();
    }

    private void releaseTurn() {
        if (hasTurn) {
            hasTurn = false;
            turns.release();
        }
    }
}
