package io.tamada.dcs.etcd;

import io.tamada.dcs.HttpLine;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.etcd.EtcdSettings.Login;
import io.tamada.dcs.tls.PemTls;
import io.tamada.dcs.tls.TlsFailures;
import io.tamada.ha.model.Errors;
import io.tamada.ha.model.Problem;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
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
///
/// A request that may have been applied is retried only if a duplicate is harmless.
final class Etcd2Http implements AutoCloseable {

    private static final Duration CONNECTING = Duration.ofSeconds(1);
    private static final Duration ROUND_PAUSE = Duration.ofMillis(200);
    private static final Duration SHORTEST_TRY = Duration.ofMillis(300);
    private static final Etcd2Reply.NoResponse CLOSED =
            new Etcd2Reply.NoResponse("the DCS client is closed", false);

    private static final Call MEMBERS = new Call("GET", "/v2/members", Map.of(), null);

    private final Servers servers;
    private final Discovery discovery;
    private final @Nullable ServiceLookup lookup;
    private final Etcd2Lines lines;
    private final TimeSource time;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Login login;

    /// @throws IllegalArgumentException if the TLS files are unusable
    Etcd2Http(EtcdSettings settings, TimeSource time) {
        this.servers = new Servers(settings.endpoints(), settings.tls() != null, time);
        this.discovery = new Discovery(servers, settings.discovers(), time);
        this.lookup =
                settings.records() == null
                        ? null
                        : new ServiceLookup(settings.records(), servers, time);
        this.time = time;
        this.login = settings.login();
        PemTls tls = settings.tls();
        this.lines = new Etcd2Lines(tls == null ? null : tls.renewingContext(), CONNECTING);
    }

    /// Applies the addresses and credentials of the changed settings. Other values are ignored.
    void reload(EtcdSettings changed) {
        servers.reload(changed);
        login = changed.login();
    }

    /// Sends a read request, and retries until a server responds or the deadline passes.
    Etcd2Reply read(String path, Map<String, String> query, Deadline by)
            throws InterruptedException {
        return call(new Call("GET", path, query, null), true, by);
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
        return call(new Call(method, path, query, value), false, by);
    }

    private record Call(
            String method, String path, Map<String, String> query, @Nullable String value) {}

    private Etcd2Reply call(Call call, boolean harmless, Deadline by) throws InterruptedException {
        Etcd2Reply reply =
                new Etcd2Reply.NoResponse("deadline expired before the request was sent", false);
        while (!by.hasPassed()) {
            if (lookup != null) {
                lookup.require(by);
            }
            List<Endpoint> order = servers.resolved(by);
            if (order.isEmpty()) {
                reply =
                        new Etcd2Reply.NoResponse(
                                "no etcd servers found in DNS SRV records", false);
            }
            int tries = order.isEmpty() ? 0 : Math.max(2, order.size());
            for (int i = 0; i < tries && !by.hasPassed(); i++) {
                if (closed.getCount() == 0) {
                    return CLOSED;
                }
                Deadline own = harmless ? share(by, tries - i) : by;
                reply = prevailing(reply, attempt(order.get(i % order.size()), call, own));
                if (!mayGoOn(reply, harmless)) {
                    return closed.getCount() == 0 ? CLOSED : reply;
                }
            }
            if (lookup != null) {
                lookup.noServerResponded();
            }
            long pause = Math.min(by.remaining().toMillis(), ROUND_PAUSE.toMillis());
            if (closed.await(pause, TimeUnit.MILLISECONDS)) {
                return CLOSED;
            }
        }
        return reply;
    }

    private static Etcd2Reply prevailing(Etcd2Reply earlier, Etcd2Reply later) {
        return earlier instanceof Etcd2Reply.NoResponse before
                        && later instanceof Etcd2Reply.NoResponse now
                ? new Etcd2Reply.NoResponse(
                        TlsFailures.prevailing(before.problem(), now.problem()), now.sent())
                : later;
    }

    private static Deadline share(Deadline by, int triesLeft) {
        Duration part = by.remaining().dividedBy(triesLeft);
        return by.within(part.compareTo(SHORTEST_TRY) < 0 ? SHORTEST_TRY : part);
    }

    private static boolean mayGoOn(Etcd2Reply reply, boolean harmless) {
        return switch (reply) {
            case Etcd2Reply.NoResponse(_, boolean sent) -> harmless || !sent;
            case Etcd2Reply.Answered answered -> harmless && answered.isServerError();
        };
    }

    private Etcd2Reply attempt(Endpoint server, Call call, Deadline by)
            throws InterruptedException {
        Duration timeout = by.remaining();
        Etcd2Reply reply =
                servers.isDoubted(server)
                                && once(server, MEMBERS, by.within(timeout.dividedBy(2)))
                                        instanceof Etcd2Reply.NoResponse(String problem, _)
                        ? new Etcd2Reply.NoResponse(problem, false)
                        : once(server, call, by);
        switch (reply) {
            case Etcd2Reply.Answered answered when !answered.isServerError() -> {
                servers.prefer(server);
                discovery.answered(server, within -> clientUrls(server, within), by);
            }
            case Etcd2Reply.Answered _ -> servers.leave(server);
            case Etcd2Reply.NoResponse(_, boolean sent) -> {
                if (!sent || timeout.compareTo(CONNECTING) >= 0) {
                    servers.leave(server);
                }
            }
        }
        return reply;
    }

    private List<String> clientUrls(Endpoint server, Deadline by) throws InterruptedException {
        return once(server, MEMBERS, by) instanceof Etcd2Reply.Answered answered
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
            return reply(server, lines.to(server).listen(request(server, call), by));
        } catch (UncheckedIOException e) {
            return new Etcd2Reply.NoResponse(server + ": " + Errors.text(e), false);
        }
    }

    private Etcd2Reply once(Endpoint server, Call call, Deadline by) throws InterruptedException {
        try {
            return reply(server, lines.to(server).send(request(server, call), by));
        } catch (UncheckedIOException e) {
            return new Etcd2Reply.NoResponse(server + ": " + Errors.text(e), false);
        }
    }

    private HttpRequest.Builder request(Endpoint server, Call call) {
        // A reverse proxy may need the name, which this client takes only from the URL.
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
            byte[] proof = (who.user() + ":" + who.password()).getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(proof));
        }
        return request;
    }

    List<Problem> problems() {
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
        String objection =
                reply instanceof HttpLine.Reply.Answered answered
                        ? servers.objection(server, clusterId(answered))
                        : null;
        if (objection != null) {
            return new Etcd2Reply.NoResponse(objection, false);
        }
        return switch (reply) {
            case HttpLine.Reply.Silent(String problem, boolean sent) ->
                    new Etcd2Reply.NoResponse(server + ": " + problem, sent);
            case HttpLine.Reply.Answered answered ->
                    new Etcd2Reply.Answered(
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
    static String keys(String path) {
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
    boolean closesWithin(Duration pause) throws InterruptedException {
        return closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    @Override
    public void close() {
        closed.countDown();
        lines.close();
    }
}
