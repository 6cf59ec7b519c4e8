package io.tamada.io.tls;

import io.tamada.ha.model.internal.Errors;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Distinguishes TLS failures from unreachable servers, with the same messages for every backend.
public final class TlsFailures {

    private static final String PREFIX = "TLS failure: ";
    private static final int MAX_CAUSES = 16;

    private TlsFailures() {}

    /// Wraps the connection below a TLS client, so that a rejected client certificate is reported
    /// as such, and not as a broken pipe. Only for protocols that read after each request.
    public static Socket keepingAlerts(Socket plain) {
        return new AlertPreservingSocket(plain);
    }

    /// Describes the failure if it or one of its causes is a TLS failure.
    public static Optional<String> describe(@Nullable Throwable failure) {
        List<Throwable> causes = causes(failure);
        return causes.stream()
                .filter(SSLException.class::isInstance)
                .findFirst()
                .map(tls -> PREFIX + reason(tls, causes.getLast()));
    }

    /// Whether this side has ended the handshake because it does not accept the peer's certificate.
    public static boolean isUntrustedCertificate(Throwable failure) {
        return causes(failure).stream().anyMatch(CertificateException.class::isInstance);
    }

    private static List<Throwable> causes(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
    }

    /// Chooses which of two attempts' problems to report: the later one, unless only the earlier
    /// one is a TLS failure. The last attempt of a call often just times out, and a server's alert
    /// can be lost when it resets the connection.
    public static String moreInformative(String earlier, String later) {
        return earlier.contains(PREFIX) && !later.contains(PREFIX) ? earlier : later;
    }

    private static String reason(Throwable tls, Throwable root) {
        String message = Errors.text(tls);
        return switch (root) {
            case CertificateExpiredException _ ->
                    "the peer's certificate has expired (" + Errors.text(root) + ")";
            case CertificateNotYetValidException _ ->
                    "the peer's certificate is not valid yet (" + Errors.text(root) + ")";
            default -> {
                if (message.contains("PKIX path")) {
                    yield "the peer's certificate is not trusted (" + Errors.text(root) + ")";
                }
                boolean rejected =
                        message.contains("Received fatal alert")
                                && (message.contains("certificate")
                                        || message.contains("unknown_ca"));
                // Netty appends the bytes that it received.
                yield rejected
                        ? "the peer rejects our certificate (" + message + ")"
                        : message.replaceFirst("(not an SSL/TLS record):.*", "$1");
            }
        };
    }
}
