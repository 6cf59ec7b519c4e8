package io.tamada.io.tls;

import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The TLS configuration of a DCS client, from the PEM files named in its configuration section.
///
/// @param section the section name, for messages
/// @param ca the CA certificates; null to use the Java runtime's trust store
/// @param certificate the client certificate; null for none
/// @param key the unencrypted private key; null for none
/// @param verifies false to skip verification of the server certificate
/// @param names how the server's name is verified, if it is
public record PemTls(
        String section,
        @Nullable Path ca,
        @Nullable Path certificate,
        @Nullable Path key,
        boolean verifies,
        NameCheck names) {

    /// Uses Java's check of the server's name.
    public PemTls(
            String section,
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key,
            boolean verifies) {
        this(section, ca, certificate, key, verifies, NameCheck.DEFAULT);
    }

    public PemTls with(NameCheck check) {
        return new PemTls(section, ca, certificate, key, verifies, check);
    }

    /// Creates a context from the current content of the files.
    ///
    /// @throws IllegalArgumentException if a file is unusable
    public SSLContext context() {
        return checked(this::load);
    }

    /// Like [#context], but new connections use renewed files automatically.
    ///
    /// @throws IllegalArgumentException if a file is unusable now
    public SSLContext renewingContext() {
        return checked(() -> TlsManagers.renewing(new RenewingFiles<>(files(), this::load)));
    }

    /// Like [#renewingContext], but its sockets also verify the server's host name as the JDK HTTP
    /// client does, unless verification is disabled.
    ///
    /// @throws IllegalArgumentException if a file is unusable now
    public SSLContext httpsContext() {
        return checked(
                () -> new RenewingContext(new RenewingFiles<>(files(), this::load), "HTTPS"));
    }

    /// The files that are read.
    public List<Path> files() {
        return Stream.of(verifies ? ca : null, certificate, key).filter(Objects::nonNull).toList();
    }

    private SSLContext load() throws IOException {
        return TlsManagers.context(keyManager(), trustManager());
    }

    private SSLContext checked(RenewingFiles.Loader<SSLContext> loader) {
        try {
            return loader.load();
        } catch (FileSystemException e) {
            throw new IllegalArgumentException(section + ": cannot read " + Errors.text(e), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(section + ": " + Errors.text(e), e);
        }
    }

    /// Returns the key manager that presents the certificate, or null without a certificate.
    ///
    /// @throws IOException if a file is unusable; the message gives the file and the reason
    public @Nullable X509ExtendedKeyManager keyManager() throws IOException {
        return certificate == null || key == null
                ? null
                : TlsManagers.keyManager(certificate, key, null);
    }

    /// Returns the trust manager that verifies the server certificate.
    ///
    /// @throws IOException if a file is unusable; the message gives the file and the reason
    public X509ExtendedTrustManager trustManager() throws IOException {
        return verifies ? names.applyTo(TlsManagers.trustManager(ca)) : TlsManagers.lenient(null);
    }
}
