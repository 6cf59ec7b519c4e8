package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.client.InputNames;
import io.tamada.client.ProgressListener;
import io.tamada.dcs.HttpLine;
import io.tamada.dcs.Json;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.host.UrlHost;
import io.tamada.io.tls.TlsFailures;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.MemberIdentity;
import io.tamada.operations.protocol.MemberLogin;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// [MemberApi] over HTTP. Slow calls report their progress to the listener.
public final class HttpMemberApi implements MemberApi, AutoCloseable {

    /// The status endpoints. They need no permission, and are always requested at the published
    /// address, to show whether it works.
    private static final Set<String> STATUS_PATHS = Set.of("patroni", "health", "live");

    /// The endpoints that act on the whole cluster, and that any member can serve.
    private static final Set<String> CLUSTER_WIDE_PATHS =
            Set.of("config", "switchover", "failover");

    private final @Nullable LocalMember local;
    private final MemberLogin login;
    private final InputNames names;
    private final ProgressListener progress;
    private final TimeSource time;
    private final MemberHttpClients lines;
    private volatile boolean closed;

    /// One request to a member, with the parameters of [MemberApi#call].
    ///
    /// @param recipient the agent that the request is meant for
    private record Call(
            MemberIdentity recipient,
            MemberStatus member,
            String method,
            @Nullable String path,
            @Nullable Object body,
            Duration timeout) {

        HttpRequest request(URI base) {
            HttpRequest.Builder builder =
                    HttpRequest.newBuilder(path == null ? base : base.resolve("/" + path))
                            .header("User-Agent", "tamadactl")
                            .header(MemberIdentity.HEADER, recipient.header());
            if (body == null) {
                return builder.method(method, BodyPublishers.noBody()).build();
            }
            return builder.header("Content-Type", "application/json")
                    .method(method, BodyPublishers.ofString(Json.spaced(body)))
                    .build();
        }

        /// The timeout of a read that comes before the request itself.
        Duration shortTimeout() {
            return timeout.compareTo(SHORT) > 0 ? SHORT : timeout;
        }
    }

    /// @param lines not closed with this object, because other clients may share them
    public HttpMemberApi(
            MemberHttpClients lines,
            @Nullable LocalMember local,
            InputNames names,
            ProgressListener progress,
            TimeSource time) {
        this.lines = lines;
        RestAccess access = lines.access();
        this.local = local;
        this.login = new MemberLogin(access.credentials(), !access.insecure());
        this.names = names;
        this.progress = progress;
        this.time = time;
    }

    /// Reads the certificates now, and not at the first request.
    ///
    /// @throws ClientException.InvalidConfiguration if they are unusable
    public void load() {
        HttpLine _ = client();
    }

    private HttpLine client() {
        if (closed) {
            throw SharedConnections.closedClient();
        }
        return lines.published();
    }

    @Override
    public RestReply call(
            MemberStatus member,
            String method,
            @Nullable String path,
            @Nullable Object body,
            Duration timeout) {
        MemberIdentity named = MemberIdentity.UNKNOWN.named(member.name());
        return call(new Call(named, member, method, path, body, timeout));
    }

    @Override
    public MemberApi among(String scope) {
        MemberIdentity anyMember = MemberIdentity.ofCluster(scope, null);
        return (member, method, path, body, timeout) ->
                call(new Call(anyMember, member, method, path, body, timeout));
    }

    @Override
    public MemberApi within(ClusterDcs cluster) {
        return (member, method, path, body, timeout) -> {
            MemberIdentity wanted = cluster.identity(member);
            RestReply reply = call(new Call(wanted, member, method, path, body, timeout));
            if (reply.statusOrZero() == 403
                    && path != null
                    && CLUSTER_WIDE_PATHS.contains(path)
                    && !wanted.systemId().isEmpty()) {
                // On an overlay network, the member cannot see that the request comes from another
                // member's host, and denies it. Send it to the local member instead.
                MemberIdentity anyMember =
                        new MemberIdentity(wanted.scope(), "", wanted.systemId());
                Call redirected = new Call(anyMember, member, method, path, body, timeout);
                reply = Objects.requireNonNullElse(callLocally(redirected), reply);
            }
            return isFromAnother(reply, wanted)
                    ? new RestReply.Unreachable(wanted.misdirectedMessage())
                    : reply;
        };
    }

