package io.tamada.dcs.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.tamada.ha.time.Deadline;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Makes a gRPC call with one request and one response, even on a streaming method.
final class UnaryCall {

    /// The listeners only complete a future, so they can run on the connection's thread.
    private static final CallOptions OPTIONS = CallOptions.DEFAULT.withExecutor(Runnable::run);

    private UnaryCall() {}

    sealed interface Result<A> {
        record Success<A>(A answer) implements Result<A> {}

        record Failure<A>(Status status) implements Result<A> {}
    }

    /// Sends one request and waits for its response. A stream stays open until the response
    /// arrives, because etcd's gRPC proxy cancels a half-closed one. It must not stay open longer:
    /// the proxy would go on renewing a lease by itself.
    static <Q, A> Result<A> call(
            Channel channel, MethodDescriptor<Q, A> method, Q request, Deadline by)
            throws InterruptedException {
        long nanos = by.remaining().toNanos();
        ClientCall<Q, A> call =
                channel.newCall(method, OPTIONS.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS));
        boolean streams = !method.getType().clientSendsOneMessage();
        Future<A> answer =
                streams ? firstResponse(call, request) : ClientCalls.futureUnaryCall(call, request);
        try {
            return new Result.Success<>(answer.get(nanos, TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            return new Result.Failure<>(Status.fromThrowable(e));
        } catch (TimeoutException e) {
            return new Result.Failure<>(Status.DEADLINE_EXCEEDED);
        } finally {
            if (answer.state() != Future.State.SUCCESS) {
                call.cancel("the caller has stopped waiting", null);
            } else if (streams) {
                // Close the stream normally, because etcd counts a cancelled stream as a failed
                // request.
                call.halfClose();
            }
        }
    }

    private static <Q, A> Future<A> firstResponse(ClientCall<Q, A> call, Q request) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A message) {
                        answer.complete(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.completeExceptionally(
                                (status.isOk() ? Status.UNAVAILABLE : status).asException());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        return answer;
    }

    /// Describes a status for the user.
    static String describe(Status status) {
        String text = status.getDescription();
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> "request timed out";
            case UNAVAILABLE -> text == null ? "the connection was lost" : text;
            default -> status.getCode() + (text == null ? "" : ": " + text);
        };
    }
}
