package io.tamada.rest.endpoint;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.OperationStatus;
import io.tamada.rest.http.MemoryPool;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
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

    private final TimeSource time;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(PlatformThreads.factory("rest-operation"));
    private final Map<Long, OperationStatus> entries = new LinkedHashMap<>();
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
        return Response.json(status, new OperationStatus.Id(number))
                .with("Location", PATH + number);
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
            var done =
                    entries.entrySet().stream()
                            .filter(e -> e.getValue().answer() != null)
                            .findFirst();
            if (done.isEmpty()) {
                return null;
            }
            entries.remove(done.get().getKey());
        }
        String command = request.method() + " " + request.path();
        entries.put(++last, new OperationStatus(command, time.wall(), null, null, null));
        return last;
    }

    private synchronized void finish(Long number, Response answer) {
        long length = 0;
        for (Long newestFirst : List.copyOf(entries.keySet()).reversed()) {
            if (entries.get(newestFirst) instanceof OperationStatus(_, _, _, _, String text)
                    && text != null) {
                length += text.length();
                if (length > RESULTS_LENGTH_MAX) {
                    entries.remove(newestFirst);
                }
            }
        }
        String error = answer.withImpliedErrorCode().code();
        entries.computeIfPresent(
                number,
                (_, running) ->
                        new OperationStatus(
                                running.command(),
                                running.began(),
                                answer.status(),
                                error,
                                answer.bodyText()));
    }

    /// Returns the current state of an operation.
    synchronized Response get(Request request) {
        String number = request.path().substring(request.path().lastIndexOf('/') + 1);
        OperationStatus operation =
                number.matches("\\d{1,18}") ? entries.get(Long.valueOf(number)) : null;
        return operation == null
                ? Response.text(404, "Unknown or expired operation ID")
                : Response.json(200, operation);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
