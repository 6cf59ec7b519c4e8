package io.tamada.rest.http;

import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// An HTTP request, independent of the transport.
///
/// @param path the path, without the query
/// @param query the first value of each parameter; blank values are omitted
/// @param flags the parameters that have no value, as in `?dry_run`
/// @param remote the client address
/// @param authorization the `Authorization` header; null if absent
/// @param recipient the member that the sender means to reach; null if it does not say
/// @param clientCertificate true if the client presented a valid certificate in the TLS handshake
/// @param browserHeaders the browser page that sent the request
/// @param body reads the request body; can be used once
public record Request(
        String method,
        String path,
        Map<String, String> query,
        Set<String> flags,
        InetAddress remote,
        @Nullable String authorization,
        @Nullable String recipient,
        boolean clientCertificate,
        BrowserHeaders browserHeaders,
        Body body) {

    static final int PARAMETERS_MAX = 100;

    public interface Body {
        /// Reads the body.
        ///
        /// @param room is called with the new size in bytes before the body grows, and returns
        ///   false if there is no memory for it
        Read read(int bytesMax, LongPredicate room);
    }

    /// The result of reading a body.
    public sealed interface Read {
        /// @param text the body, decoded as UTF-8
        record Complete(String text) implements Read {}

        /// The request has neither a Content-Length nor chunked encoding.
        record Absent() implements Read {}

        record TooLong() implements Read {}

        /// Other requests hold the memory that this body needs.
        record NoMemory() implements Read {}

        /// The body was incomplete, timed out, or was not valid UTF-8.
        record Broken(String problem) implements Read {}
    }

    public Request {
        query = Map.copyOf(query);
        flags = Set.copyOf(flags);
    }

    /// Returns the body that was given to [#with]. The size limit was applied when it was read.
    public Read received() {
        return body.read(0, _ -> true);
    }

    /// Returns a copy with a body that has already been read.
    public Request with(Read read) {
        return new Request(
                method,
                path,
                query,
                flags,
                remote,
                authorization,
                recipient,
                clientCertificate,
                browserHeaders,
                (_, _) -> read);
    }

    /// Returns true for methods that request only the status code of a GET.
    public static boolean isProbe(String method) {
        return method.equals("HEAD") || method.equals("OPTIONS");
    }

    /// Returns true for methods that change nothing.
    static boolean isRead(String method) {
        return method.equals("GET") || isProbe(method);
    }

    public boolean isRead() {
        return isRead(method);
    }

    public @Nullable String parameter(String name) {
        return query.get(name);
    }

    /// Returns true for `?name`, and for `?name=VALUE` with any value except `false`.
    public boolean hasFlag(String name) {
        return query.containsKey(name) ? !"false".equals(query.get(name)) : flags.contains(name);
    }

    /// Parses the parameters with a value in the raw query of a URL.
    ///
    /// @throws IllegalArgumentException if a percent escape is invalid
    public static Map<String, String> query(@Nullable String raw) {
        Map<String, String> result = new HashMap<>();
        for (String pair : pairs(raw)) {
            if (!value(pair).isEmpty()) {
                result.putIfAbsent(name(pair), value(pair));
            }
        }
        return result;
    }

    /// Parses the parameters without a value in the raw query of a URL.
    ///
    /// @throws IllegalArgumentException if a percent escape is invalid
    static Set<String> flags(@Nullable String raw) {
        Set<String> result = new HashSet<>();
        for (String pair : pairs(raw)) {
            if (value(pair).isEmpty()) {
                result.add(name(pair));
            }
        }
        return result;
    }

    static boolean hasTooManyParameters(@Nullable String raw) {
        return raw != null && raw.chars().filter(c -> c == '&').count() >= PARAMETERS_MAX;
    }

    private static List<String> pairs(@Nullable String raw) {
        return raw == null || raw.isEmpty() ? List.of() : List.of(raw.split("&", -1));
    }

    private static String name(String pair) {
        return decoded(pair.split("=", 2)[0]);
    }

    private static String value(String pair) {
        int equals = pair.indexOf('=');
        return equals < 0 ? "" : decoded(pair.substring(equals + 1));
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
