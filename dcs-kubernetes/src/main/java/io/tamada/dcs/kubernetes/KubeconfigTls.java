package io.tamada.dcs.kubernetes;

import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.util.KubeConfig;
import io.kubernetes.client.util.credentials.Authentication;
import io.kubernetes.client.util.credentials.ClientCertificateAuthentication;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.tls.RenewingFiles;
import io.tamada.io.tls.TlsManagers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// The certificates of one kubeconfig context. They are reloaded when the kubeconfig changes, or
/// one of the files that it named initially.
///
/// Files are read as in every other backend. The official client reads data that is embedded in the
/// kubeconfig or comes from a credential plugin.
final class KubeconfigTls {

    private final Path file;
    private final String context;
    private final @Nullable Path cacert;
    private final Authentication initial;
    private final List<Path> watched;

    /// @param config the content of `file`, with its context selected
    /// @param cacert overrides the CAs of the kubeconfig
    /// @param initial the authentication that the official client found in `config`
    KubeconfigTls(Path file, KubeConfig config, @Nullable Path cacert, Authentication initial) {
        this.file = file.toAbsolutePath();
        this.context = config.getCurrentContext();
        this.cacert = cacert;
        this.initial = initial;
        this.watched =
                Stream.of(this.file, caFile(config), certificateFile(config), keyFile(config))
                        .filter(Objects::nonNull)
                        .toList();
    }

    /// @throws IOException when a certificate or key is unusable now
    SSLContext renewingContext() throws IOException {
        return TlsManagers.renewing(new RenewingFiles<>(watched, this::load));
    }

    private SSLContext load() throws IOException {
        try {
            KubeConfig config = Credentials.parsed(file);
            if (!config.setContext(context) || config.getServer() == null) {
                throw new IOException(file + ": has no context " + context);
            }
            return TlsManagers.context(keyManager(config), trustManager(config));
        } catch (RuntimeException e) {
            throw new IOException(file + ": " + Errors.text(e), e);
        }
    }

    private @Nullable KeyManager keyManager(KubeConfig config) throws IOException {
        Path certificateFile = certificateFile(config);
        Path keyFile = keyFile(config);
        if (certificateFile != null && keyFile != null) {
            return TlsManagers.keyManager(certificateFile, keyFile, null);
        }
        byte[] certificate =
                config.getDataOrFileRelative(
                        config.getClientCertificateData(), config.getClientCertificateFile());
        byte[] key =
                config.getDataOrFileRelative(config.getClientKeyData(), config.getClientKeyFile());
        Authentication source =
                certificate != null && key != null
                        ? new ClientCertificateAuthentication(certificate, key)
                        : initial;
        if (!(source instanceof ClientCertificateAuthentication)) {
            return null;
        }
        ApiClient client = new LeanClient();
        source.provide(client);
        return client.getKeyManagers()[0];
    }

    X509TrustManager trustManager(KubeConfig config) throws IOException {
        if (!config.verifySSL()) {
            return TlsManagers.lenient(null);
        }
        Path caCertificates = caFile(config);
        byte[] embedded = config.getDataOrFileRelative(config.getCertificateAuthorityData(), null);
        if (caCertificates != null || embedded == null) {
            return TlsManagers.trustManager(caCertificates);
        }
        ApiClient client = new LeanClient().setSslCaCert(new ByteArrayInputStream(embedded));
        return Objects.requireNonNull(client.getHttpClient().x509TrustManager());
    }

    private @Nullable Path caFile(KubeConfig config) {
        return cacert != null
                ? cacert
                : named(config.getCertificateAuthorityData(), config.getCertificateAuthorityFile());
    }

    private @Nullable Path certificateFile(KubeConfig config) {
        return named(config.getClientCertificateData(), config.getClientCertificateFile());
    }

    private @Nullable Path keyFile(KubeConfig config) {
        return named(config.getClientKeyData(), config.getClientKeyFile());
    }

    /// Embedded data takes precedence over a file, whose name is relative to the kubeconfig.
    private @Nullable Path named(@Nullable String data, @Nullable String name) {
        return data != null || name == null ? null : file.resolveSibling(name);
    }
}
