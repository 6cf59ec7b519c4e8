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
import org.jspecify.annotations.Nullable;

/// Client-side TLS for requests to other members. Certificates and CA files renewed on disk apply
/// to new connections without a restart.
final class ClientTls {

    private ClientTls() {}

    /// @throws IOException if a file cannot be read; the message names the file and the cause
    static SSLContext context(PeerSettings settings, TimeSource time) throws IOException {
        List<Path> files = new ArrayList<>();
        Path certfile = settings.certfile();
        if (certfile != null) {
            files.add(certfile);
            files.add(Objects.requireNonNullElse(settings.keyfile(), certfile));
        }
        Path cafile = settings.cafile();
        if (cafile != null && settings.verification() != PeerSettings.Verification.NONE) {
            files.add(cafile);
        }
        return TlsManagers.renewing(
                new RenewingFiles<>(files, time, ServerTls.CHECK_INTERVAL, () -> load(settings)));
    }

    private static SSLContext load(PeerSettings settings) throws IOException {
        KeyManager keys = keys(settings);
        TrustManager trust = trust(settings);
        return TlsManagers.deferred(() -> TlsManagers.context(keys, trust));
    }

    private static @Nullable KeyManager keys(PeerSettings settings) throws IOException {
        Path certfile = settings.certfile();
        return certfile == null
                ? null
                : TlsManagers.keyManager(
                        certfile,
                        Objects.requireNonNullElse(settings.keyfile(), certfile),
                        settings.keyfilePassword());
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
