package io.tamada.rest.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import org.jspecify.annotations.Nullable;

/// Reads the input of one connection as lines and blocks.
///
/// The buffer is small because every idle connection keeps one.
final class HttpInput {

    private static final int BUFFER_BYTES = 1024;

    private final InputStream in;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int start;
    private int end;

    static final class LineTooLongException extends ProtocolException {
        private static final long serialVersionUID = 1;

        LineTooLongException() {
            super("too many bytes outside the body; the limit is " + RequestHead.BYTES_MAX);
        }
    }

    HttpInput(InputStream in) {
        this.in = in;
    }

    /// Whether bytes have been received and not yet consumed.
    boolean hasBuffered() {
        return start < end;
    }

    /// Waits for a byte, and leaves it unread.
    ///
    /// @return false at the end of the input
    boolean await() throws IOException {
        if (start == end) {
            start = 0;
            end = Math.max(0, in.read(buffer));
        }
        return start < end;
    }

    /// Reads a line that ends with CRLF, or with a bare LF as some scripts send.
    ///
    /// @return the line without its terminator, decoded as ISO 8859-1; null at the end of the input
    /// @throws ProtocolException if the line is too long or contains a CR or NUL
    @Nullable String line(int bytesMax) throws IOException {
        StringBuilder line = new StringBuilder(64);
        boolean afterCr = false;
        while (await()) {
            int next = buffer[start++] & 0xFF;
            if (next == '\n') {
                return line.toString();
            }
            if (afterCr || next == 0) {
                throw new ProtocolException("a line contains a control character");
            }
            afterCr = next == '\r';
            if (!afterCr && line.append((char) next).length() > bytesMax) {
                throw new LineTooLongException();
            }
        }
        if (line.isEmpty() && !afterCr) {
            return null;
        }
        throw new EOFException("unexpected end of input in a line");
    }

    /// Copies exactly this many bytes.
    void copy(long bytes, OutputStream to) throws IOException {
        long left = bytes;
        while (left > 0) {
            if (!await()) {
                throw new EOFException("the connection was closed before the end of the body");
            }
            int part = (int) Math.min(left, end - start);
            to.write(buffer, start, part);
            start += part;
            left -= part;
        }
    }
}
