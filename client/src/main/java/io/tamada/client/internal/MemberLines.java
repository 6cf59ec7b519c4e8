package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.dcs.HttpLine;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The HTTP clients for the members' REST API. Each is created on first use.
public final class MemberLines implements AutoCloseable {

    private final RestAccess access;
    private final Duration connectTimeout;
    private @Nullable HttpLine published;
    private @Nullable HttpLine local;
    private boolean closed;

    /// @param connectTimeout includes the TLS handshake
    MemberLines(RestAccess access, Duration connectTimeout) {
        this.access = access;
        this.connectTimeout = connectTimeout;
    }

    RestAccess access() {
        return access;
    }

    Duration connectTimeout() {
        return connectTimeout;
    }

    /// Returns the client for the addresses that members publish.
    ///
    /// @throws ClientException.InvalidConfiguration if the certificates are unusable
    synchronized HttpLine published() {
        if (closed) {
            throw SharedConnections.closedClient();
        }
        if (published == null) {
            published = new HttpLine(Tls.context(access), connectTimeout);
        }
        return published;
    }

    /// Returns the client for the address at which the local member listens, which its certificate
    /// need not name.
    synchronized HttpLine local() {
        HttpLine _ = published();
        if (local == null) {
            local = new HttpLine(Tls.withoutHostName(access), connectTimeout);
        }
        return local;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (published != null) {
            published.close();
        }
        if (local != null) {
            local.close();
        }
    }
}
