package io.tamada.rest.http;

import io.tamada.rest.endpoint.ConfigEndpoint;
import io.tamada.rest.endpoint.Operations;
import io.tamada.rest.endpoint.ReadEndpoints;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An HTTP request, independent of the transport.
///
/// @param path the path, without the query
/// @param query the first value of each parameter; blank values are omitted, except for
///   [flags][#isAsked]
/// @param remote the client address
/// @param authorization the `Authorization` header; null if absent
/// @param clientCertificate true if the client presented a valid certificate in the TLS handshake
/// @param page the browser page that sent the request
/// @param body reads the request body; can be used once
public record Request(
        String method,
        String path,
        Map<String, String> query,
        InetAddress remote,
        @Nullable String authorization,
        boolean clientCertificate,
        Page page,
        Body body) {

    /// Parameters that need no value, as in `?dry_run`.
    private static final Set<String> FLAGS =
            Set.of(
                    ReadEndpoints.FRESH,
                    ReadEndpoints.OBSERVATIONS,
                    Operations.ASYNC,
                    ConfigEndpoint.DRY_RUN);

    public interface Body {
        Read read(int bytesMax);
    }

    /// The result of reading a body.
    public sealed interface Read {
        /// @param text the body, decoded as UTF-8
        record Complete(String text) implements Read {}

        /// The request has neither a Content-Length nor chunked encoding.
        record Absent() implements Read {}

        record TooLong() implements Read {}

        /// The body was incomplete, timed out, or was not valid UTF-8.
        record Broken(String problem) implements Read {}
    }

    public Request {
        query = Map.copyOf(query);
    }

    /// Returns a copy with a body that has already been read.
    public Request with(Read read) {
        return new Request(
                method, path, query, remote, authorization, clientCertificate, page, _ -> read);
    }

    public @Nullable String parameter(String name) {
        return query.get(name);
    }

    /// Returns true for `?name`, and for `?name=VALUE` with any value except `false`.
    public boolean isAsked(String name) {
        return query.containsKey(name) && !"false".equals(query.get(name));
    }

    /// Parses the raw query of a URL.
    ///
    /// @throws IllegalArgumentException if a percent escape is invalid
    public static Map<String, String> query(@Nullable String raw) {
        if (raw == null || raw.isEmpty()) {
            return Map.of();
        }
        Map<String, String> result = new HashMap<>();
        for (String pair : raw.split("&", -1)) {
            int equals = pair.indexOf('=');
            String name = decoded(equals < 0 ? pair : pair.substring(0, equals));
            String value = equals < 0 ? "" : decoded(pair.substring(equals + 1));
            if (!value.isEmpty()) {
                result.putIfAbsent(name, value);
            } else if (FLAGS.contains(name)) {
                result.putIfAbsent(name, "true");
            }
        }
        return result;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
