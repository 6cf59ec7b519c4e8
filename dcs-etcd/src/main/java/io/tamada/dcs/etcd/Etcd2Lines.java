package io.tamada.dcs.etcd;

import io.tamada.dcs.HttpLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// Keeps one HTTP client for each TLS server name. A request's URL may contain only the IP address, so the client supplies the name that the certificate must match.
final class Etcd2Lines implements AutoCloseable {
    private static final int LINES_MAX = 16;

    private final @Nullable SSLContext tls;
    private final Duration connecting;
    private final SequencedMap<String, HttpLine> lines =
            new LinkedHashMap<>(LINES_MAX, 0.75f, true);
    private boolean closed;

    Etcd2Lines(@Nullable SSLContext tls, Duration connecting) {
        this.tls = tls;
        this.connecting = connecting;
    }

    /// Returns the HTTP client for a server.
    ///
    /// @throws UncheckedIOException if this object is closed
    synchronized HttpLine to(Endpoint server) {
        if (closed) {
            throw new UncheckedIOException("the DCS client is closed", new IOException());
        }
        HttpLine line = lines.computeIfAbsent(name(server), this::open);
        if (lines.size() > LINES_MAX) {
            lines.pollFirstEntry().getValue().close();
        }
        return line;
    }

    /// Makes later requests to a server use new connections.
    synchronized void reconnect(Endpoint server) {
        HttpLine line = lines.get(name(server));
        if (line != null) {
            line.reconnect();
        }
    }

    private String name(Endpoint server) {
        return tls != null && server.hasDnsName() ? server.host() : "";
    }

    private HttpLine open(String name) {
        SSLParameters parameters = new SSLParameters();
        if (!name.isEmpty()) {
            parameters.setServerNames(List.of(new SNIHostName(name.replaceFirst("\\.$", ""))));
        }
        return new HttpLine(tls, connecting, parameters);
    }

    @Override
    public synchronized void close() {
        closed = true;
        lines.values().forEach(HttpLine::close);
    }
}
