package io.tamada.dcs.zookeeper;

import io.tamada.dcs.internal.StoreSection;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.tls.PemTls;
import io.tamada.io.tls.RenewingFiles;
import io.tamada.io.tls.TlsManagers;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a ZooKeeper connection.
///
/// @param verifiesNames whether the server's certificate must match its host name
record TlsFiles(PemTls pem, @Nullable String keyPassword, boolean verifiesNames) {

    /// @return null if the section does not enable TLS
    /// @throws IllegalArgumentException for an invalid setting
    static @Nullable TlsFiles of(StoreSection section) {
        if (!section.flagOf(SectionSettings.USE_SSL)) {
            return null;
        }
        Path ca = section.file("cacert");
        boolean verify = section.flagOf(SectionSettings.VERIFY);
        if (!verify && ca == null) {
            throw section.invalidSetting(
                    "verify",
                    "false requires cacert: it disables host name verification, but the certificate chain is still verified");
        }
        return new TlsFiles(section.tls(true), section.verbatimText("key_password"), verify);
    }

    /// Reads the TLS files. If they are renewed later, new connections use the new files.
    ///
    /// @throws IllegalArgumentException when a file is unusable now
    SSLContext context() {
        try {
            return TlsManagers.renewing(new RenewingFiles<>(pem.files(), this::load));
        } catch (IOException e) {
            throw new IllegalArgumentException(pem.section() + ": " + Errors.text(e), e);
        }
    }

    private SSLContext load() throws IOException {
        Path certificate = pem.certificate();
        Path key = pem.key();
        X509ExtendedTrustManager trust = pem.trustManager();
        return TlsManagers.context(
                certificate == null || key == null
                        ? null
                        : TlsManagers.keyManager(certificate, key, keyPassword),
                verifiesNames ? trust : TlsManagers.lenient(trust));
    }

    @Override
    public String toString() {
        return "TlsFiles" + pem.files();
    }
}
