package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses request bodies: JSON objects of limited size.
final class Bodies {

    private Bodies() {}

    sealed interface Body {
        record Given(Map<String, @Nullable Object> object) implements Body {}

        record Bad(Response answer) implements Body {}
    }

    /// Reads a body that must be a non-empty JSON object.
    static Body required(Request request, int bytesMax) {
        return read(request, bytesMax, false);
    }

    /// Reads an optional body. A missing or empty body is treated as `{}`.
    static Body optional(Request request, int bytesMax) {
        return read(request, bytesMax, true);
    }

    private static Body read(Request request, int bytesMax, boolean optional) {
        return switch (request.body().read(bytesMax)) {
            case Request.Read.Absent() ->
                    optional ? new Body.Given(Map.of()) : bad(411, "Content-Length is missing");
            case Request.Read.TooLong() ->
                    bad(413, "The request body exceeds " + bytesMax + " bytes");
            case Request.Read.Broken(String problem) ->
                    bad(400, "Cannot read the request body: " + problem);
            case Request.Read.Complete(String text) when text.isBlank() && optional ->
                    new Body.Given(Map.of());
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
            return bad(400, String.valueOf(e.getMessage()));
        }
    }

    private static Body bad(int status, String text) {
        return new Body.Bad(Response.text(status, text));
    }
}
