package io.tamada.dcs.etcd;

import io.tamada.dcs.HttpLine;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.call.AttemptOutcome;
import io.tamada.dcs.call.AttemptOutcome.Kind;
import io.tamada.dcs.call.ServerCalls;
import io.tamada.dcs.call.ServerCalls.Permit;
import io.tamada.dcs.call.ServerCalls.Result;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.dcs.etcd.Etcd2Reply.Answered;
import io.tamada.dcs.etcd.EtcdSettings.Login;
import io.tamada.dcs.internal.JsonExcerpt;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.tls.PemTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sends etcd v2 API requests to any server that responds, each with a deadline.
final class Etcd2Http implements AutoCloseable {

    /// The connect timeout, including the TLS handshake. Other servers are tried in the meantime.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final Etcd2Reply.NoResponse CLOSED =
            new Etcd2Reply.NoResponse("the DCS client is closed", false);

    private static final Call MEMBERS = new Call("GET", "/v2/members", Map.of(), null);

    private final EtcdServers servers;
    private final Discovery discovery;
    private final ServerCalls<Endpoint> calls;
    private final Etcd2HttpClients httpClients;
    private final TimeSource time;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Login login;

    /// @throws IllegalArgumentException if the TLS files are unusable
    Etcd2Http(EtcdSettings settings, TimeSource time) {
        this.servers = new EtcdServers(settings.endpoints(), settings.tls() != null, time);
        this.discovery = new Discovery(servers, settings.discovers(), time);
        this.time = time;
        this.login = settings.login();
        PemTls tls = settings.tls();
        this.httpClients =
                new Etcd2HttpClients(tls == null ? null : tls.renewingContext(), CONNECT_TIMEOUT);
        this.calls = EtcdCalls.to(servers, settings, time, httpClients::reconnect);
    }

    /// Applies the addresses and credentials of the changed settings. Other values are ignored.
    void reload(EtcdSettings changed) {
        servers.reload(changed);
        login = changed.login();
    }

    /// Sends a read request, and retries until a server responds or the deadline passes.
    Etcd2Reply read(String path, Map<String, String> query, Deadline by)
            throws InterruptedException {
        return reply(call(new Call("GET", path, query, null), RetryPolicy.HARMLESS, by));
    }

    /// Reads the directory of a cluster, without the keys of other clients.
    Etcd2Reply list(KeyPaths paths, Map<String, String> query, Deadline by)
            throws InterruptedException {
        Call call = new Call("GET", keyUrlPath(paths.base()), query, null, paths.prefix());
        return reply(call(call, RetryPolicy.HARMLESS, by));
    }

    /// Changes a key. A request that a server may have received is never resent.
    ///
    /// @param value null for none
    Etcd2Reply write(
            String method,
            String path,
            Map<String, String> query,
            @Nullable String value,
            Deadline by)
            throws InterruptedException {
        return reply(call(new Call(method, path, query, value), RetryPolicy.NEVER, by));
    }

    /// Resets a key's TTL. The request may be sent more than once. A refusal may then be the effect
    /// of another copy, so the outcome is unknown.
    Etcd2Reply refresh(String path, Map<String, String> query, Deadline by)
            throws InterruptedException {
        Result<Answered> result =
                call(new Call("PUT", path, query, null), RetryPolicy.HARMLESS, by);
        Answered response = result.response();
        return response != null && response.isRefusal() && result.copies() > 1
                ? new Etcd2Reply.NoResponse("a repeated renewal was refused", true)
                : reply(result);
    }

    private record Call(
            String method,
            String path,
            Map<String, String> query,
            @Nullable String value,
            @Nullable String listedPrefix) {
        Call(String method, String path, Map<String, String> query, @Nullable String value) {
            this(method, path, query, value, null);
        }
    }

    private Result<Answered> call(Call call, RetryPolicy repeat, Deadline by)
            throws InterruptedException {
        Result<Answered> result =
                calls.call(repeat, by, (server, permit) -> send(server, permit, call, repeat, by));
        Answered answer = result.response();
        if (answer != null && result.problem().isEmpty()) {
            discovery.recordResponse(
                    answer.server(), within -> clientUrls(answer.server(), within), by);
        }
        return result;
    }

    private static Etcd2Reply reply(Result<Answered> result) {
        Answered response = result.response();
        return response != null
                ? response
                : new Etcd2Reply.NoResponse(result.problem(), result.copies() > 0);
    }

    private AttemptOutcome<Answered> send(
            Endpoint server, Permit permit, Call call, RetryPolicy repeat, Deadline by)
            throws InterruptedException {
        // A write that may have been received cannot be retried elsewhere. This HTTP client cannot
        // connect without sending, so a harmless request tests the server first. It also reveals
        // the cluster ID.
        boolean mayBeLost =
                repeat == RetryPolicy.NEVER
                        && !servers.order().isPreferred(server)
                        && servers.inOrder().size() > 1;
        if ((mayBeLost || servers.needsIdCheck(server))
                && sendOnce(server, MEMBERS, by)
                        instanceof Etcd2Reply.NoResponse(String problem, _)) {
            return AttemptOutcome.noResponse(
                    by.hasPassed() ? Kind.TIMED_OUT : Kind.REJECTED, problem);
        }
        if (!permit.take()) {
            return AttemptOutcome.noResponse(Kind.REJECTED, "not sent");
        }
        return switch (sendOnce(server, call, by)) {
            case Etcd2Reply.NoResponse(String problem, _) when by.hasPassed() ->
                    AttemptOutcome.noResponse(Kind.TIMED_OUT, problem);
            case Etcd2Reply.NoResponse(String problem, boolean sent) ->
                    AttemptOutcome.noResponse(sent ? Kind.FAILED : Kind.REJECTED, problem);
            case Answered response when response.isServerError() ->
                    AttemptOutcome.error(Kind.FAILED, response, response.problem());
            case Answered response when response.lacksApi() ->
                    AttemptOutcome.error(Kind.UNSUITABLE, response, response.problem());
            case Answered answer -> AttemptOutcome.answered(answer);
        };
    }

