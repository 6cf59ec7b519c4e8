package io.tamada.dcs.etcd;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.tamada.dcs.etcd.EtcdSettings.Login;
import io.tamada.dcs.etcd.UnaryCall.Result;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Authenticates to etcd. Gets a token if a user is configured, and a new one when the server
/// rejects it.
final class EtcdAuthentication {

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /// The errors with which the server requests authentication.
    private static final Set<String> AUTHENTICATION_REQUIRED =
            Set.of(
                    "etcdserver: user name is empty",
                    "etcdserver: invalid auth token",
                    "etcdserver: revision of auth store is old");

    private static final String AUTH_DISABLED = "etcdserver: authentication is not enabled";

    private volatile @Nullable Login login;
    private volatile @Nullable String token;

    EtcdAuthentication(@Nullable Login login) {
        this.login = login;
    }

    /// Switches to new credentials.
    void use(@Nullable Login changed) {
        if (!Objects.equals(login, changed)) {
            login = changed;
            token = null;
        }
    }

    /// An authenticated channel.
    record AuthenticatedChannel(Channel channel) {}

    <Q, A> Result<A> call(Channel channel, MethodDescriptor<Q, A> method, Q request, Deadline by)
            throws InterruptedException {
        Result<A> result = UnaryCall.call(withToken(channel), method, request, by);
        Login who = login;
        if (who != null
                && result instanceof Result.Failure<A>(Status status)
                && requiresAuthentication(status)) {
            // The server has not executed the request, so a retry is safe.
            Status refused = renew(channel, who, by);
            return refused == null
                    ? UnaryCall.call(withToken(channel), method, request, by)
                    : new Result.Failure<>(refused);
        }
        return result;
    }

    Result<MemberListResponse> members(Channel channel, Deadline by) throws InterruptedException {
        return call(
                channel,
                ClusterGrpc.getMemberListMethod(),
                MemberListRequest.getDefaultInstance(),
                by);
    }

    /// Returns the client URLs of the voting members; empty if the request fails.
    List<String> clientUrls(Channel channel, Deadline by) throws InterruptedException {
        return members(channel, by)
                        instanceof Result.Success<MemberListResponse>(MemberListResponse list)
                ? list.getMembersList().stream()
                        .filter(member -> !member.getIsLearner())
                        .flatMap(member -> member.getClientURLsList().stream())
                        .toList()
                : List.of();
    }

    AuthenticatedChannel authenticate(Channel channel, Deadline by) throws InterruptedException {
        Login who = login;
        if (who != null && token == null) {
            var _ = renew(channel, who, by);
        }
        return new AuthenticatedChannel(withToken(channel));
    }

    /// Whether a valid read failed because of the credentials or the user's roles. etcd reports a
    /// wrong password and a missing user name as invalid arguments.
    static boolean isDenial(Status status) {
        return switch (status.getCode()) {
            case INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED -> true;
            default -> false;
        };
    }

    static boolean requiresAuthentication(Status status) {
        return status.getDescription() != null
                && AUTHENTICATION_REQUIRED.contains(status.getDescription());
    }

    /// Logs in and stores the new token.
    ///
    /// @return null if a new token was issued or authentication is disabled; otherwise the error
    private @Nullable Status renew(Channel channel, Login who, Deadline by)
            throws InterruptedException {
        AuthenticateRequest request =
                AuthenticateRequest.newBuilder()
                        .setName(who.user())
                        .setPassword(who.password())
                        .build();
        return switch (UnaryCall.call(channel, AuthGrpc.getAuthenticateMethod(), request, by)) {
            case Result.Success<AuthenticateResponse>(AuthenticateResponse answer) -> {
                token = answer.getToken();
                yield null;
            }
            case Result.Failure<AuthenticateResponse>(Status status) -> {
                if (!AUTH_DISABLED.equals(status.getDescription())) {
                    yield status;
                }
                token = null;
                yield null;
            }
        };
    }

    private Channel withToken(Channel channel) {
        String now = token;
        if (now == null) {
            return channel;
        }
        Metadata headers = new Metadata();
        headers.put(TOKEN, now);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
