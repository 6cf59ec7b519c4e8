package io.tamada.dcs.kubernetes;

import io.tamada.dcs.tls.RenewingFiles;
import io.tamada.dcs.tls.TlsManagers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.X509TrustManager;

/// Trusts the authorities in a file as it is now: Kubernetes renews what it gives to a pod.
///
/// While the file can't be used, what was read before counts. Whether a certificate bears the name
/// that was called, the HTTP client looks at.
final class RenewedAuthorities implements X509TrustManager {

    private final RenewingFiles<X509TrustManager> authorities;

    /// @throws IOException when the file can't be used, and why
    RenewedAuthorities(Path file) throws IOException {
        this.authorities = new RenewingFiles<>(List.of(file), () -> TlsManagers.trustManager(file));
    }

    SSLSocketFactory sockets() {
        try {
            return TlsManagers.context(null, this).getSocketFactory();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        authorities.get().checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        authorities.get().checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.get().getAcceptedIssuers();
    }
}
