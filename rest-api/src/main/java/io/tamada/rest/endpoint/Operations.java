package io.tamada.rest.endpoint;

import io.tamada.dcs.Timestamps;
import io.tamada.ha.time.TimeSource;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Commands that nobody waits for: with `async=true` one is answered as soon as it has begun, and
/// what comes of it is kept here under a number.
///
/// A switchover or a restart may take longer than a proxy on the way keeps a connection.
public final class Operations implements AutoCloseable {

    public static final String ASYNC = "async";
    static final String PATH = "/operations/";

    private static final int KEPT_MAX = 100;

    /// @param answer null while it goes on
    private record Begun(String command, Instant at, @Nullable Response answer) {}

    private final TimeSource time;
    private final int bytesMax;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("rest-operation-", 0).factory());
    private final Map<Long, Begun> begun = new LinkedHashMap<>();
    private long last;

    Operations(TimeSource time, int bytesMax) {
        this.time = time;
        this.bytesMax = bytesMax;
    }

    /// Begins; the request's body is read before.
    Response begin(Endpoint endpoint, Request request) {
        Request.Read body = request.body().read(bytesMax);
        String command = request.method() + " " + request.path();
        Long number = add(new Begun(command, time.wall(), null));
        if (number == null) {
            return Response.text(503, KEPT_MAX + " commands go on already");
        }
        threads.execute(() -> finish(number, answer(endpoint, request.with(body))));
        return Response.json(202, Map.of("operation", number)).with("Location", PATH + number);
    }

    private static Response answer(Endpoint endpoint, Request request) {
        try {
            return endpoint.answer(request);
        } catch (InterruptedException e) {
            return Response.text(503, "this member is stopping");
        } catch (RuntimeException e) {
            return Response.failed(request, e);
        }
    }

    /// Null when there is no room: all that are kept go on.
    private synchronized @Nullable Long add(Begun operation) {
        if (begun.size() >= KEPT_MAX) {
            Long done =
                    begun.entrySet().stream()
                            .filter(e -> e.getValue().answer() != null)
                            .map(Map.Entry::getKey)
                            .findFirst()
                            .orElse(null);
            if (done == null) {
                return null;
            }
            begun.remove(done);
        }
        begun.put(++last, operation);
        return last;
    }

    private synchronized void finish(Long number, Response answer) {
        begun.computeIfPresent(number, (_, b) -> new Begun(b.command(), b.at(), answer));
    }

    /// What came of one, as far as it is.
    synchronized Response get(Request request) {
        String number = request.path().substring(request.path().lastIndexOf('/') + 1);
        Begun operation = number.matches("\\d{1,18}") ? begun.get(Long.valueOf(number)) : null;
        if (operation == null) {
            return Response.text(404, "There is no operation of this number, or no more");
        }
        Response answer = operation.answer();
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        result.put("command", operation.command());
        result.put("began", Timestamps.iso(operation.at()));
        result.put("status", answer == null ? null : answer.status());
        result.put("answer", answer == null ? null : answer.bodyText());
        return Response.json(200, result);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
