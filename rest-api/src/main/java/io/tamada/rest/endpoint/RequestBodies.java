package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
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

    sealed interface Body {
        record Given(Map<String, @Nullable Object> object) implements Body {}

        record Bad(Response response) implements Body {}
    }

    /// Reads a body that must be a non-empty JSON object.
    static Body required(Request request) {
        return read(request, false);
    }

    /// Reads an optional body. A missing or empty body is treated as `{}`.
    static Body optional(Request request) {
        return read(request, true);
    }

    private static Body read(Request request, boolean optional) {
        return switch (request.received()) {
            case Request.Read.Absent() ->
                    optional ? new Body.Given(Map.of()) : bad(411, "Content-Length is missing");
            case Request.Read.TooLong() -> bad(413, "The request body is too large");
            case Request.Read.NoMemory() -> new Body.Bad(Response.busy());
            case Request.Read.Broken(String problem) ->
                    bad(400, "Cannot read the request body: " + problem);
            case Request.Read.Complete(String text) when text.isBlank() && optional ->
                    new Body.Given(Map.of());
            case Request.Read.Complete(String text) when values(text) > VALUES_MAX ->
                    bad(413, "The request body has more than " + VALUES_MAX + " JSON values");
            case Request.Read.Complete(String text) -> parsed(text, optional);
        };
    }

    private static Body parsed(String text, boolean optional) {
        try {
            Map<String, @Nullable Object> object = Json.parseObject(text);
            return object.isEmpty() && !optional
                    ? bad(400, "The request body must be a non-empty JSON object")
                    : new Body.Given(object);
        } catch (JsonException e) {
            return bad(400, Errors.text(e));
        }
    }

    private static Body bad(int status, String text) {
        return new Body.Bad(Response.text(status, text));
    }
}
