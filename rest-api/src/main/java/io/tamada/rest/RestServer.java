package io.tamada.rest;

import io.tamada.ha.HaNode;
import io.tamada.rest.auth.AuthRateLimiter;
import io.tamada.rest.auth.Authorization;
import io.tamada.rest.auth.HostNames;
import io.tamada.rest.endpoint.HealthCheck;
import io.tamada.rest.endpoint.Routes;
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
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Serves a member's REST interface until it is closed.
///
/// Reads are answered from the member's published snapshot, never from the store, from PostgreSQL
/// or by waiting for the engine. Commands go through the store or are handed to the engine, each
/// with a bounded wait.
public final class RestServer implements AutoCloseable {

    private static final Logger LOG = System.getLogger(RestServer.class.getName());

    private final HaNode node;
    private final Routes routes;
    private final ExecutorService lookUps;
    private final HostNames names;
    private final AuthRateLimiter guesses;
    private volatile HttpTransport transport;
    private RestSettings settings;
    private Authorization authorization;
    private @Nullable ServerTls tls;

    private RestServer(RestSettings settings, HaNode node, HostProgram program) throws IOException {
        this.node = node;
        this.settings = settings;
        this.lookUps =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("rest-names-", 0).factory());
        this.names = new HostNames(node.time(), lookUps);
        this.guesses = new AuthRateLimiter(node.time());
        this.routes = new Routes(node, settings, program);
        this.authorization = authorization(settings);
        this.tls = settings.tls() == null ? null : new ServerTls(settings.tls(), node.time());
        this.transport = listen(settings, tls, authorization);
    }

    /// Binds the address and begins to answer.
    ///
    /// @param program what it runs in, which `POST /reload` makes read its configuration again
    /// @throws IOException when the address can't be bound or a certificate can't be read: the
    ///   message says which
    public static RestServer start(RestSettings settings, HaNode node, HostProgram program)
            throws IOException {
        return new RestServer(settings, node, program);
    }

    private Authorization authorization(RestSettings with) {
        Authorization result = new Authorization(with, names, guesses);
        result.problems().forEach(problem -> LOG.log(Level.WARNING, problem));
        return result;
    }

    /// @param by who may do what there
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
                    node.time(),
                    request -> answer(request, by));
        } catch (SocketException e) {
            throw new IOException(
                    "restapi.listen: can't listen on " + with.listen() + ": " + e.getMessage(), e);
        } catch (UnresolvedAddressException e) {
            throw new IOException(
                    "restapi.listen: can't listen on "
                            + with.listen()
                            + ": the name does not resolve",
                    e);
        }
    }

    /// Uses other settings from now on, and certificates as they are on disk now. The listener is
    /// replaced only where address, port or TLS settings changed; requests that run get a moment to
    /// end. May take a second then: not to be called from a request.
    ///
    /// @throws IOException as [#start]; the former settings stay in use
    public synchronized void reload(RestSettings next) throws IOException {
        ServerTls nextTls = tls;
        if (!Objects.equals(next.tls(), settings.tls())) {
            nextTls = next.tls() == null ? null : new ServerTls(next.tls(), node.time());
        } else if (nextTls != null) {
            nextTls.readAgain();
        }
        Authorization nextAuthorization = authorization(next);
        HttpTransport former = transport;
        if (next.listen().port() != settings.listen().port()) {
            transport = listen(next, nextTls, nextAuthorization);
            former.close();
        } else if (!next.listen().equals(settings.listen())
                || !Objects.equals(next.tls(), settings.tls())
                || next.backlog() != settings.backlog()) {
            // Of two addresses with one port, one may stand for all: only one can be listened on.
            former.close();
            transport = instead(next, nextTls, nextAuthorization);
        } else {
            former.use(next, request -> answer(request, nextAuthorization));
        }
        authorization = nextAuthorization;
        tls = nextTls;
        settings = next;
    }

    /// Listens in the place of a listener that is closed; where that can't be, as before.
    private HttpTransport instead(
            RestSettings next, @Nullable ServerTls nextTls, Authorization nextAuthorization)
            throws IOException {
        try {
            return listen(next, nextTls, nextAuthorization);
        } catch (IOException e) {
            transport = listen(settings, tls, authorization);
            throw e;
        }
    }

    /// Where it listens, with the port that the system chose if the configured one is 0.
    public InetSocketAddress address() {
        return transport.address();
    }

    private Response answer(Request request, Authorization by) {
        try {
            return switch (routes.match(request.method(), request.path())) {
                case Routes.Match.Health(HealthCheck check) ->
                        probed(request, health(check, request, by));
                case Routes.Match.Found(Routes.Route route) ->
                        probed(request, guarded(route, request, by));
                case Routes.Match.WrongMethod(String allowed) ->
                        Response.text(405, "Only " + allowed + " is possible here")
                                .with("Allow", allowed);
                case Routes.Match.Nothing() -> Response.text(404, "There is nothing here");
            };
        } catch (InterruptedException e) {
            return Response.text(503, "this member is stopping");
        } catch (RuntimeException | Error e) {
            return Response.failed(request, e);
        }
    }

    /// The status is for everybody; the document is not where reads are guarded.
    private Response health(HealthCheck check, Request request, Authorization by)
            throws InterruptedException {
        Response response = routes.health(check, request);
        return by.refusal(Authorization.Guard.SHOWS_INSIDES, request, node.status().view()) == null
                ? response
                : response.withoutBody();
    }

    private Response guarded(Routes.Route route, Request request, Authorization by)
            throws InterruptedException {
        Response refusal = by.refusal(route.guard(), request, node.status().view());
        return refusal != null ? refusal : route.endpoint().answer(request);
    }

    private static Response probed(Request request, Response response) {
        return Routes.isProbe(request.method()) ? response.withoutBody() : response;
    }

    /// Stops listening; running requests get a moment to end.
    @Override
    public synchronized void close() {
        transport.close();
        routes.close();
        lookUps.shutdownNow();
    }
}
