package io.tamada.tools;

import io.tamada.harness.Cluster;
import io.tamada.harness.Daemon;
import io.tamada.harness.Dcs;
import io.tamada.harness.Host;
import io.tamada.harness.JsonTree;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// An etcd server process that can be killed, frozen and partitioned.
public final class EtcdStore implements Dcs {

    private static final Pattern REQUESTS =
            Pattern.compile("grpc_server_msg_received_total\\{.*grpc_service=\"etcdserverpb");

    private final Path folder;
    private final String program;
    private final Host host;
    private final int clientPort = FreePorts.next();
    private final int peerPort = FreePorts.next();
    private final Daemon daemon;

    public EtcdStore(Path folder, String program, Host host) {
        this.folder = folder;
        this.program = program;
        this.host = host;
        daemon = new Daemon(folder, "etcd");
    }

    @Override
    public String section(int member, Path own) {
        return "etcd3:\n  host: '" + host.at(clientPort) + "'\n";
    }

    public int port() {
        return clientPort;
    }

    /// Whether the leader key exists, according to etcd.
    public boolean hasLeader(HttpClient http) throws IOException, InterruptedException {
        return leaderKey(http).at("kvs").value() != null;
    }

    /// Returns just after the leader has renewed its lease: the worst time to lose it.
    public void awaitRenewal(Duration timeout) throws IOException, InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            String lease = leaderKey(http).at("kvs").items().getFirst().at("lease").text();
            for (long before = Long.MAX_VALUE; System.nanoTime() - end < 0; Thread.sleep(20)) {
                long left = Long.parseLong(call(http, "/v3/lease/timetolive", "ID", lease).at("TTL").text());
                if (left > before) {
                    // The leader publishes the renewal in its member key next.
                    Thread.sleep(100);
                    return;
                }
                before = left;
            }
        }
        throw new StepFailed("the leader did not renew its lease");
    }

    private JsonTree leaderKey(HttpClient http) throws IOException, InterruptedException {
        byte[] key = ("/service/" + Cluster.SCOPE + "/leader").getBytes(StandardCharsets.UTF_8);
        return call(http, "/v3/kv/range", "key", Base64.getEncoder().encodeToString(key));
    }

    private JsonTree call(HttpClient http, String path, String field, String value) throws IOException, InterruptedException {
        HttpRequest request = request(path)
                .POST(HttpRequest.BodyPublishers.ofString("{\"" + field + "\": \"" + value + "\"}"))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException("etcd refused " + path + ": " + response.body());
        }
        return JsonTree.of(response.body());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + host.at(clientPort) + path)).timeout(Duration.ofSeconds(5));
    }

    /// Starts the server, or restarts it with its existing data.
    @Override
    public void start() throws IOException {
        if (process().isPresent()) {
            return;
        }
        String client = "http://" + host.at(clientPort);
        String peer = "http://127.0.0.1:" + peerPort;
        List<String> command = new ArrayList<>(host.enter());
        command.addAll(List.of(
                program, "--name", "store", "--data-dir", folder.resolve("data").toString(),
                "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer,
                "--initial-advertise-peer-urls", peer, "--initial-cluster", "store=" + peer));
        daemon.start(command, Map.of());
    }

    /// Returns the server's request count so far; empty if it does not respond. gRPC and JSON
    /// gateway calls both count. On a stream, such as a watch, only client messages count.
    public Optional<Long> requests() {
        HttpRequest request = request("/metrics").build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            return Optional.of(http.send(request, HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .filter(line -> REQUESTS.matcher(line).lookingAt())
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum());
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    public Optional<ProcessHandle> process() {
        return daemon.process();
    }

    @Override
    public void stop() {
        daemon.kill();
    }
}
