package io.tamada.rest;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Metric;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.MemberIdentity;
import io.tamada.rest.auth.AuthRateLimiter;
import io.tamada.rest.auth.Authorization;
import io.tamada.rest.auth.HostNames;
import io.tamada.rest.auth.Insiders;
import io.tamada.rest.endpoint.Admission;
import io.tamada.rest.endpoint.HealthCheck;
import io.tamada.rest.endpoint.Routes;
import io.tamada.rest.endpoint.Senders;
import io.tamada.rest.http.CipherSuites;
import io.tamada.rest.http.HttpTransport;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import io.tamada.rest.http.ServerTls;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/// Serves a member's REST API until it is closed.
///
/// ```java
/// try (RestServer _ = RestServer.start(RestSettings.of(section), agent, () -> {})) {
///     agent.start();
///     agent.ended().toCompletableFuture().join();
/// }
/// ```
///
/// Reads are served from the member's published snapshot. They do not query the DCS or PostgreSQL,
/// or wait for the engine. Commands are written to the DCS or passed to the engine, each with a
/// timeout.
public final class RestServer implements AutoCloseable {

    private static final Logger LOG = System.getLogger(RestServer.class.getName());

    private final HaNode node;
    private final Routes routes;
    private final Admission admission;
    private final ExecutorService lookUps;
    private final HostNames names;
    private final Senders senders;
    private final AuthRateLimiter rateLimiter;
    private volatile HttpTransport transport;
    private RestSettings settings;
    private volatile boolean tlsOptional;
    private Authorization authorization;
    private @Nullable ServerTls tls;

    private RestServer(
            RestSettings settings, RestTransition transition, HaNode node, HostProgram program)
            throws IOException {
        this.node = node;
        this.settings = settings;
        this.lookUps = PlatformThreads.pool("rest-names");
        this.names = new HostNames(node.time(), lookUps);
        this.senders = new Senders(node, program, new Insiders(node, names, lookUps));
        this.rateLimiter = new AuthRateLimiter(node.time());
        this.routes = new Routes(node, program);
        this.admission = new Admission(settings.limits().bodyBytesMax());
        this.authorization = authorization(settings, transition);
        this.tlsOptional = transition.tlsOptional();
        this.tls = settings.tls() == null ? null : new ServerTls(settings.tls(), node.time());
        routes.reads().servedWith(tls);
        this.transport = listen(settings, tls, authorization);
    }

    /// Binds the address and starts serving requests.
    ///
    /// @param program the host application; `POST /reload` makes it reload its configuration
    /// @throws IOException if the address cannot be bound or a certificate cannot be read; the
    ///   message gives the cause
    public static RestServer start(RestSettings settings, HaNode node, HostProgram program)
            throws IOException {
        return start(settings, RestTransition.NONE, node, program);
    }

    /// Like [#start(RestSettings, HaNode, HostProgram)], with the additional settings for a change of the password or of TLS.
    public static RestServer start(
            RestSettings settings, RestTransition transition, HaNode node, HostProgram program)
            throws IOException {
        return new RestServer(settings, transition, node, program);
    }

    private Authorization authorization(RestSettings with, RestTransition transition) {
        Authorization result =
                new Authorization(
                        with,
                        transition.accepted(with),
                        transition.publicConfig(),
                        names,
                        senders.insiders(),
                        rateLimiter);
        result.problems().forEach(problem -> LOG.log(Level.WARNING, problem));
        return result;
    }

    /// @param by the access rules for this listener
    private HttpTransport listen(RestSettings with, @Nullable ServerTls through, Authorization by)
            throws IOException {
        RestSettings.Tls secure = with.tls();
        if (secure != null && CipherSuites.excludeTls12(secure.ciphers())) {
            LOG.log(
                    Level.WARNING,
                    "restapi.ciphers permits no TLS 1.2 cipher suite that Java supports; clients need TLS 1.3");
        }
        try {
            return new HttpTransport(
                    with,
                    through == null ? null : through.context(),
                    () -> tlsOptional,
                    node.time(),
                    request -> answer(request, by));
        } catch (SocketException e) {
            throw new IOException(
                    "restapi.listen: cannot listen on " + with.listen() + ": " + Errors.text(e), e);
        } catch (UnresolvedAddressException e) {
            throw new IOException(
                    "restapi.listen: cannot listen on "
                            + with.listen()
                            + ": the name does not resolve",
                    e);
        }
    }

    /// Applies new settings and reloads the certificates from disk. The listener is replaced only
    /// if the address, port, backlog or TLS settings changed. Requests in progress then end as in
    /// [#close], so do not call this method from a request handler.
    ///
    /// @throws IOException as for [#start]; the previous settings remain in use
    public synchronized void reload(RestSettings next) throws IOException {
        reload(next, RestTransition.NONE);
    }

