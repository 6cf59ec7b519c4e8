package io.tamada.rest.http;

import io.tamada.dcs.tls.RenewingFiles;
import io.tamada.dcs.tls.TlsManagers;
import io.tamada.ha.time.TimeSource;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;

/// The server's side of TLS. A certificate that is renewed on disk is used by the next handshakes,
/// without a restart.
public final class ServerTls {

    /// Health checks make many handshakes, and not each of them has to read the files.
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final RenewingFiles<SSLContext> contexts;
    private final SSLContext context;

    /// @throws IOException when a file can't be read: which one, and why
    public ServerTls(RestSettings.Tls settings, TimeSource time) throws IOException {
        Path certfile = settings.certfile();
        Path keyfile = Objects.requireNonNullElse(settings.keyfile(), certfile);
        Path cafile = settings.cafile();
        contexts =
                new RenewingFiles<>(
                        cafile == null
                                ? List.of(certfile, keyfile)
                                : List.of(certfile, keyfile, cafile),
                        time,
                        CHECK_INTERVAL,
                        () ->
                                TlsManagers.context(
                                        TlsManagers.keyManager(
                                                certfile, keyfile, settings.keyfilePassword()),
                                        cafile == null ? null : TlsManagers.trustManager(cafile)));
        context = TlsManagers.renewing(contexts);
    }

    public SSLContext context() {
        return context;
    }

    /// Uses the files as they are now.
    ///
    /// @throws IOException when one can't be read: the former certificates stay in use
    public void readAgain() throws IOException {
        contexts.refresh();
    }
}