    private List<String> clientUrls(Endpoint server, Deadline by) throws InterruptedException {
        return sendOnce(server, MEMBERS, by) instanceof Answered answered
                ? answered.clientUrls()
                : List.of();
    }

    /// Long-polls one server for a change.
    Etcd2Reply await(String path, Map<String, String> query, Deadline by)
            throws InterruptedException {
        List<Endpoint> order = servers.inOrder();
        if (order.isEmpty() || closed.getCount() == 0) {
            return CLOSED;
        }
        Endpoint server = order.getFirst();
        try {
            Call call = new Call("GET", path, query, null);
            return reply(server, httpClients.to(server).listen(request(server, call), by));
        } catch (UncheckedIOException e) {
            return new Etcd2Reply.NoResponse(server + ": " + Errors.text(e), false);
        }
    }

    private Etcd2Reply sendOnce(Endpoint server, Call call, Deadline by)
            throws InterruptedException {
        try {
            HttpLine line = httpClients.to(server);
            String prefix = call.listedPrefix();
            return reply(
                    server,
                    prefix == null
                            ? line.send(request(server, call), by)
                            : line.send(request(server, call), head -> listing(head, prefix), by));
        } catch (UncheckedIOException e) {
            return new Etcd2Reply.NoResponse(server + ": " + Errors.text(e), false);
        }
    }

    /// Parses a directory listing as a stream, and keeps only the cluster's keys. The stream is
    /// read on a thread of the HTTP client, and fails when the request is cancelled.
    private static BodySubscriber<String> listing(ResponseInfo head, String prefix) {
        if (head.statusCode() != 200) {
            return BodySubscribers.limiting(
                    BodySubscribers.ofString(StandardCharsets.UTF_8), Json.LENGTH_MAX);
        }
        return BodySubscribers.mapping(
                BodySubscribers.ofInputStream(),
                body -> {
                    try (body) {
                        return JsonExcerpt.ownKeys(body, "key", prefix);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    private HttpRequest.Builder request(Endpoint server, Call call) {
        // Use the host name where possible: a reverse proxy may need the Host header, which this
        // HTTP client takes only from the URL.
        String address =
                (servers.areEncrypted() ? "https://" : "http://")
                        + (servers.isFoundByName(server) ? server.authority() : server.literal());
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(address + call.path() + form("?", call.query())))
                        .method(
                                call.method(),
                                call.value() == null
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofString(
                                                form("", Map.of("value", call.value()))))
                        .header("Content-Type", "application/x-www-form-urlencoded");
        Login who = login;
        if (who != null) {
            byte[] credentials =
                    (who.user() + ":" + who.password()).getBytes(StandardCharsets.UTF_8);
            request.header(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        return request;
    }

    List<Finding> problems() {
        return servers.problems();
    }

    private static long clusterId(HttpLine.Reply.Answered answered) {
        return answered.response()
                .headers()
                .firstValue("X-Etcd-Cluster-ID")
                .filter(id -> id.matches("[0-9a-f]{1,16}"))
                .map(id -> Long.parseUnsignedLong(id, 16))
                .orElse(0L);
    }

    private Etcd2Reply reply(Endpoint server, HttpLine.Reply reply) {
        String rejection =
                reply instanceof HttpLine.Reply.Answered answered
                        ? servers.checkClusterId(server, clusterId(answered))
                        : null;
        if (rejection != null) {
            return new Etcd2Reply.NoResponse(rejection, true);
        }
        return switch (reply) {
            case HttpLine.Reply.Silent(String problem, boolean sent) ->
                    new Etcd2Reply.NoResponse(server + ": " + problem, sent);
            case HttpLine.Reply.Answered answered ->
                    new Answered(
                            server,
                            answered.response().statusCode(),
                            tree(answered.response().body()),
                            answered.numericHeader("X-Etcd-Index").orElse(0));
        };
    }

    private static Map<String, @Nullable Object> tree(String body) {
        try {
            return Json.parseObject(body);
        } catch (JsonException _) {
            return Map.of();
        }
    }

    private static String form(String start, Map<String, String> values) {
        return values.isEmpty()
                ? ""
                : values.entrySet().stream()
                        .map(e -> e.getKey() + "=" + escaped(e.getValue()))
                        .collect(Collectors.joining("&", start, ""));
    }

    /// Returns the URL path of a key or directory.
    static String keyUrlPath(String path) {
        return Arrays.stream(path.split("/", -1))
                .map(part -> escaped(part).replace("+", "%20"))
                .collect(Collectors.joining("/", "/v2/keys", ""));
    }

    private static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    TimeSource time() {
        return time;
    }

    /// Sleeps for the given time.
    ///
    /// @return whether this client was closed in the meantime
    boolean awaitClose(Duration pause) throws InterruptedException {
        return closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    @Override
    public void close() {
        closed.countDown();
        calls.close();
        httpClients.close();
    }
}
