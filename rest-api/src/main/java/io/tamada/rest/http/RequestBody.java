package io.tamada.rest.http;

import io.tamada.ha.model.internal.Errors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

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
    Request.Read read(int bytesMax, LongPredicate room) {
        if (!head.isChunked() && head.contentLength() < 0) {
            return new Request.Read.Absent();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            Request.Read refusal =
                    head.isChunked()
                            ? chunks(bytes, bytesMax, room)
                            : block(head.contentLength(), bytes, bytesMax, room);
            if (refusal != null) {
                return refusal;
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
            return new Request.Read.Broken(Errors.text(e));
        }
    }

    /// Returns null if the block has been read.
    private Request.@Nullable Read block(
            long length, ByteArrayOutputStream to, int bytesMax, LongPredicate room)
            throws IOException {
        if (length > bytesMax - to.size()) {
            return new Request.Read.TooLong();
        }
        if (!room.test(to.size() + length)) {
            return new Request.Read.NoMemory();
        }
        in.copy(length, to);
        return null;
    }

    /// Returns null if all chunks have been read.
    private Request.@Nullable Read chunks(
            ByteArrayOutputStream to, int bytesMax, LongPredicate room) throws IOException {
        for (long length = chunkLength(); length > 0; length = chunkLength()) {
            Request.Read refusal = block(length, to, bytesMax, room);
            if (refusal != null) {
                return refusal;
            }
            if (!line(RequestHead.BYTES_MAX).isEmpty()) {
                throw new ProtocolException("a chunk is longer than its declared size");
            }
        }
        int left = RequestHead.BYTES_MAX;
        for (String trailer = line(left); !trailer.isEmpty(); trailer = line(left)) {
            left -= trailer.length();
        }
        return null;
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
