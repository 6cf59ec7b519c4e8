package io.tamada.rest.endpoint;

import io.tamada.rest.RestSettings;
import io.tamada.rest.auth.Authorization.AccessLevel;
import io.tamada.rest.http.MemoryPool;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.Set;
import java.util.concurrent.Semaphore;

/// Limits the total heap used by the requests in progress. Beyond a limit, the response is an
/// immediate 503.
///
/// Reads, commands and requests from other members are counted separately, so that no kind crowds
/// out another. Health checks, status requests and failsafe requests are not counted, because
/// nothing keeps them waiting.
public final class RequestLimiter {

    private static final int READS_MAX = 64;
    public static final int COMMANDS_MAX = 32;
    private static final int PEERS_MAX = 32;

    /// A body up to this size is read without reserving memory from the pool, like the headers. A
    /// stalled upload then cannot block a failsafe request.
    private static final int SMALL_UPLOAD = 16 * 1024;

    private static final int BODIES_BYTES = 8 << 20;

    private static final Set<String> UNCOUNTED = Set.of("patroni", "liveness", "readiness");
    private static final Set<String> FROM_PEERS = Set.of("pooler", "citus", "mpp");

    private volatile int bytesMax;
    private final MemoryPool bodies = new MemoryPool(BODIES_BYTES);
    private final Semaphore reads = new Semaphore(READS_MAX);
    private final Semaphore commands = new Semaphore(COMMANDS_MAX);
    private final Semaphore peers = new Semaphore(PEERS_MAX);

    /// @param bytesMax the maximum size of one body
    public RequestLimiter(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Applies another maximum size to subsequent requests.
    public void setBodyLimit(int nextBytesMax) {
        bytesMax = nextBytesMax;
    }

    /// Passes an authorized request to its endpoint, if there is room. A command is counted only
    /// after its body has arrived.
    public Response handle(Routes.Route route, Request request) throws InterruptedException {
        String path = Routes.firstPart(request.path());
        if (request.isRead()) {
            return UNCOUNTED.contains(path)
                    ? route.endpoint().handle(request)
                    : handleWithPermit(reads, route, request);
        }
        // A low limit must not refuse the request on which a primary depends during a DCS outage.
        int limit =
                route.accessLevel() == AccessLevel.FAILSAFE
                        ? Math.max(bytesMax, RestSettings.Limits.DEFAULT.bodyBytesMax())
                        : bytesMax;
        try (MemoryPool.Share share = bodies.share()) {
            Request.Read body =
                    request.body()
                            .read(
                                    limit,
                                    size ->
                                            size <= SMALL_UPLOAD
                                                    || share.growTo(RequestBodies.cost(size)));
            if (body instanceof Request.Read.NoMemory) {
                return Response.busy();
            }
            if (body instanceof Request.Read.TooLong) {
                return Response.text(413, "The request body exceeds " + limit + " bytes");
            }
            if (route.accessLevel() == AccessLevel.FAILSAFE) {
                return route.endpoint().handle(request.with(body));
            }
            return share.growTo(RequestBodies.cost(body))
                    ? handleWithPermit(
                            FROM_PEERS.contains(path) ? peers : commands, route, request.with(body))
                    : Response.busy();
        }
    }

    private static Response handleWithPermit(Semaphore kind, Routes.Route route, Request request)
            throws InterruptedException {
        if (!kind.tryAcquire()) {
            return Response.busy();
        }
        try {
            return route.endpoint().handle(request);
        } finally {
            kind.release();
        }
    }
}