    /// Returns whether the response comes from another agent than the intended one. The system
    /// identifier is not compared: the right member may have the wrong data, and an operator must
    /// be able to replace that.
    private static boolean isFromAnother(RestReply reply, MemberIdentity wanted) {
        return reply instanceof RestReply.Answered(int status, String body, _)
                && (status == MemberIdentity.MISDIRECTED
                        || MemberIdentity.ofStatus(body).contradicts(wanted.withoutSystemId()));
    }

    private RestReply call(Call call) {
        MemberStatus member = call.member();
        String url = member.apiUrl();
        if (url == null) {
            return new RestReply.Unreachable(
                    member.name() + " has not published a REST API address");
        }
        HttpRequest request;
        try {
            URI published = URI.create(url);
            boolean isLocal =
                    local != null
                            && local.publishes(published)
                            && call.path() != null
                            && !STATUS_PATHS.contains(call.path());
            RestReply reply = isLocal ? callLocally(call) : null;
            if (reply != null) {
                return reply;
            }
            request = call.request(UrlHost.forHttpClient(published, lines.connectTimeout()));
        } catch (InterruptedException e) {
            return interruptedBefore(member);
        } catch (UnresolvedAddressException e) {
            return new RestReply.Unreachable(
                    "could not resolve the REST API address of %s: %s"
                            .formatted(member.name(), url));
        } catch (IllegalArgumentException e) {
            return new RestReply.Unreachable(
                    "%s has published an invalid REST API address: %s"
                            .formatted(member.name(), url));
        }
        return exchange(client(), request, call);
    }

    private static RestReply interruptedBefore(MemberStatus member) {
        Thread.currentThread().interrupt();
        return new RestReply.Unreachable("interrupted before " + member.name() + " was contacted");
    }

    /// Sends a request to `restapi.listen`. The configuration may be a copy from another host, so
    /// the server must first confirm that it is the recipient.
    ///
    /// @return null if the recipient does not listen there; the request has then not been sent
    private @Nullable RestReply callLocally(Call call) {
        MemberStatus member = call.member();
        try {
            String scheme = String.valueOf(member.apiUrl()).startsWith("https:") ? "https" : "http";
            URI url = local == null ? null : local.url(scheme, lines.connectTimeout());
            if (url == null) {
                return null;
            }
            HttpLine _ = client();
            Call question =
                    new Call(
                            call.recipient(), member, "GET", "liveness", null, call.shortTimeout());
            HttpResponse<String> answer =
                    send(lines.local(), question.request(url), member, question.timeout(), true);
            return MemberLogin.confirms(answer, call.recipient())
                    ? exchange(lines.local(), call.request(url), call)
                    : null;
        } catch (NoAnswer e) {
            return Thread.currentThread().isInterrupted()
                    ? new RestReply.Unreachable(e.reply.details())
                    : null;
        } catch (InterruptedException e) {
            return interruptedBefore(member);
        }
    }

    private RestReply exchange(HttpLine http, HttpRequest request, Call call) {
        try {
            HttpResponse<String> response =
                    login.send(request, call.recipient(), line(http, call), List.of()).join();
            return new RestReply.Answered(
                    response.statusCode(),
                    response.body().strip(),
                    ErrorCode.parse(response.headers().firstValue(ErrorCode.HEADER).orElse("")));
        } catch (CompletionException e) {
            return switch (e.getCause()) {
                case NoAnswer failure -> failure.reply;
                case MemberLogin.UnidentifiedServerException failure ->
                        new RestReply.Unreachable(Errors.text(failure));
                case RuntimeException failure -> throw failure;
                case null, default -> throw e;
            };
        }
    }

