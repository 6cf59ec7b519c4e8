package io.tamada.rest.endpoint;

import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Serves the web console's files from this jar.
///
/// The console loads nothing from other origins, and the Content-Security-Policy header enforces
/// that.
public final class ConsoleEndpoint {

    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:;"
                    + " base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

    /// All console files. They are named here because a directory in a jar cannot be listed.
    public static final List<String> FILES =
            List.of(
                    "index.html",
                    "console.css",
                    "icon.svg",
                    "api.js",
                    "charts.js",
                    "commands.js",
                    "config-editor.js",
                    "console.js",
                    "dialogs.js",
                    "format.js",
                    "history.js",
                    "page.js",
                    "results.js",
                    "topology.js");

    private static final Map<String, String> TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "svg", "image/svg+xml");

    /// Read at startup, because an update of the package removes the jar.
    private final Map<String, Response> files =
            FILES.stream().collect(Collectors.toMap(name -> name, ConsoleEndpoint::response));

    Response file(Request request) {
        String name =
                switch (request.path()) {
                    case "/console" -> null;
                    case "/console/" -> "index.html";
                    default -> request.path().substring("/console/".length());
                };
        if (name == null) {
            // The page uses relative URLs, because a proxy may add a path prefix.
            return Response.status(308).with("Location", "console/");
        }
        return files.getOrDefault(name, Response.text(404, "Not found"));
    }

    private static Response response(String name) {
        String type = TYPES.getOrDefault(name.substring(name.indexOf('.') + 1), "text/plain");
        return Response.bytes(type, content(name))
                .with("Content-Security-Policy", POLICY)
                .with("X-Content-Type-Options", "nosniff")
                .with("Referrer-Policy", "no-referrer")
                .with("Cache-Control", "no-cache");
    }

    private static byte[] content(String name) {
        try (InputStream in =
                ConsoleEndpoint.class.getResourceAsStream("/io/tamada/rest/console/" + name)) {
            if (in == null) {
                throw new IllegalStateException("missing resource console/" + name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
