package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.tamada.dcs.call.ServerCalls.RetryPolicy;
import io.tamada.dcs.etcd.Etcd3Client.Reply;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Calls to fake v3 servers, for responses that a real server rarely gives.
class Etcd3ClientTest {

    private static Server server(String refusal) throws IOException {
        return server(
                refusal.isEmpty() ? Status.OK : Status.RESOURCE_EXHAUSTED.withDescription(refusal));
    }

    /// @param refusal `OK` for a server that does what it is asked to
    private static Server server(Status refusal) throws IOException {
        KVGrpc.KVImplBase keys =
                new KVGrpc.KVImplBase() {
                    @Override
                    public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
                        if (refusal.isOk()) {
                            answer.onNext(TxnResponse.getDefaultInstance());
                            answer.onCompleted();
                        } else {
                            answer.onError(refusal.asRuntimeException());
                        }
                    }
                };
        return server(keys);
    }

    /// A server that leaves it to the test when a request is answered.
    private static Server holding(Consumer<StreamObserver<TxnResponse>> onRequest)
            throws IOException {
        return server(
                new KVGrpc.KVImplBase() {
                    @Override
                    public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
                        onRequest.accept(answer);
                    }
                });
    }

    private static Server server(BindableService... services) throws IOException {
        return NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addServices(Stream.of(services).map(BindableService::bindService).toList())
                .build()
                .start();
    }

    private static Etcd3Client wire(Server... servers) {
        List<Integer> ports = List.of(servers).stream().map(Server::getPort).toList();
        return new Etcd3Client(EtcdSettings.of("etcd3", Stores.section(ports)), Stores.TIME);
    }

    private static Reply<TxnResponse> written(Server... servers) throws InterruptedException {
        try (Etcd3Client wire = wire(servers)) {
            return written(wire);
        }
    }

    private static Reply<TxnResponse> written(Etcd3Client wire) throws InterruptedException {
        return wire.call(
                KVGrpc.getTxnMethod(),
                TxnRequest.getDefaultInstance(),
                RetryPolicy.NEVER,
                Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(20))));
    }

    @ParameterizedTest
    @CsvSource({
        "FAILED_PRECONDITION, etcdserver: rpc not supported for learner, true",
        "UNAVAILABLE, etcdserver: rpc not supported for learner, true",
        "FAILED_PRECONDITION, etcdserver: not capable, true",
        "UNIMPLEMENTED, HTTP status code 404, true",
        "FAILED_PRECONDITION, etcdserver: something new, false",
        "UNAVAILABLE, etcdserver: no leader, true",
        "UNAVAILABLE, etcdserver: request timed out, false",
        "DATA_LOSS, etcdserver: corrupt cluster, false"
    })
    void a_server_that_cannot_serve_is_left_and_only_an_unproposed_write_is_repeated(
            Status.Code code, String description, boolean repeated) throws Exception {
        Server failing = server(code.toStatus().withDescription(description));
        Server well = server(Status.OK);
        try (Etcd3Client wire = wire(failing, well)) {
            assertThat(written(wire) instanceof Reply.Answered).isEqualTo(repeated);
            assertThat(written(wire)).isInstanceOf(Reply.Answered.class);
        } finally {
            List.of(failing, well).forEach(Server::shutdownNow);
        }
    }

    @Test
    void a_slow_response_is_used_after_the_other_servers_have_been_asked() throws Exception {
        Queue<StreamObserver<TxnResponse>> asked = new ConcurrentLinkedQueue<>();
        AtomicInteger requests = new AtomicInteger();
        Consumer<StreamObserver<TxnResponse>> onRequest =
                answer -> {
                    asked.add(answer);
                    if (requests.incrementAndGet() == 3) {
                        asked.element().onNext(TxnResponse.getDefaultInstance());
                        asked.element().onCompleted();
                    }
                };
        Server[] servers = {holding(onRequest), holding(onRequest), holding(onRequest)};
        try (Etcd3Client wire = wire(servers)) {
            assertThat(
                            wire.call(
                                    KVGrpc.getTxnMethod(),
                                    TxnRequest.getDefaultInstance(),
                                    RetryPolicy.HARMLESS,
                                    Deadline.after(Stores.TIME, Duration.ofSeconds(30))))
                    .isInstanceOf(Reply.Answered.class);
        } finally {
            List.of(servers).forEach(Server::shutdownNow);
        }
    }

    @Test
    void a_write_goes_on_after_its_login_though_its_connection_is_retired() throws Exception {
        BlockingQueue<StreamObserver<AuthenticateResponse>> logins = new LinkedBlockingQueue<>();
        AtomicBoolean loggedIn = new AtomicBoolean();
        Server server =
                server(
                        new KVGrpc.KVImplBase() {
                            @Override
                            public void txn(TxnRequest request, StreamObserver<TxnResponse> to) {
                                if (loggedIn.get()) {
                                    to.onNext(TxnResponse.getDefaultInstance());
                                    to.onCompleted();
                                } else {
                                    String refusal = "etcdserver: user name is empty";
                                    to.onError(
                                            Status.INVALID_ARGUMENT
                                                    .withDescription(refusal)
                                                    .asException());
                                }
                            }
                        },
                        new AuthGrpc.AuthImplBase() {
                            @Override
                            public void authenticate(
                                    AuthenticateRequest request,
                                    StreamObserver<AuthenticateResponse> to) {
                                logins.add(to);
                            }
                        });
        Server other = server(Status.OK);
        try (Etcd3Client wire = new Etcd3Client(withLogin(server), Stores.TIME)) {
            FutureTask<Reply<TxnResponse>> write = new FutureTask<>(() -> written(wire));
            Thread.ofPlatform().start(write);
            StreamObserver<AuthenticateResponse> login = logins.take();
            wire.reload(withLogin(other));
            assertThat(written(wire)).isInstanceOf(Reply.Answered.class);

            loggedIn.set(true);
            login.onNext(AuthenticateResponse.getDefaultInstance());
            login.onCompleted();

            assertThat(write.get()).isInstanceOf(Reply.Answered.class);
        } finally {
            List.of(server, other).forEach(Server::shutdownNow);
        }
    }

    private static EtcdSettings withLogin(Server server) {
        String host = "127.0.0.1:" + server.getPort();
        return EtcdSettings.of(
                "etcd3",
                ConfigDocument.of(Map.of("host", host, "username", "u", "password", "secret")));
    }

    @Test
    void an_overloaded_server_is_skipped_but_a_full_database_is_an_error() throws Exception {
        Server busy = server("etcdserver: too many requests");
        Server full = server("etcdserver: mvcc: database space exceeded");
        Server well = server("");
        try {
            assertThat(written(busy, well)).isInstanceOf(Reply.Answered.class);
            assertThat(written(full, well)).isInstanceOf(Reply.Denied.class);
        } finally {
            List.of(busy, full, well).forEach(Server::shutdownNow);
        }
    }
}
