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
import io.tamada.rest.auth.Authorization.AccessLevel;
import io.tamada.rest.auth.HostAddressCache;
import io.tamada.rest.auth.MemberHosts;
import io.tamada.rest.endpoint.HealthCheck;
import io.tamada.rest.endpoint.RequestLimiter;
import io.tamada.rest.endpoint.Routes;
import io.tamada.rest.endpoint.SenderCheck;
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
    private final RequestLimiter requestLimiter;
    private final ExecutorService lookUps;
    private final HostAddressCache names;
    private final SenderCheck senderCheck;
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
        this.names = new HostAddressCache(node.time(), lookUps);
        this.senderCheck = new SenderCheck(node, program, new MemberHosts(node, names, lookUps));
        this.rateLimiter = new AuthRateLimiter(node.time());
        this.routes = new Routes(node, program);
        this.requestLimiter = new RequestLimiter(settings.limits().bodyBytesMax());
        this.authorization = authorization(settings, transition);
        this.tlsOptional = transition.tlsOptional();
        this.tls = settings.tls() == null ? null : new ServerTls(settings.tls(), node.time());
        routes.reads().setTls(tls);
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

    /// Like [#start(RestSettings, HaNode, HostProgram)], with the additional settings for a change
    /// of the password or of TLS.
    public static RestServer start(
            RestSettings settings, RestTransition transition, HaNode node, HostProgram program)
            throws IOException {
        return new RestServer(settings, transition, node, program);
    }

    private Authorization authorization(RestSettings restSettings, RestTransition transition) {
        Authorization result =
                new Authorization(
                        restSettings,
                        transition.accepted(restSettings),
                        transition.publicConfig(),
                        names,
                        senderCheck.memberHosts(),
                        rateLimiter);
        result.problems().forEach(problem -> LOG.log(Level.WARNING, problem));
        return result;
    }

    /// @param accessRules the access rules for this listener
    private HttpTransport listen(
            RestSettings restSettings, @Nullable ServerTls serverTls, Authorization accessRules)
            throws IOException {
        RestSettings.Tls secure = restSettings.tls();
        if (secure != null && CipherSuites.excludeTls12(secure.ciphers())) {
            LOG.log(
                    Level.WARNING,
                    "restapi.ciphers permits no TLS 1.2 cipher suite that Java supports; clients need TLS 1.3");
        }
        try {
            return new HttpTransport(
                    restSettings,
                    serverTls == null ? null : serverTls.context(),
                    () -> tlsOptional,
                    node.time(),
                    request -> handle(request, accessRules));
        } catch (SocketException | UnresolvedAddressException e) {
            String why =
                    e instanceof SocketException ? Errors.text(e) : "the name does not resolve";
            throw new IOException(
                    "restapi.listen: cannot listen on " + restSettings.listen() + ": " + why, e);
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

    /// Like [#reload(RestSettings)], with the additional settings for a change of the password or
    /// of TLS.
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
            former.reconfigure(next, request -> handle(request, nextAuthorization));
        }
        requestLimiter.setBodyLimit(next.limits().bodyBytesMax());
        authorization = nextAuthorization;
        tlsOptional = transition.tlsOptional();
        tls = nextTls;
        routes.reads().setTls(nextTls);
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
    synchronized Response handle(Request request) {
        return handle(request, authorization);
    }

    /// Handles a request. A request for another member is refused before authentication, so that
    /// its password is not counted as a failed login.
    private Response handle(Request request, Authorization accessRules) {
        String recipient = request.recipient();
        if (recipient == null) {
            return dispatch(request, accessRules);
        }
        HaStatus status = node.status();
        MemberIdentity me =
                MemberIdentity.ofCluster(status.scope(), status.view())
                        .named(status.member().name());
        String misdirected = "The request is for another member or cluster";
        Response response =
                me.contradicts(MemberIdentity.ofHeader(recipient))
                        ? withoutBodyForProbe(
                                request, Response.text(MemberIdentity.MISDIRECTED, misdirected))
                        : dispatch(request, accessRules);
        return response.with(MemberIdentity.HEADER, MemberIdentity.CHECKED);
    }

    private Response dispatch(Request request, Authorization accessRules) {
        try {
            return switch (routes.match(request.method(), request.path())) {
                case Routes.Match.Health(HealthCheck check) ->
                        withoutBodyForProbe(request, health(check, request, accessRules));
                case Routes.Match.Found(Routes.Route route) ->
                        withoutBodyForProbe(
                                request,
                                authorizeAndHandle(route, request, accessRules)
                                        .withImpliedErrorCode());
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

    /// Handles a health check. The status code is public, but the body is omitted if reads require
    /// authentication and the client has none.
    private Response health(HealthCheck check, Request request, Authorization accessRules)
            throws InterruptedException {
        Response response = routes.reads().health(check, request);
        Response refusal =
                accessRules.refusal(AccessLevel.READS_DETAILS, request, node.status().view());
        return refusal == null ? response : response.withoutBody();
    }

    private Response authorizeAndHandle(
            Routes.Route route, Request request, Authorization accessRules)
            throws InterruptedException {
        ClusterView view = node.status().view();
        Response refusal = accessRules.refusal(route.accessLevelFor(request), request, view);
        if (refusal != null) {
            return refusal;
        }
        if (accessRules.dependsOnSender(route.accessLevel())) {
            return requestLimiter.handle(senderCheck.checking(route), request);
        }
        boolean isOperator =
                !route.forOperators().equals(route.endpoint())
                        && accessRules.refusal(AccessLevel.CHANGES_STATE, request, view) == null;
        return requestLimiter.handle(
                isOperator ? new Routes.Route(route.accessLevel(), route.forOperators()) : route,
                request);
    }

    private static Response withoutBodyForProbe(Request request, Response response) {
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
