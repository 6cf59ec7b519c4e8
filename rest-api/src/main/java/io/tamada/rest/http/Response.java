package io.tamada.rest.http;

import io.tamada.dcs.Json;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.JsonBinding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An HTTP response, independent of the transport. Immutable, so that it can be sent many times.
///
/// @param body is not copied, and must not be modified
/// @param stream the streaming body; null if the body is complete
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Response(
        int status,
        String contentType,
        byte[] body,
        Map<String, String> headers,
        @Nullable Stream stream) {

    private static final byte[] NOTHING = {};
    private static final String PLAIN = "text/plain; charset=utf-8";

    private Response(int status, String contentType, byte[] body) {
        this(status, contentType, body, Map.of(), null);
    }

    /// A body that continues until the client disconnects or the member stops.
    @FunctionalInterface
    public interface Stream {
        /// Writes until the client disconnects, which makes the sink throw, or until the thread is
        /// interrupted.
        void writeTo(Sink out) throws IOException, InterruptedException;
    }

    /// The destination of a stream. Each call sends the whole text within a timeout.
    @FunctionalInterface
    public interface Sink {
        void write(String text) throws IOException;
    }

    /// Returns a response without a body.
    public static Response status(int status) {
        return new Response(status, PLAIN, NOTHING);
    }

    public static Response text(int status, String text) {
        return new Response(status, PLAIN, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the response to a command that was not carried out.
    public static Response error(int status, ErrorCode code, String text) {
        return text(status, text).with(ErrorCode.HEADER, code.text());
    }

    /// Returns this response with the code that its status implies, unless it has one.
    public Response withImpliedErrorCode() {
        ErrorCode implied = ErrorCode.ofStatus(status);
        return implied == null || code() != null ? this : with(ErrorCode.HEADER, implied.text());
    }

    /// Returns the text of its [ErrorCode]; null if it has none.
    public @Nullable String code() {
        return headers.get(ErrorCode.HEADER);
    }

    /// Refuses a request because of the load. Nothing has been done for it.
    public static Response busy() {
        return error(
                        503,
                        ErrorCode.BUSY,
                        "This member is handling too many requests; try again later")
                .with("Retry-After", "1");
    }

    /// @param document a record that [JsonBinding] converts, or a tree
    public static Response json(int status, @Nullable Object document) {
        Object tree = document instanceof Record bound ? JsonBinding.write(bound) : document;
        return new Response(
                status, "application/json", Json.spaced(tree).getBytes(StandardCharsets.US_ASCII));
    }

    /// Returns a response with static content.
    public static Response bytes(String contentType, byte[] content) {
        return new Response(200, contentType, content);
    }

    /// Returns a streaming response, which can be used for one request only.
    public static Response stream(String contentType, Stream stream) {
        return new Response(200, contentType, NOTHING, Map.of(), stream);
    }

    /// Returns a copy with another status code.
    public Response withStatus(int otherStatus) {
        return new Response(otherStatus, contentType, body, headers, stream);
    }

    public Response withContentType(String otherType) {
        return new Response(status, otherType, body, headers, stream);
    }

    public Response with(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new Response(status, contentType, body, more, stream);
    }

    public Response withoutBody() {
        return body.length == 0 ? this : new Response(status, contentType, NOTHING, headers, null);
    }

    int length() {
        return body.length;
    }

    public String bodyText() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /// Logs an internal error and returns a 500 response.
    public static Response failed(Request request, Throwable e) {
        System.getLogger(Response.class.getName())
                .log(
                        System.Logger.Level.ERROR,
                        "REST: " + request.method() + " " + request.path() + " failed",
                        e);
        return error(500, ErrorCode.FAILED, "Internal error; see the log of this member");
    }
}
