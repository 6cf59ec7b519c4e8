package io.tamada.dcs.tls;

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

/// What a store's TLS connections need, from the PEM files that its section names.
///
/// @param section for messages
/// @param ca whom to trust; null for what the Java runtime trusts
/// @param certificate null for none
/// @param key null for none; not encrypted
/// @param verifies false to trust everybody
public record PemTls(
        String section,
        @Nullable Path ca,
        @Nullable Path certificate,
        @Nullable Path key,
        boolean verifies) {

    /// Reads the files as they are now.
    ///
    /// @throws IllegalArgumentException when one isn't what it should be
    public SSLContext context() {
        return checked(this::load);
    }

    /// As [#context], and files that are renewed later apply to the connections made after that.
    ///
    /// @throws IllegalArgumentException when a file is unusable now
    public SSLContext renewingContext() {
        return checked(() -> TlsManagers.renewing(new RenewingFiles<>(files(), this::load)));
    }

    /// As [#renewingContext], and its sockets check the server's host name as the JDK's HTTP client
    /// does, unless everybody is trusted.
    ///
    /// @throws IllegalArgumentException when a file is unusable now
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
            throw new IllegalArgumentException(section + ": can't read " + e, e);
        } catch (IOException e) {
            throw new IllegalArgumentException(section + ": " + e.getMessage(), e);
        }
    }

    /// Shows the certificate; null without one.
    ///
    /// @throws IOException when a file can't be used: which one, and why
    public @Nullable X509ExtendedKeyManager keyManager() throws IOException {
        return certificate == null || key == null
                ? null
                : TlsManagers.keyManager(certificate, key, null);
    }

    /// Looks at the server's certificate.
    ///
    /// @throws IOException when a file can't be used: which one, and why
    public X509ExtendedTrustManager trustManager() throws IOException {
        return verifies ? TlsManagers.trustManager(ca) : TlsManagers.lenient(null);
    }
}
