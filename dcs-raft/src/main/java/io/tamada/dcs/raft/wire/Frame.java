package io.tamada.dcs.raft.wire;

import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/// One message on a connection.
///
/// @param request false for the response to the request with this ID
/// @param id assigned by the sender of the request
/// @param type the message type of the body; see [Messages]
@SuppressWarnings("ArrayRecordComponent") // never compared
record Frame(boolean request, long id, int type, byte[] body) {

    static final int HEAD = 1 + 8 + 1;

    /// The maximum frame size in bytes. A batch of log entries is at most a quarter of it.
    static final int MAX = 8 << 20;

    byte[] bytes() {
        return ByteBuffer.allocate(HEAD + body.length)
                .put((byte) (request ? 1 : 0))
                .putLong(id)
                .put((byte) type)
                .put(body)
                .array();
    }

    /// Reads the next frame of a connection: its length and its encrypted bytes.
    ///
    /// @param hasMemoryFor decides whether a body of the given size may be read; called before
    ///   memory is allocated for it
    static Frame read(DataInput in, FrameCipher cipher, IntPredicate hasMemoryFor)
            throws IOException {
        int length = in.readInt();
        if (length < HEAD + FrameCipher.TAG || length > MAX + FrameCipher.TAG) {
            throw new IOException("invalid frame length: " + length + " bytes");
        }
        if (!hasMemoryFor.test(length - HEAD - FrameCipher.TAG)) {
            throw new IOException("no room for a frame of " + length + " bytes");
        }
        byte[] sealed = new byte[length];
        in.readFully(sealed);
        return of(cipher.next(sealed));
    }

    static Frame of(byte[] bytes) throws IOException {
        if (bytes.length < HEAD) {
            throw new IOException("invalid frame length: " + bytes.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        boolean request = in.get() == 1;
        long id = in.getLong();
        int type = in.get();
        byte[] body = new byte[in.remaining()];
        in.get(body);
        return new Frame(request, id, type, body);
    }
}
