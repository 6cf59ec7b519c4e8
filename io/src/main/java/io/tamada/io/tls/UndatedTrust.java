package io.tamada.io.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// Accepts a server's certificate chain if it is valid at any date. Every other check is the JDK's.
///
/// @param current verifies a chain at the current date
record UndatedTrust(X509TrustManager current) implements X509TrustManager {

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        try {
            current.checkServerTrusted(chain, type);
        } catch (CertificateException e) {
            // A chain becomes valid when the last of its certificates does.
            if (Stream.of(chain).noneMatch(each -> isValidAtStartOf(each, chain, type))) {
                throw e;
            }
        }
    }

    private boolean isValidAtStartOf(
            X509Certificate certificate, X509Certificate[] chain, String type) {
        Set<TrustAnchor> anchors =
                Stream.of(getAcceptedIssuers())
                        .map(ca -> new TrustAnchor(ca, null))
                        .collect(Collectors.toSet());
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, null);
            parameters.setDate(certificate.getNotBefore());
            // A PEM file of CAs comes without revocation lists.
            parameters.setRevocationEnabled(false);
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(new CertPathTrustManagerParameters(parameters));
            ((X509TrustManager) factory.getTrustManagers()[0]).checkServerTrusted(chain, type);
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        current.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current.getAcceptedIssuers();
    }
}
