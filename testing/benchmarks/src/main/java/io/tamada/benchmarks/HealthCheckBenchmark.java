package io.tamada.benchmarks;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.rest.RestServer;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/// Measures sequential `GET /primary` requests on one loopback connection.
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class HealthCheckBenchmark {

    private static final byte[] REQUEST =
            "GET /primary HTTP/1.1\r\nHost: benchmark\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final byte[] answer = new byte[16 * 1024];
    private LoneLeader leader;
    private RestServer server;
    private Socket client;

    @Setup
    public void listen() throws IOException, InterruptedException {
        leader = new LoneLeader();
        server =
                RestServer.start(
                        RestSettings.of(ConfigDocument.of(Map.of("listen", "127.0.0.1:0"))),
                        leader.agent(),
                        () -> {});
        client = new Socket(server.address().getAddress(), server.address().getPort());
        client.setTcpNoDelay(true);
    }

    @TearDown
    public void close() throws IOException {
        client.close();
        server.close();
        leader.close();
    }

    /// @return the length of the response, whose body is a JSON document
    @Benchmark
    public int primary() throws IOException {
        client.getOutputStream().write(REQUEST);
        int length = 0;
        do {
            int read = client.getInputStream().read(answer, length, answer.length - length);
            if (read < 0) {
                throw new IOException("the member closed the connection");
            }
            length += read;
        } while (answer[length - 1] != '}' && answer[length - 1] != '\n');
        return length;
    }
}