    /// Like [#reload(RestSettings)], with the additional settings for a change of the password or of TLS.
    public synchronized void reload(RestSettings next, RestTransition transition)
            throws IOException {
        ServerTls nextTls = tls;
        if (!Objects.equals(next.tls(), settings.tls())) {
            nextTls = next.tls() == null ? null : new ServerTls(next.tls(), node.time());
        } else if (nextTls != null) {
            nextTls.reload();
        }
        Authorization nextAuthorization = authorization(next, transition);
        HttpTransport former = transport;
        if (next.listen().port() != settings.listen().port()) {
            transport = listen(next, nextTls, nextAuthorization);
            former.close();
        } else if (!next.listen().equals(settings.listen())
                || !Objects.equals(next.tls(), settings.tls())
                || next.backlog() != settings.backlog()) {
            // With the same port, one of the addresses may be a wildcard, so both cannot be bound
            // at once.
            former.close();
            transport = replaceListener(next, nextTls, nextAuthorization);
        } else {
            former.use(next, request -> answer(request, nextAuthorization));
        }
        admission.use(next.limits().bodyBytesMax());
        authorization = nextAuthorization;
        tlsOptional = transition.tlsOptional();
        tls = nextTls;
        routes.reads().servedWith(nextTls);
        settings = next;
    }

    /// Replaces a closed listener. If that fails, listens with the previous settings again.
    private HttpTransport replaceListener(
            RestSettings next, @Nullable ServerTls nextTls, Authorization nextAuthorization)
            throws IOException {
        try {
            return listen(next, nextTls, nextAuthorization);
        } catch (IOException e) {
            transport = listen(settings, tls, authorization);
            throw e;
        }
    }

    /// Returns the listen address. If the configured port is 0, it has the port that the system
    /// chose.
    public InetSocketAddress address() {
        return transport.address();
    }

    /// Handles a request as the listener would.
    synchronized Response answer(Request request) {
        return answer(request, authorization);
    }

    /// Handles a request. A request for another member is refused before authentication, so that its password is not counted as a failed login.
    private Response answer(Request request, Authorization by) {
        String recipient = request.recipient();
        if (recipient == null) {
            return routed(request, by);
        }
        HaStatus status = node.status();
        MemberIdentity me =
                MemberIdentity.ofCluster(status.scope(), status.view())
                        .named(status.member().name());
        Response response =
                me.contradicts(MemberIdentity.ofHeader(recipient))
                        ? probed(
                                request,
                                Response.text(
                                        MemberIdentity.MISDIRECTED,
                                        "The request is for another member or cluster"))
                        : routed(request, by);
        return response.with(MemberIdentity.HEADER, MemberIdentity.CHECKED);
    }

    private Response routed(Request request, Authorization by) {
        try {
            return switch (routes.match(request.method(), request.path())) {
                case Routes.Match.Health(HealthCheck check) ->
                        probed(request, health(check, request, by));
                case Routes.Match.Found(Routes.Route route) ->
                        probed(request, guarded(route, request, by).coded());
                case Routes.Match.WrongMethod(String allowed) ->
                        Response.text(405, "Method not allowed; use " + allowed)
                                .with("Allow", allowed);
                case Routes.Match.Nothing() -> Response.text(404, "Not found");
            };
        } catch (InterruptedException e) {
            return Response.error(503, ErrorCode.RESULT_UNKNOWN, "this member is shutting down");
        } catch (RuntimeException | Error e) {
            return Response.failed(request, e);
        }
    }

    /// Handles a health check. The status code is public, but the body is omitted if reads require authentication and the client has none.
    private Response health(HealthCheck check, Request request, Authorization by)
            throws InterruptedException {
        Response response = routes.health(check, request);
        return by.refusal(Authorization.Guard.READS_DETAILS, request, node.status().view()) == null
                ? response
                : response.withoutBody();
    }

    private Response guarded(Routes.Route route, Request request, Authorization by)
            throws InterruptedException {
        ClusterView view = node.status().view();
        Response refusal = by.refusal(route.guardOf(request), request, view);
        if (refusal != null) {
            return refusal;
        }
        if (by.dependsOnSender(route.guard())) {
            return admission.answer(senders.checking(route), request);
        }
        boolean seesMore =
                !route.forOperators().equals(route.endpoint())
                        && by.refusal(Authorization.Guard.CHANGES_STATE, request, view) == null;
        return admission.answer(
                seesMore ? new Routes.Route(route.guard(), route.forOperators()) : route, request);
    }

    private static Response probed(Request request, Response response) {
        return Request.isProbe(request.method()) ? response.withoutBody() : response;
    }

    /// Stops listening. Requests in progress get a second to finish. They are then interrupted, and
    /// get three more seconds to respond.
    @Override
    public synchronized void close() {
        transport.close();
        routes.close();
        lookUps.shutdownNow();
    }

    /// Returns what `GET /metrics` would.
    public List<Metric> metrics() throws InterruptedException {
        return routes.reads().metricValues();
    }

    /// Returns what `GET /patroni` would, as maps, lists, strings, numbers and booleans.
    public Map<String, @Nullable Object> statusDocument() {
        return routes.reads().statusValues();
    }
}
