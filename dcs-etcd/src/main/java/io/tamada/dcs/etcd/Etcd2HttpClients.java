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

/// Keeps one HTTP client for each TLS server name. A request's URL may contain only the IP address,
/// so the client supplies the name that the certificate must match.
final class Etcd2HttpClients implements AutoCloseable {
    private static final int CLIENTS_MAX = 16;

    private final @Nullable SSLContext tls;
    private final Duration connectTimeout;
    private final SequencedMap<String, HttpLine> clients =
            new LinkedHashMap<>(CLIENTS_MAX, 0.75f, true);
    private boolean closed;

    Etcd2HttpClients(@Nullable SSLContext tls, Duration connectTimeout) {
        this.tls = tls;
        this.connectTimeout = connectTimeout;
    }

    /// Returns the HTTP client for a server.
    ///
    /// @throws UncheckedIOException if this object is closed
    synchronized HttpLine to(Endpoint server) {
        if (closed) {
            throw new UncheckedIOException("the DCS client is closed", new IOException());
        }
        HttpLine line = clients.computeIfAbsent(name(server), this::open);
        if (clients.size() > CLIENTS_MAX) {
            clients.pollFirstEntry().getValue().close();
        }
        return line;
    }

    /// Makes later requests to a server use new connections.
    synchronized void reconnect(Endpoint server) {
        HttpLine line = clients.get(name(server));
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
        return new HttpLine(tls, connectTimeout, parameters);
    }

    @Override
    public synchronized void close() {
        closed = true;
        clients.values().forEach(HttpLine::close);
    }
}
