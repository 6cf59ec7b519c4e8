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

/// An HTTP request, apart from how it arrived.
///
/// @param path as sent, without the query
/// @param query name to first value; blank values don't count, but for [flags][#isAsked]
/// @param remote who sent it
/// @param authorization the header of that name; null when there is none
/// @param clientCertificate the client proved who it is at the TLS handshake
/// @param page the page in a browser that it comes from
/// @param body reads what comes after the headers, once
public record Request(
        String method,
        String path,
        Map<String, String> query,
        InetAddress remote,
        @Nullable String authorization,
        boolean clientCertificate,
        Page page,
        Body body) {

    /// What can be asked for by its name alone, as in `?dry_run`.
    private static final Set<String> FLAGS =
            Set.of(
                    ReadEndpoints.FRESH,
                    ReadEndpoints.OBSERVATIONS,
                    Operations.ASYNC,
                    ConfigEndpoint.DRY_RUN);

    public interface Body {
        Read read(int bytesMax);
    }

    /// What came of reading a body.
    public sealed interface Read {
        /// @param text as UTF-8
        record Complete(String text) implements Read {}

        /// Neither a length nor chunks were announced.
        record Absent() implements Read {}

        record TooLong() implements Read {}

        /// It didn't arrive, not in time, or not as UTF-8.
        record Broken(String problem) implements Read {}
    }

    public Request {
        query = Map.copyOf(query);
    }

    /// The same with a body that was read before.
    public Request with(Read read) {
        return new Request(
                method, path, query, remote, authorization, clientCertificate, page, _ -> read);
    }

    public @Nullable String parameter(String name) {
        return query.get(name);
    }

    /// True for `?name`, for `?name=true`, and for any other value but `false`.
    public boolean isAsked(String name) {
        return query.containsKey(name) && !"false".equals(query.get(name));
    }

    /// Reads the raw query of an URL.
    ///
    /// @throws IllegalArgumentException for a broken percent escape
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
