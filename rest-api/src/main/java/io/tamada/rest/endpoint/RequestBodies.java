package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.Errors;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses request bodies: JSON objects of limited size.
final class RequestBodies {

    /// The maximum number of JSON values in a body. A value of two bytes can take a hundred when
    /// parsed, so the size alone is no limit.
    static final int VALUES_MAX = 10_000;

    /// Bodies up to this size need no memory from the pool, because the limit on the number of
    /// requests is enough. Members send nothing larger.
    private static final int NEGLIGIBLE_BYTES = 1024;

    private RequestBodies() {}

    /// Estimates the heap needed to parse and handle a body of this many bytes: many small values
    /// cost the most per byte, and [#VALUES_MAX] bounds them.
    static long cost(long bytes) {
        return bytes <= NEGLIGIBLE_BYTES ? 0 : Math.min(64 * bytes, 6 << 20);
    }

    static long cost(Request.Read body) {
        return body instanceof Request.Read.Complete(String text) ? cost(text.length()) : 0;
    }

    /// Counts the values in a JSON text without parsing it. An empty list or object counts twice.
    static int values(String json) {
        int values = 1;
        boolean inString = false;
        boolean escaped = false;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (c == '"' && !escaped) {
                inString = !inString;
            } else if (!inString && (c == ',' || c == '[' || c == '{')) {
                values++;
            }
            escaped = c == '\\' && !escaped;
        }
        return values;
    }

    interface Handler {
        Response handle(Map<String, @Nullable Object> body) throws InterruptedException;
    }

    /// Passes the body to the handler. Responds with an error unless it is a non-empty JSON object.
    static Response required(Request request, Handler handler) throws InterruptedException {
        return read(request, false, handler);
    }

    /// Like [#required], but a missing or empty body is treated as `{}`.
    static Response optional(Request request, Handler handler) throws InterruptedException {
        return read(request, true, handler);
    }

    /// Returns the member that a field names; null if it is not the name of a member.
    static @Nullable MemberName member(Map<String, @Nullable Object> body, String field) {
        return body.get(field) instanceof String name
                        && !name.isBlank()
                        && !name.equals(MemberName.RESERVED)
                ? MemberName.of(name)
                : null;
    }

    /// Returns the error for a body that could not be received; null if it is complete or absent.
    static @Nullable Response unreadable(Request.Read body) {
        return switch (body) {
            case Request.Read.Absent _, Request.Read.Complete _ -> null;
            case Request.Read.TooLong() -> Response.text(413, "The request body is too large");
            case Request.Read.NoMemory() -> Response.busy();
            case Request.Read.Broken(String problem) ->
                    Response.text(400, "Cannot read the request body: " + problem);
        };
    }

    private static Response read(Request request, boolean optional, Handler handler)
            throws InterruptedException {
        Request.Read body = request.received();
        Response unreadable = unreadable(body);
        if (unreadable != null) {
            return unreadable;
        }
        if (!(body instanceof Request.Read.Complete(String text))) {
            return optional
                    ? handler.handle(Map.of())
                    : Response.text(411, "Content-Length is missing");
        }
        if (values(text) > VALUES_MAX) {
            return Response.text(
                    413, "The request body has more than " + VALUES_MAX + " JSON values");
        }
        Map<String, @Nullable Object> object;
        try {
            object = optional && text.isBlank() ? Map.of() : Json.parseObject(text);
        } catch (JsonException e) {
            return Response.text(400, Errors.text(e));
        }
        return object.isEmpty() && !optional
                ? Response.text(400, "The request body must be a non-empty JSON object")
                : handler.handle(object);
    }
}
