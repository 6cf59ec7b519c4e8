package io.tamada.rest.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/// The body of one request, sent with a length or in chunks.
final class RequestBody {

    private final RequestHead head;
    private final HttpInput in;
    private boolean consumed;

    RequestBody(RequestHead head, HttpInput in) {
        this.head = head;
        this.in = in;
        this.consumed = !head.isChunked() && head.contentLength() <= 0;
    }

    /// Returns true if the body has been read completely, so that another request may follow.
    boolean isConsumed() {
        return consumed;
    }

    /// Reads the body. Call it only once.
    Request.Read read(int bytesMax) {
        if (!head.isChunked() && head.contentLength() < 0) {
            return new Request.Read.Absent();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            boolean fits =
                    head.isChunked()
                            ? chunks(bytes, bytesMax)
                            : block(head.contentLength(), bytes, bytesMax);
            if (!fits) {
                return new Request.Read.TooLong();
            }
            consumed = true;
            // Decode strictly: replacement characters would change a stored value.
            return new Request.Read.Complete(
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes.toByteArray()))
                            .toString());
        } catch (CharacterCodingException _) {
            return new Request.Read.Broken("it is not valid UTF-8");
        } catch (IOException e) {
            return new Request.Read.Broken(String.valueOf(e.getMessage()));
        }
    }

    private boolean block(long length, ByteArrayOutputStream to, int bytesMax) throws IOException {
        if (length > bytesMax - to.size()) {
            return false;
        }
        in.copy(length, to);
        return true;
    }

    private boolean chunks(ByteArrayOutputStream to, int bytesMax) throws IOException {
        for (long length = chunkLength(); length > 0; length = chunkLength()) {
            if (!block(length, to, bytesMax)) {
                return false;
            }
            if (!line(RequestHead.BYTES_MAX).isEmpty()) {
                throw new ProtocolException("a chunk is longer than its declared size");
            }
        }
        int room = RequestHead.BYTES_MAX;
        for (String trailer = line(room); !trailer.isEmpty(); trailer = line(room)) {
            room -= trailer.length();
        }
        return true;
    }

    private long chunkLength() throws IOException {
        String digits = line(RequestHead.BYTES_MAX).split(";", 2)[0].strip();
        if (!digits.matches("\\p{XDigit}{1,15}")) {
            throw new ProtocolException("the length of a chunk is not a hexadecimal number");
        }
        return Long.parseLong(digits, 16);
    }

    private String line(int bytesMax) throws IOException {
        String line = in.line(bytesMax);
        if (line == null) {
            throw new ProtocolException("the connection was closed before the last chunk");
        }
        return line;
    }
}
