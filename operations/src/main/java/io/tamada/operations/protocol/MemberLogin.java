package io.tamada.operations.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds the REST password to the requests that need it.
///
/// A published address does not prove who listens there: after a host is lost, any service can get
/// it. The password therefore goes only to a server that TLS has verified, or that has identified
/// itself in the response just before. That costs one round trip, and is never remembered.
public final class MemberLogin {

    /// The one read that needs the password from the start: without it, the request succeeds but
    /// leaves out the values.
    private static final String HISTORY = "/config-history";

    private final @Nullable String authorization;
    private final boolean verifiesTls;

    /// Sends one request.
    public interface RequestSender {
        CompletableFuture<HttpResponse<String>> send(HttpRequest request);
    }

    /// A read whose response can identify a Patroni member, which ignores the recipient header.
    ///
    /// @param identifies tests the body of the response
    public record IdentityProbe(String path, Predicate<String> identifies) {}

    /// The request was not executed, because the server may be someone else.
    public static final class UnidentifiedServerException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public UnidentifiedServerException(String message) {
            super(message);
        }
    }

    /// @param credentials `user:password`; null for none
    /// @param verifiesTls whether a TLS handshake verifies the server's CA and its host name
    public MemberLogin(@Nullable String credentials, boolean verifiesTls) {
        this.authorization = credentials == null ? null : header(credentials);
        this.verifiesTls = verifiesTls;
    }

    /// Returns the value of the `Authorization` header for `user:password`.
    public static String header(String credentials) {
        return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
    }

    /// Sends a request. A read gets the password only after the server has demanded it. Fails with
    /// [UnidentifiedServerException] if the password is needed and must not be sent.
    ///
    /// @param first the reads to try for the identification, before the server's status is
    ///   requested
    public CompletableFuture<HttpResponse<String>> send(
            HttpRequest request,
            MemberIdentity wanted,
            RequestSender sender,
            List<IdentityProbe> first) {
        if (authorization == null) {
            return sender.send(request);
        }
        HttpRequest authorized =
                HttpRequest.newBuilder(request, (_, _) -> true)
                        .header("Authorization", authorization)
                        .build();
        List<IdentityProbe> probes =
                Stream.concat(first.stream(), Stream.of(status(wanted))).toList();
        if (!request.method().equals("GET") || request.uri().getPath().equals(HISTORY)) {
            return afterIdentification(authorized, wanted, sender, probes);
        }
        return sender.send(request)
                .thenCompose(response -> {
                    if (response.statusCode() != 401) {
                        return completedFuture(response);
                    }
                    return confirms(response, wanted)
                            ? sender.send(authorized)
                            : afterIdentification(authorized, wanted, sender, probes);
                });
    }

    private static IdentityProbe status(MemberIdentity wanted) {
        return new IdentityProbe(
                "/patroni?cached=true",
                body -> {
                    MemberIdentity found = MemberIdentity.ofStatus(body);
                    return !found.scope().isEmpty() && !found.contradicts(wanted);
                });
    }

    private CompletableFuture<HttpResponse<String>> afterIdentification(
            HttpRequest authorized,
            MemberIdentity wanted,
            RequestSender sender,
            List<IdentityProbe> probes) {
        if (verifiesTls && authorized.uri().getScheme().equalsIgnoreCase("https")) {
            return sender.send(authorized);
        }
        IdentityProbe probe = probes.getFirst();
        HttpRequest asking =
                HttpRequest.newBuilder(authorized, (name, _) -> name.equalsIgnoreCase("User-Agent"))
                        .uri(authorized.uri().resolve(probe.path()))
                        .header(MemberIdentity.HEADER, wanted.header())
                        .GET()
                        .build();
        return sender.send(asking)
                .thenCompose(response -> {
                    if (confirms(response, wanted) || probe.identifies().test(response.body())) {
                        return sender.send(authorized);
                    }
                    return probes.size() > 1
                            ? afterIdentification(
                                    authorized, wanted, sender, probes.subList(1, probes.size()))
                            : failedFuture(unidentified(response, wanted));
                });
    }

    /// Whether the server says that it is the recipient. A member does so with any status, so also
    /// while it demands a password.
    public static boolean confirms(HttpResponse<String> response, MemberIdentity wanted) {
        return response.statusCode() != MemberIdentity.MISDIRECTED
                && response.request()
                        .headers()
                        .allValues(MemberIdentity.HEADER)
                        .contains(wanted.header())
                && response.headers()
                        .allValues(MemberIdentity.HEADER)
                        .contains(MemberIdentity.CHECKED);
    }

    private static UnidentifiedServerException unidentified(
            HttpResponse<String> response, MemberIdentity wanted) {
        return new UnidentifiedServerException(
                response.statusCode() == MemberIdentity.MISDIRECTED
                                || MemberIdentity.ofStatus(response.body()).contradicts(wanted)
                        ? wanted.misdirectedMessage()
                        : "the server at %s did not identify itself as the member (status %d), so it was not sent the password"
                                .formatted(response.uri().getAuthority(), response.statusCode()));
    }
}
