package io.tamada.rest;

import io.tamada.dcs.HttpLine;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.host.UrlHost;
import io.tamada.operations.protocol.MemberIdentity;
import io.tamada.operations.protocol.MemberLogin;
import io.tamada.operations.protocol.MemberLogin.UnidentifiedServerException;
import io.tamada.operations.protocol.RecordDocument;
import io.tamada.rest.endpoint.ReadEndpoints;
import io.tamada.rest.format.PeerDocuments;
import io.tamada.rest.internal.ProductVersion;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends HTTP requests to other members concurrently. A response is used only if it is complete by
/// the deadline.
public final class HttpPeerClient implements PeerClient, MemberRelay {

    private static final long BODY_BYTES_MAX = 1 << 20;

    /// An upper bound; the deadline of a request is usually shorter.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

    /// A connection to a peer that has been idle for this long is used, to keep it open. This is
    /// shorter than the 30 s after which the client and the REST server close them.
    private static final Duration WARM_INTERVAL = Duration.ofSeconds(15);

    private static final Duration WAKE_TIMEOUT = Duration.ofSeconds(2);

    /// The paths whose responses affect a decision, but do not identify the member that sent them.
    private static final Set<String> UNIDENTIFIED_PATHS = Set.of("/failsafe", "/liveness");

    private final TimeSource time;

    /// When each peer was last sent a request. Entries older than [#WARM_INTERVAL] are removed.
    private final Map<MemberName, Long> lastRequestNanos = new ConcurrentHashMap<>();

    private final HttpLine client;
    private final ExecutorService threads;
    private final MemberLogin login;
    private volatile MemberIdentity cluster = MemberIdentity.UNKNOWN;

    /// Creates a client.
    ///
    /// @throws IOException if a certificate cannot be read; the message names the file and the
    ///   cause
    public HttpPeerClient(PeerSettings settings) throws IOException {
        this(settings, new SystemTime());
    }

    /// @param time the clock that schedules checks for renewed certificates
    HttpPeerClient(PeerSettings settings, TimeSource time) throws IOException {
        this.time = time;

        threads = PlatformThreads.pool("peers");
        client = new HttpLine(ClientTls.context(settings, time), CONNECT_TIMEOUT);
        Credentials credentials = settings.credentials();
        // Only full verification identifies a member. Another service can have a certificate from
        // the same CA.
        login =
                new MemberLogin(
                        credentials == null ? null : credentials.joined(),
                        settings.verification() == PeerSettings.Verification.FULL);
    }

    @Override
    public void expectCluster(String scope, ClusterView view) {
        cluster = MemberIdentity.ofCluster(scope, view);
    }

    @Override
    public Map<MemberName, PeerAnswer> ask(Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        return all(
                peers,
                by,
                peer -> builder(peer.apiUrl() + "?" + ReadEndpoints.FRESH, null).GET(),
                response -> PeerDocuments.answer(response.body()),
                PeerAnswer.Silent::new);
    }

    /// Reads the cluster records that the peers have stored. Only the HA engine uses this.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    @Override
    public Map<MemberName, ClusterRecord> records(Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        Map<MemberName, ClusterRecord> found = new LinkedHashMap<>();
        all(
                        peers,
                        by,
                        peer -> builder(peer.apiUrl() + "?" + RecordDocument.FIELD, null).GET(),
                        response -> Optional.of(PeerDocuments.record(response.body())),
                        _ -> Optional.<ClusterRecord>empty())
                .forEach((name, record) -> record.ifPresent(r -> found.put(name, r)));
        return found;
    }

    @Override
    public Map<MemberName, Consent> failsafe(FailsafePing ping, Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        Peer self = new Peer(ping.name(), ping.apiUrl());
        return consents(
                "POST", PeerDocuments.ping(ping), peers, by, peer -> failsafeListProbe(self, peer));
    }

    /// Returns a request that identifies a Patroni member by its failsafe list, which must have
    /// both members at their addresses. Patroni serves that list from memory. For its status it
    /// queries PostgreSQL, and a hung server must not keep the primary from getting consent.
    private static List<MemberLogin.IdentityProbe> failsafeListProbe(Peer self, Peer peer) {
        return List.of(
                new MemberLogin.IdentityProbe(
                        "/failsafe", body -> PeerDocuments.lists(body, List.of(self, peer))));
    }

    /// Uses `PUT`, which Patroni rejects, so a Patroni member does not vote. It would treat a
    /// `POST` as a ping from a primary.
    @Override
    public Map<MemberName, Consent> votes(Candidacy candidacy, Collection<Peer> peers, Deadline by)
            throws InterruptedException {
        return consents("PUT", PeerDocuments.candidacy(candidacy), peers, by, _ -> List.of());
    }

    private Map<MemberName, Consent> consents(
            String method,
            String body,
            Collection<Peer> peers,
            Deadline by,
            Function<Peer, List<MemberLogin.IdentityProbe>> probes)
            throws InterruptedException {
        return new Round(cluster, by, Retry.ONCE, probes)
                .ask(
                        peers,
                        peer -> json(peer, method, "/failsafe", BodyPublishers.ofString(body)),
                        response ->
                                PeerDocuments.consent(
                                        response.statusCode(),
                                        response.body(),
                                        response.headers().firstValue("lsn")),
                        Consent.Denied::new);
    }