    /// Returns a blocking transport for [MemberLogin]. The login may send a GET before a command;
    /// if that GET fails, the member is reported as unreachable, because the command has not been
    /// sent.
    private MemberLogin.RequestSender line(HttpLine http, Call call) {
        return each -> {
            boolean before = !each.method().equals(call.method());
            Duration limit = before ? call.shortTimeout() : call.timeout();
            try {
                return CompletableFuture.completedFuture(
                        send(http, each, call.member(), limit, each.method().equals("GET")));
            } catch (NoAnswer e) {
                return CompletableFuture.failedFuture(
                        before ? new NoAnswer(new RestReply.Unreachable(e.reply.details())) : e);
            }
        };
    }

    private static final class NoAnswer extends Exception {
        private static final long serialVersionUID = 1;

        private final transient RestReply reply;

        NoAnswer(RestReply reply) {
            this.reply = reply;
        }
    }

    /// @param idempotent whether the request may be sent twice
    private HttpResponse<String> send(
            HttpLine http,
            HttpRequest request,
            MemberStatus member,
            Duration timeout,
            boolean idempotent)
            throws NoAnswer {
        CompletableFuture<HttpResponse<String>> pending = http.start(request, Json.LENGTH_MAX);
        try {
            return await(pending, member, timeout);
        } catch (ExecutionException e) {
            RestReply failed = failed(e.getCause() == null ? e : e.getCause(), request.uri());
            // The member may have closed an idle connection; the retry uses a new one.
            if (idempotent && failed instanceof RestReply.NoResponse) {
                return send(http, request, member, timeout, false);
            }
            throw new NoAnswer(failed);
        } catch (TimeoutException e) {
            String late =
                    "%s did not respond within %d seconds"
                            .formatted(member.name(), timeout.toSeconds());
            String risk =
                    request.method().equals("GET") ? "" : "; it may still execute the request";
            throw new NoAnswer(new RestReply.NoResponse(late + risk));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoAnswer(
                    new RestReply.NoResponse(
                            "interrupted while " + member.name() + " was processing the request"));
        } finally {
            pending.cancel(true);
            progress.waiting("");
        }
    }

    private HttpResponse<String> await(
            CompletableFuture<HttpResponse<String>> pending, MemberStatus member, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        long started = time.nanos();
        while (true) {
            Duration waited = Duration.ofNanos(time.nanos() - started);
            Duration left = timeout.minus(waited);
            if (!left.isPositive()) {
                throw new TimeoutException();
            }
            try {
                return pending.get(
                        Math.min(1000, Math.max(1, left.toMillis())), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (progress.showsWaiting()) {
                    progress.waiting(
                            "waiting for %s, %d s%s (Ctrl-C does not cancel the operation)"
                                    .formatted(
                                            member.name(),
                                            Duration.ofNanos(time.nanos() - started).toSeconds(),
                                            timeout.compareTo(SHORT) > 0 ? phase(member) : ""));
                }
            }
        }
    }

    /// The member's current task, if it reports one.
    private String phase(MemberStatus member) {
        String work = get(member, "patroni").report().work();
        return work == null ? "" : ": " + work;
    }

    private RestReply failed(Throwable cause, URI uri) {
        String where = uri.getScheme() + "://" + uri.getAuthority();
        return switch (cause) {
            case HttpConnectTimeoutException _ ->
                    new RestReply.Unreachable(
                            "could not connect to %s within %d seconds"
                                    .formatted(where, lines.connectTimeout().toSeconds()));
            case ConnectException e when e.getCause() instanceof UnresolvedAddressException ->
                    new RestReply.Unreachable(uri.getHost() + ": unknown host");
            case ConnectException _ -> new RestReply.Unreachable(where + ": connection refused");
            case SSLException e ->
                    new RestReply.Unreachable(
                            (TlsFailures.isUntrustedCertificate(e)
                                            ? HealthFacts.UNTRUSTED_PREFIX
                                            : "")
                                    + "%s: TLS failed (%s); see ctl.cacert, ctl.certfile and %s"
                                            .formatted(where, firstLine(e), names.insecure()));
            default -> new RestReply.NoResponse("%s: %s".formatted(where, firstLine(cause)));
        };
    }

    private static String firstLine(Throwable problem) {
        String message = problem.getMessage();
        return message == null
                ? problem.getClass().getSimpleName().toLowerCase(Locale.ROOT)
                : message.lines().findFirst().orElse("");
    }

    @Override
    public void close() {
        closed = true;
    }
}
