package io.tamada.io.tls;

import java.net.InetAddress;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Restricts the certificates that Java accepts because of their Common Name.
final class CommonNameTrust extends X509ExtendedTrustManager {

    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final X509ExtendedTrustManager trust;
    private final boolean acceptedIfAlone;

    /// @param acceptedIfAlone whether the Common Name is used in a certificate without alternative
    ///   names
    CommonNameTrust(X509ExtendedTrustManager trust, boolean acceptedIfAlone) {
        this.trust = trust;
        this.acceptedIfAlone = acceptedIfAlone;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        trust.checkServerTrusted(chain, type, socket);
        check(chain[0], socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        trust.checkServerTrusted(chain, type, engine);
        check(chain[0], engine.getHandshakeSession());
    }

    /// Rejects a certificate that matched only by a Common Name that must not be used. Java has
    /// already matched the host: an IP address with an alternative name, and a host name with the
    /// Common Name unless there is a DNS alternative name.
    private void check(X509Certificate certificate, @Nullable SSLSession session)
            throws CertificateException {
        String host = session == null ? null : session.getPeerHost();
        boolean accepted =
                has(certificate, DNS_NAME)
                        || (has(certificate, IP_ADDRESS) ? isAddress(host) : acceptedIfAlone);
        if (!accepted) {
            throw new CertificateException(
                    "the certificate has no alternative name for "
                            + host
                            + ", and its Common Name is not used");
        }
    }

    private static boolean has(X509Certificate certificate, Integer type)
            throws CertificateException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names != null && names.stream().anyMatch(name -> type.equals(name.getFirst()));
    }

    private static boolean isAddress(@Nullable String host) {
        try {
            return host != null && InetAddress.ofLiteral(host) != null;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw new CertificateException("the server's name cannot be verified without a connection");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        trust.checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        trust.checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        trust.checkClientTrusted(chain, type, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trust.getAcceptedIssuers();
    }
}
