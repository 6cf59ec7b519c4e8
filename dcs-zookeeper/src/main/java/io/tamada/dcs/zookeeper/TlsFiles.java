package io.tamada.dcs.zookeeper;

import io.tamada.dcs.StoreSection;
import io.tamada.dcs.tls.PemTls;
import io.tamada.dcs.tls.RenewingFiles;
import io.tamada.dcs.tls.TlsManagers;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// What a TLS connection needs.
///
/// @param verifiesNames whether the server's certificate has to bear its name
record TlsFiles(PemTls pem, @Nullable String keyPassword, boolean verifiesNames) {

    /// @return null when the section asks for none
    /// @throws IllegalArgumentException for a wrong setting
    static @Nullable TlsFiles of(StoreSection section) {
        if (!section.flag("use_ssl", false)) {
            return null;
        }
        Path ca = section.file("cacert");
        boolean verify = section.flag("verify", true);
        if (!verify && ca == null) {
            throw section.wrong(
                    "verify",
                    "false needs cacert: the server's name is not looked at then, but who signed its certificate still is");
        }
        return new TlsFiles(section.tls(true), section.exactly("key_password"), verify);
    }

    /// Reads the files. Those that are renewed later apply to the connections made after that.
    ///
    /// @throws IllegalArgumentException when a file is unusable now
    SSLContext context() {
        try {
            return TlsManagers.renewing(new RenewingFiles<>(pem.files(), this::load));
        } catch (IOException e) {
            throw new IllegalArgumentException(pem.section() + ": " + e.getMessage(), e);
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
