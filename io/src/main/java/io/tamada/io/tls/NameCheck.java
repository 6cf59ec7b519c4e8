package io.tamada.io.tls;

import javax.net.ssl.X509ExtendedTrustManager;

/// How the name in a server's certificate is compared with the host. An IP address is valid only as
/// an alternative name.
public enum NameCheck {
    /// Only the certificate chain is verified.
    NONE,
    /// As in Java: the Common Name is used if the certificate has no DNS alternative name.
    DEFAULT,
    /// The Common Name is used if the certificate has no DNS or IP alternative name.
    COMMON_NAME_IF_ALONE,
    /// The Common Name is never used.
    ALTERNATIVE_NAME;

    /// Adds this check to a trust manager.
    ///
    /// @param trust the trust manager that makes Java's default checks
    X509ExtendedTrustManager applyTo(X509ExtendedTrustManager trust) {
        return switch (this) {
            case NONE -> TlsManagers.lenient(trust);
            case DEFAULT -> trust;
            case COMMON_NAME_IF_ALONE -> new CommonNameTrust(trust, true);
            case ALTERNATIVE_NAME -> new CommonNameTrust(trust, false);
        };
    }
}
