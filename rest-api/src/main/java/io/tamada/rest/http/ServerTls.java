package io.tamada.rest.http;

import io.tamada.ha.time.TimeSource;
import io.tamada.io.tls.CertificateExpiry;
import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.RenewingFiles;
import io.tamada.io.tls.TlsManagers;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;

/// Server-side TLS. A certificate renewed on disk is used for new handshakes without a restart.
public final class ServerTls {

    /// Health checks cause many handshakes, so the files are checked only at this interval.
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final RenewingFiles<SSLContext> contexts;
    private volatile Instant expiry = Instant.EPOCH;
    private final SSLContext context;

    /// @throws IOException if a file cannot be read; the message names the file and the cause
    public ServerTls(RestSettings.Tls settings, TimeSource time) throws IOException {
        Path certfile = settings.certfile();
        Path keyfile = Objects.requireNonNullElse(settings.keyfile(), certfile);
        Path cafile = settings.cafile();
        List<Path> files =
                cafile == null ? List.of(certfile, keyfile) : List.of(certfile, keyfile, cafile);
        contexts = new RenewingFiles<>(files, time, CHECK_INTERVAL, () -> load(settings, keyfile));
        context = TlsManagers.renewing(contexts);
    }

    private SSLContext load(RestSettings.Tls settings, Path keyfile) throws IOException {
        Path certfile = settings.certfile();
        SSLContext loaded =
                TlsManagers.context(
                        TlsManagers.keyManager(certfile, keyfile, settings.keyfilePassword()),
                        settings.cafile() == null
                                ? null
                                : TlsManagers.trustManager(settings.cafile()));
        expiry =
                CertificateExpiry.end((X509Certificate) PemFiles.certificates(certfile).getFirst());
        return loaded;
    }

    public SSLContext context() {
        return context;
    }

    /// Returns the expiry of the certificate that a new connection gets.
    public Instant expiry() {
        SSLContext _ = contexts.get();
        return expiry;
    }

    /// Reloads the files.
    ///
    /// @throws IOException if a file cannot be read; the previous certificates remain in use
    public void reload() throws IOException {
        contexts.refresh();
    }
}
