package io.tamada.rest.endpoint;

import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits the concurrent requests to an endpoint whose responses can take megabytes of heap or
/// milliseconds of CPU time. That leaves enough of both for the HA loop.
final class LimitedEndpoint implements Endpoint {

    private static final int WAIT_SECONDS = 2;

    private final Semaphore free;
    private final Endpoint endpoint;

    LimitedEndpoint(int atOnce, Endpoint endpoint) {
        this.free = new Semaphore(atOnce, true);
        this.endpoint = endpoint;
    }

    @Override
    public Response handle(Request request) throws InterruptedException {
        if (!free.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
            return Response.busy();
        }
        try {
            return endpoint.handle(request);
        } finally {
            free.release();
        }
    }
}
