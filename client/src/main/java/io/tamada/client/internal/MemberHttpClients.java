package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.dcs.HttpLine;
import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The HTTP clients for the members' REST API. Each is created on first use.
public final class MemberHttpClients implements AutoCloseable {

    private final RestAccess access;
    private final Duration connectTimeout;
    private final List<Integer> certificates;
    private @Nullable HttpLine published;
    private @Nullable HttpLine local;
    private boolean closed;

    /// @param connectTimeout includes the TLS handshake
    MemberHttpClients(RestAccess access, Duration connectTimeout) {
        this.access = access;
        this.connectTimeout = connectTimeout;
        this.certificates =
                Stream.of(access.cacert(), access.certfile(), access.keyfile())
                        .map(MemberHttpClients::checksum)
                        .toList();
    }

    private static int checksum(@Nullable String file) {
        try {
            // Skip a pipe, because it can be read only once.
            return file != null && Files.isRegularFile(Path.of(file))
                    ? Arrays.hashCode(InputReader.bytes(Path.of(file)))
                    : 0;
        } catch (IOException | InvalidPathException _) {
            // The error is reported when the file is first used.
            return 0;
        }
    }

    /// Returns whether `other` has the same settings, and found the same contents in the
    /// certificate files.
    boolean hasSameAccess(MemberHttpClients other) {
        return access.equals(other.access) && certificates.equals(other.certificates);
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

    /// Returns the client for the local member's `restapi.listen` address. It does not verify the
    /// host name, because the certificate need not include that address.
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
