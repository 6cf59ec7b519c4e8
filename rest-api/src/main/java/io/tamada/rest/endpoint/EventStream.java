package io.tamada.rest.endpoint;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaNode;
import io.tamada.ha.dcs.Subscription;
import io.tamada.rest.format.EventText;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One client's stream of server-sent events.
///
/// The engine thread only adds events to a bounded queue. A client that reads too slowly is
/// disconnected. On reconnecting, it reads the current state, which is more useful than old events.
final class EventStream implements Response.Stream {

    private static final int STREAMS_MAX = 100;
    private static final int WAITING_MAX = 256;
    private static final int HEARTBEAT_SECONDS = 10;

    /// Sets the browser's reconnection delay in milliseconds and signals that the stream is open.
    private static final String GREETING = "retry: 1000\n: events of this member\n\n";

    private static final String HEARTBEAT = ": alive\n\n";

    private final HaNode node;
    private final Runnable ended;

    /// The thread that writes the stream; null once that thread may serve another connection.
    private @Nullable Thread writer;

    /// @param ended called when the stream ends
    private EventStream(HaNode node, Runnable ended) {
        this.node = node;
        this.ended = ended;
    }

    /// Returns the endpoint that opens event streams and limits their number.
    static Endpoint endpoint(HaNode node) {
        Semaphore free = new Semaphore(STREAMS_MAX);
        String full =
                STREAMS_MAX
                        + " event streams are already open, which is the limit; try again later";
        return request -> {
            if (Request.isProbe(request.method())) {
                return Response.status(200);
            }
            return free.tryAcquire()
                    ? Response.stream("text/event-stream", new EventStream(node, free::release))
                    : Response.text(503, full);
        };
    }

    @Override
    public void writeTo(Response.Sink out) throws IOException, InterruptedException {
        BlockingQueue<HaEvent> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
        useWriter(Thread.currentThread());
        try (Subscription _ =
                node.listen(event -> {
                    if (!waiting.offer(event)) {
                        disconnect();
                    }
                })) {
            out.write(GREETING);
            while (true) {
                HaEvent event = waiting.poll(HEARTBEAT_SECONDS, TimeUnit.SECONDS);
                out.write(event == null ? HEARTBEAT : EventText.of(event));
            }
        } finally {
            useWriter(null);
            ended.run();
        }
    }

    private synchronized void useWriter(@Nullable Thread thread) {
        writer = thread;
    }

    private synchronized void disconnect() {
        if (writer != null) {
            writer.interrupt();
        }
    }
}
