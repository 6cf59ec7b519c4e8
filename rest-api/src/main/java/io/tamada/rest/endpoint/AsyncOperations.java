package io.tamada.rest.endpoint;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.http.MemoryPool;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Runs commands asynchronously. With `async=true`, the response is sent as soon as the command
/// starts, and its result is kept under an operation ID.
///
/// A switchover or restart can take longer than a proxy keeps a connection open.
public final class AsyncOperations implements AutoCloseable {

    public static final String ASYNC = "async";
    static final String PATH = "/operations/";

    private static final int KEPT_MAX = 100;

    /// The total length of the results that are kept, apart from the newest.
    private static final int RESULTS_LENGTH_MAX = 1 << 20;

    private static final int BODIES_BYTES = 6 << 20;

    /// @param answer null while the operation is running
    private record Tracked(String command, Instant at, @Nullable Result answer) {}

    private record Result(int status, @Nullable String code, String text) {}

    private final TimeSource time;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(PlatformThreads.factory("rest-operation"));
    private final Map<Long, Tracked> entries = new LinkedHashMap<>();
    private final MemoryPool bodies = new MemoryPool(BODIES_BYTES);
    private long last;

    AsyncOperations(TimeSource time) {
        this.time = time;
        // Start at the current time, so that the IDs of an earlier agent process are not reused.
        last = time.wall().toEpochMilli();
    }

    /// Reads the request body, then starts the operation.
    Response begin(Endpoint endpoint, Request request) {
        Request.Read body = request.received();
        MemoryPool.Share share = bodies.share();
        if (!share.growTo(RequestBodies.cost(body))) {
            return Response.busy();
        }
        Long number = add(request);
        if (number == null) {
            share.close();
            return Response.error(
                    503,
                    ErrorCode.BUSY,
                    KEPT_MAX
                            + " operations are already running, which is the limit; try again later");
        }
        threads.execute(() -> {
            try (share) {
                finish(number, answer(endpoint, request.with(body)));
            }
        });
        return withOperationId(202, number);
    }

    /// Keeps the result of work that goes on after its command has been answered.
    ///
    /// @return the response with the ID; null if there is no room
    @Nullable Response track(Request request, CompletionStage<Response> end) {
        Long number = add(request);
        if (number == null) {
            return null;
        }
        var _ = end.thenAccept(answer -> finish(number, answer));
        return withOperationId(200, number);
    }

    private static Response withOperationId(int status, long number) {
        return Response.json(status, Map.of("operation", number)).with("Location", PATH + number);
    }

    private static Response answer(Endpoint endpoint, Request request) {
        try {
            return endpoint.handle(request);
        } catch (InterruptedException e) {
            return Response.error(503, ErrorCode.RESULT_UNKNOWN, "this member is shutting down");
        } catch (RuntimeException e) {
            return Response.failed(request, e);
        }
    }

    /// Returns null if the table is full of running operations.
    private synchronized @Nullable Long add(Request request) {
        if (entries.size() >= KEPT_MAX) {
            Long done =
                    entries.entrySet().stream()
                            .filter(e -> e.getValue().answer() != null)
                            .map(Map.Entry::getKey)
                            .findFirst()
                            .orElse(null);
            if (done == null) {
                return null;
            }
            entries.remove(done);
        }
        String command = request.method() + " " + request.path();
        entries.put(++last, new Tracked(command, time.wall(), null));
        return last;
    }

    private synchronized void finish(Long number, Response answer) {
        long length = 0;
        for (Long newestFirst : List.copyOf(entries.keySet()).reversed()) {
            if (entries.get(newestFirst) instanceof Tracked(_, _, Result(_, _, String text))) {
                length += text.length();
                if (length > RESULTS_LENGTH_MAX) {
                    entries.remove(newestFirst);
                }
            }
        }
        Result result =
                new Result(
                        answer.status(), answer.withImpliedErrorCode().code(), answer.bodyText());
        entries.computeIfPresent(number, (_, b) -> new Tracked(b.command(), b.at(), result));
    }

    /// Returns the current state of an operation.
    synchronized Response get(Request request) {
        String number = request.path().substring(request.path().lastIndexOf('/') + 1);
        Tracked operation = number.matches("\\d{1,18}") ? entries.get(Long.valueOf(number)) : null;
        if (operation == null) {
            return Response.text(404, "Unknown or expired operation ID");
        }
        Result answer = operation.answer();
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        result.put("command", operation.command());
        result.put("began", Timestamps.iso(operation.at()));
        result.put("status", answer == null ? null : answer.status());
        result.put("error", answer == null ? null : answer.code());
        result.put("answer", answer == null ? null : answer.text());
        return Response.json(200, result);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