    @Override
    public boolean isAlive(Peer peer, Deadline by) throws InterruptedException {
        return all(
                        List.of(peer),
                        by,
                        p -> builder(p.apiUrl(), "/liveness").GET(),
                        _ -> true,
                        _ -> false)
                .getOrDefault(peer.name(), false);
    }

    @Override
    public void keepWarm(Collection<Peer> peers) {
        long now = time.nanos();
        lastRequestNanos.values().removeIf(last -> now - last >= WARM_INTERVAL.toNanos());
        List<Peer> unused = new ArrayList<>();
        for (Peer peer : peers) {
            if (lastRequestNanos.putIfAbsent(peer.name(), now) == null) {
                unused.add(peer);
            }
        }
        inBackground(unused, WARM_INTERVAL, peer -> builder(peer.apiUrl(), "/liveness").GET());
    }

    @Override
    public void wake(Collection<Peer> peers) {
        inBackground(
                List.copyOf(peers),
                WAKE_TIMEOUT,
                peer -> builder(peer.apiUrl(), "/wakeup").POST(BodyPublishers.noBody()));
    }

    /// Sends a request to each peer, and ignores the responses.
    private void inBackground(
            List<Peer> peers, Duration timeout, Function<Peer, HttpRequest.Builder> request) {
        if (peers.isEmpty() || threads.isShutdown()) {
            return;
        }
        threads.execute(() -> {
            try {
                var _ = all(peers, Deadline.after(time, timeout), request, _ -> true, _ -> false);
            } catch (InterruptedException e) {
                // The client was closed.
            }
        });
    }

    @Override
    public Reply forward(Peer to, String method, String path, @Nullable String body, Deadline by)
            throws InterruptedException {
        return forward(cluster, to, method, path, body, by);
    }

    @Override
    public MemberRelay toOtherGroup() {
        return (to, method, path, body, by) ->
                forward(cluster.withoutSystemId(), to, method, path, body, by);
    }

