package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.concurrent.Semaphore;

/// Opens event streams and limits their number.
final class EventsEndpoint {

    private static final int STREAMS_MAX = 100;

    private final HaNode node;
    private final Semaphore free = new Semaphore(STREAMS_MAX);

    EventsEndpoint(HaNode node) {
        this.node = node;
    }

    Response open(Request request) {
        if (Request.isProbe(request.method())) {
            return Response.status(200);
        }
        return free.tryAcquire()
                ? Response.stream("text/event-stream", new EventStream(node, free::release))
                : Response.text(
                        503,
                        STREAMS_MAX
                                + " event streams are already open, which is the limit; try again later");
    }
}
