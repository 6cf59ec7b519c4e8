package io.tamada.rest.http;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The request line and headers of an HTTP/1.0 or HTTP/1.1 request.
///
/// @param path the decoded path, with one leading slash
/// @param query the raw query; null for none
/// @param headers the first value of each header, by lowercase name
record RequestHead(
        String method,
        String path,
        @Nullable String query,
        boolean http10,
        Map<String, String> headers) {

    static final int BYTES_MAX = 16 * 1024;

    private static final int HEADERS_MAX = 100;
    private static final String LENGTH = "content-length";
    private static final String ENCODING = "transfer-encoding";

    /// The headers that must not be repeated, because a proxy might use another of their values
    /// than this server does.
    private static final Set<String> ONLY_ONCE = Set.of(LENGTH, ENCODING, "host");

    private static final String TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
    private static final Pattern NAME = Pattern.compile(TOKEN);
    private static final Pattern REQUEST_LINE =
            Pattern.compile("(" + TOKEN + ")[ \\t]+(\\S+)[ \\t]+HTTP/1\\.(\\d)[ \\t]*");

    /// The request line is too long, or has too many parameters.
    static final class UriTooLongException extends ProtocolException {
        private static final long serialVersionUID = 1;

        UriTooLongException(String message) {
            super(message);
        }
    }

    /// Reads the next request line and headers.
    ///
    /// @throws ProtocolException if they are malformed or too large
    /// @throws EOFException if the input ends prematurely
    static RequestHead read(HttpInput in) throws IOException {
        int room = BYTES_MAX;
        String line = requestLine(in, room);
        // Some clients send a line end after the previous request's body.
        while (line != null && line.isEmpty() && room > 0) {
            room -= 2;
            line = requestLine(in, room);
        }
        if (line == null) {
            throw new EOFException("no request");
        }
        Matcher parts = REQUEST_LINE.matcher(line);
        if (!parts.matches()) {
            throw new ProtocolException("expected a line such as GET /primary HTTP/1.1");
        }
        String method = parts.group(1);
        URI target = target(parts.group(2));
        if (Request.hasTooManyParameters(target.getRawQuery())) {
            throw new UriTooLongException(
                    "too many parameters; the limit is " + Request.PARAMETERS_MAX);
        }
        return new RequestHead(
                method,
                target.getPath().isEmpty() ? "/" : target.getPath(),
                target.getRawQuery(),
                parts.group(3).equals("0"),
                headers(in, room - line.length(), Request.isRead(method)));
    }

    private static @Nullable String requestLine(HttpInput in, int bytesMax) throws IOException {
        try {
            return in.line(bytesMax);
        } catch (HttpInput.LineTooLongException e) {
            throw new UriTooLongException(
                    "the URI is too long; the limit is " + BYTES_MAX + " bytes");
        }
    }

    private static URI target(String text) throws ProtocolException {
        try {
            // In a URI, a second slash would start a host name.
            URI target = new URI(text.startsWith("//") ? text.replaceFirst("/+", "/") : text);
            if (target.isOpaque()
                    || !(target.isAbsolute() || text.startsWith("/") || text.equals("*"))) {
                throw new ProtocolException("the path does not start with a slash");
            }
            return target;
        } catch (URISyntaxException e) {
            throw new ProtocolException("the path is malformed: " + e.getReason());
        }
    }

    /// @param readOnly the request changes nothing, so the end of the input may replace the empty
    ///   line, as in `echo 'GET /primary HTTP/1.0' | nc`
    private static Map<String, String> headers(HttpInput in, int bytesMax, boolean readOnly)
            throws IOException {
        Map<String, String> headers = new HashMap<>();
        int room = bytesMax;
        for (int count = 0; count <= HEADERS_MAX; count++) {
            String line = in.line(room);
            if (line == null && !readOnly) {
                throw new EOFException("unexpected end of input in the headers");
            }
            if (line == null || line.isEmpty()) {
                checkFraming(headers);
                return headers;
            }
            room -= line.length();
            int colon = line.indexOf(':');
            String name = line.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT);
            if (!NAME.matcher(name).matches()) {
                throw new ProtocolException("expected a header of the form Name: value");
            }
            if (headers.putIfAbsent(name, line.substring(colon + 1).strip()) != null
                    && ONLY_ONCE.contains(name)) {
                throw new ProtocolException(name + " is specified more than once");
            }
        }
        throw new ProtocolException("too many headers; the limit is " + HEADERS_MAX);
    }

    /// Rejects ambiguous framing: the end of the body and the start of the next request must be
    /// certain.
    private static void checkFraming(Map<String, String> headers) throws ProtocolException {
        String length = headers.get(LENGTH);
        String encoding = headers.get(ENCODING);
        if (length != null && !length.matches("\\d{1,18}")) {
            throw new ProtocolException("Content-Length is not a number of bytes");
        }
        if (encoding != null && (length != null || !encoding.equalsIgnoreCase("chunked"))) {
            throw new ProtocolException(
                    "Transfer-Encoding must be chunked and cannot be combined with Content-Length");
        }
    }

    /// @param name in lower case
    @Nullable String header(String name) {
        return headers.get(name);
    }

    boolean isChunked() {
        return headers.containsKey(ENCODING);
    }

    /// Returns the declared body length, or -1 if there is none.
    long contentLength() {
        String length = headers.get(LENGTH);
        return length == null ? -1 : Long.parseLong(length);
    }

    boolean expectsContinue() {
        return !http10 && "100-continue".equalsIgnoreCase(headers.get("expect"));
    }

    /// Whether the client wants to send another request on this connection.
    boolean keepsAlive() {
        return http10 ? hasConnectionOption("keep-alive") : !hasConnectionOption("close");
    }

    private boolean hasConnectionOption(String option) {
        String options = headers.get("connection");
        return options != null
                && Arrays.stream(options.split(",", -1))
                        .anyMatch(each -> each.strip().equalsIgnoreCase(option));
    }
}