    private Reply forward(
            MemberIdentity group,
            Peer to,
            String method,
            String path,
            @Nullable String body,
            Deadline by)
            throws InterruptedException {
        var content = body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body);
        return new Round(group, by, Retry.NEVER, _ -> List.of())
                .ask(
                        List.of(to),
                        peer -> json(peer, method, path, content),
                        HttpPeerClient::reply,
                        Reply.NoMemberResponse::new)
                .getOrDefault(to.name(), new Reply.NoMemberResponse("not sent"));
    }

    private static Reply reply(HttpResponse<String> response) {
        String type = response.headers().firstValue("Content-Type").orElse("text/plain");
        return new Reply.Answered(response.statusCode(), type, response.body());
    }

    private static HttpRequest.Builder json(
            Peer peer, String method, String path, HttpRequest.BodyPublisher body) {
        return builder(peer.apiUrl(), path)
                .header("Content-Type", "application/json")
                .method(method, body);
    }

    /// @param path replaces the path of the URL; null to keep it
    private static HttpRequest.Builder builder(String url, @Nullable String path) {
        URI uri = URI.create(url);
        return HttpRequest.newBuilder(path == null ? uri : uri.resolve(path))
                .header("User-Agent", "Tamada/" + ProductVersion.OWN);
    }

    /// Whether a request is retried after a lost connection. The HTTP client retries only
    /// idempotent requests, so a POST on a connection that the peer has just closed would otherwise
    /// be lost.
    private enum Retry {
        NEVER,
        ONCE
    }

    private <T> Map<MemberName, T> all(
            Collection<Peer> peers,
            Deadline by,
            Function<Peer, HttpRequest.Builder> request,
            Function<HttpResponse<String>, T> read,
            Function<String, T> failure)
            throws InterruptedException {
        return new Round(cluster, by, Retry.NEVER, _ -> List.of())
                .ask(peers, request, read, failure);
    }

    /// One request to each of several peers, with one deadline for all.
    private final class Round {
        private final MemberIdentity group;
        private final Deadline by;
        private final Retry retry;
        private final Function<Peer, List<MemberLogin.IdentityProbe>> probes;

        /// The lookups and requests that must be cancelled at the end.
        private final Queue<CompletableFuture<?>> exchanges = new ConcurrentLinkedQueue<>();

        /// @param group what the identities of the peers have in common
        Round(
                MemberIdentity group,
                Deadline by,
                Retry retry,
                Function<Peer, List<MemberLogin.IdentityProbe>> probes) {
            this.group = group;
            this.by = by;
            this.retry = retry;
            this.probes = probes;
        }

        /// Sends a request to every peer, waits until the deadline, and cancels the requests still
        /// in flight.
        <T> Map<MemberName, T> ask(
                Collection<Peer> peers,
                Function<Peer, HttpRequest.Builder> request,
                Function<HttpResponse<String>, T> read,
                Function<String, T> failure)
                throws InterruptedException {
            Map<MemberName, CompletableFuture<HttpResponse<String>>> sent = new LinkedHashMap<>();
            Map<MemberName, T> result = new LinkedHashMap<>();
            try {
                for (Peer peer : peers) {
                    lastRequestNanos.put(peer.name(), time.nanos());
                    try {
                        // A slow DNS lookup for one peer must not delay the others.
                        CompletableFuture<URI> found =
                                UrlHost.forHttpClient(URI.create(peer.apiUrl()));
                        exchanges.add(found);
                        sent.put(peer.name(), found.thenCompose(url -> sendTo(peer, url, request)));
                    } catch (IllegalArgumentException e) {
                        result.put(peer.name(), failure.apply("invalid API URL: " + peer.apiUrl()));
                    }
                }
                for (var each : sent.entrySet()) {
                    result.put(each.getKey(), outcome(each.getValue(), by, read, failure));
                }
                return result;
            } finally {
                exchanges.forEach(exchange -> exchange.cancel(true));
            }
        }

        /// Sends a request to one member at its resolved URL. Fails with
        /// [UnidentifiedServerException] if another server responds there.
        private CompletableFuture<HttpResponse<String>> sendTo(
                Peer peer, URI url, Function<Peer, HttpRequest.Builder> requests) {
            HttpRequest.Builder request = requests.apply(new Peer(peer.name(), url.toString()));
            MemberLogin.RequestSender sender =
                    each -> send(HttpRequest.newBuilder(each, (_, _) -> true), by, retry);
            MemberIdentity wanted = group.named(peer.name());
            if (group.equals(MemberIdentity.UNKNOWN)) {
                return login.send(request.build(), wanted, sender, probes.apply(peer));
            }
            request.header(MemberIdentity.HEADER, wanted.header());
            return login.send(request.build(), wanted, sender, probes.apply(peer))
                    .thenCompose(response ->
                            responder(response)
                                    .thenApply(found -> {
                                        if (response.statusCode() == MemberIdentity.MISDIRECTED
                                                || found.contradicts(wanted)) {
                                            throw new UnidentifiedServerException(
                                                    wanted.misdirectedMessage());
                                        }
                                        return response;
                                    }));
        }

        /// Returns the identity of the server that responded. Patroni and earlier releases ignore
        /// the recipient header, so their status is requested if necessary.
        private CompletableFuture<MemberIdentity> responder(HttpResponse<String> response) {
            MemberIdentity stated = MemberIdentity.ofStatus(response.body());
            if (!stated.equals(MemberIdentity.UNKNOWN)
                    || response.headers().firstValue(MemberIdentity.HEADER).isPresent()
                    || !UNIDENTIFIED_PATHS.contains(response.uri().getPath())) {
                return CompletableFuture.completedFuture(stated);
            }
            // Wait for only half the remaining time. Patroni queries PostgreSQL for its status, and
            // a hung server must not keep the primary from getting consent.
            Deadline half = by.within(by.remaining().dividedBy(2));
            return send(builder(response.uri().toString(), "/patroni").GET(), half, Retry.NEVER)
                    .thenApply(status -> MemberIdentity.ofStatus(status.body()))
                    .exceptionally(_ -> MemberIdentity.UNKNOWN);
        }

        private CompletableFuture<HttpResponse<String>> send(
                HttpRequest.Builder request, Deadline until, Retry again) {
            Duration left = until.remaining();
            request.timeout(left.isZero() ? Duration.ofNanos(1) : left);
            var exchange = client.start(request.build(), BODY_BYTES_MAX);
            exchanges.add(exchange);
            return again == Retry.NEVER
                    ? exchange
                    : exchange.exceptionallyCompose(problem ->
                            isLostConnection(problem) && !until.hasPassed()
                                    ? send(request, until, Retry.NEVER)
                                    : CompletableFuture.failedFuture(problem));
        }
    }

    private static boolean isLostConnection(Throwable problem) {
        Throwable cause =
                problem instanceof CompletionException && problem.getCause() != null
                        ? problem.getCause()
                        : problem;
        return cause instanceof IOException && !(cause instanceof HttpTimeoutException);
    }

    private static <T> T outcome(
            CompletableFuture<HttpResponse<String>> exchange,
            Deadline by,
            Function<HttpResponse<String>, T> read,
            Function<String, T> failure)
            throws InterruptedException {
        try {
            return read.apply(exchange.get(by.remaining().toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return failure.apply("request timed out");
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return failure.apply(
                    switch (cause) {
                        case UnidentifiedServerException _ -> Errors.text(cause);
                        case ConnectException _
                                when cause.getCause() instanceof UnresolvedAddressException ->
                                "unknown host";
                        case ConnectException _ when cause.getMessage() == null ->
                                "connection refused";
                        default ->
                                cause.getClass().getSimpleName()
                                        + (cause.getMessage() == null
                                                ? ""
                                                : ": " + cause.getMessage());
                    });
        }
    }

    /// Cancels the requests in flight and stops the threads.
    @Override
    public void close() {
        client.close();
        threads.shutdownNow();
    }
}
