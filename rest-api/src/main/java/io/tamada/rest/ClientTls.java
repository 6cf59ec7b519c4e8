package io.tamada.rest;

import io.tamada.ha.time.TimeSource;
import io.tamada.io.tls.RenewingFiles;
import io.tamada.io.tls.TlsManagers;
import io.tamada.rest.http.ServerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// Client-side TLS for requests to other members. Certificates and CA files renewed on disk apply
/// to new connections without a restart.
final class ClientTls {

    private ClientTls() {}

    /// @throws IOException if a file cannot be read; the message names the file and the cause
    static SSLContext context(PeerSettings settings, TimeSource time) throws IOException {
        List<Path> files = new ArrayList<>(keyFiles(settings));
        Path cafile = settings.cafile();
        if (cafile != null && settings.verification() != PeerSettings.Verification.NONE) {
            files.add(cafile);
        }
        return TlsManagers.renewing(
                new RenewingFiles<>(files, time, ServerTls.CHECK_INTERVAL, () -> load(settings)));
    }

    private static SSLContext load(PeerSettings settings) throws IOException {
        List<Path> own = keyFiles(settings);
        KeyManager keys =
                own.isEmpty()
                        ? null
                        : TlsManagers.keyManager(
                                own.getFirst(), own.getLast(), settings.keyfilePassword());
        TrustManager trust = trust(settings);
        return TlsManagers.deferred(() -> TlsManagers.context(keys, trust));
    }

    /// Returns the files of the client certificate and of its key; empty without a certificate.
    private static List<Path> keyFiles(PeerSettings settings) {
        Path certfile = settings.certfile();
        return certfile == null
                ? List.of()
                : List.of(certfile, Objects.requireNonNullElse(settings.keyfile(), certfile));
    }

    private static TrustManager trust(PeerSettings settings) throws IOException {
        return switch (settings.verification()) {
            case NONE -> TlsManagers.lenient(null);
            case ISSUER -> TlsManagers.ignoringDates(settings.cafile());
            // Members are often addressed by IP address, so the host name is not checked.
            case CHAIN -> TlsManagers.lenient(TlsManagers.trustManager(settings.cafile()));
            case FULL -> TlsManagers.trustManager(settings.cafile());
        };
    }
}
