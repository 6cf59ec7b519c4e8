package io.tamada.testkit.internal;

import io.tamada.testkit.server.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A real etcd server process with the v3 API and, before etcd 3.6, the v2 API.
public final class EtcdServer extends ServerProcess {

    private final String name;
    private final int clientPort = FreePorts.next();
    private final int peerPort = FreePorts.next();
    private final List<String> more;
    private String cluster;
    private @Nullable Path executable;

    private EtcdServer(Path folder, String name, List<String> more) throws IOException {
        super(folder.resolve(name));
        this.name = name;
        this.more = more;
        this.cluster = name + "=" + peerUrl();
    }

    /// Creates a single server.
    ///
    /// @param more additional command-line arguments
    public static EtcdServer single(Path folder, String... more) throws IOException {
        return new EtcdServer(folder, "etcd", List.of(more));
    }

    /// Creates a cluster of three servers.
    public static List<EtcdServer> three(Path folder) throws IOException {
        List<EtcdServer> servers = new ArrayList<>();
        for (String name : List.of("one", "two", "three")) {
            servers.add(new EtcdServer(folder, name, List.of()));
        }
        String cluster =
                String.join(",", servers.stream().map(s -> s.name + "=" + s.peerUrl()).toList());
        servers.forEach(s -> s.cluster = cluster);
        return servers;
    }

    /// Adds a learner to the cluster of this server, which is running alone. The learner is not
    /// started.
    public EtcdServer addLearner(Path folder) throws IOException, InterruptedException {
        EtcdServer learner =
                new EtcdServer(folder, "learner", List.of("--initial-cluster-state=existing"));
        control("member", "add", learner.name, "--learner", "--peer-urls=" + learner.peerUrl());
        learner.executable = executable;
        learner.cluster = cluster + "," + learner.cluster;
        return learner;
    }

    @Override
    public int port() {
        return clientPort;
    }

    private String peerUrl() {
        return "http://127.0.0.1:" + peerPort;
    }

    private String clientUrl() {
        return (more.stream().anyMatch(m -> m.startsWith("--cert-file")) ? "https" : "http")
                + "://127.0.0.1:"
                + clientPort;
    }

    /// Runs this `etcd` executable instead of the default one.
    public EtcdServer using(Path etcd) {
        executable = etcd;
        return this;
    }

    private static String version(String etcd) throws IOException {
        Process process = new ProcessBuilder(etcd, "--version").redirectErrorStream(true).start();
        try {
            Eventually.await("etcd prints its version", () -> !process.isAlive());
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }

    @Override
    protected List<String> command() throws IOException {
        String etcd = (executable == null ? program("etcd", "etcd") : executable).toString();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                etcd,
                                "--name=" + name,
                                "--data-dir=" + folder().resolve("data"),
                                "--listen-client-urls=" + clientUrl(),
                                "--advertise-client-urls=" + clientUrl(),
                                "--listen-peer-urls=" + peerUrl(),
                                "--initial-advertise-peer-urls=" + peerUrl(),
                                "--initial-cluster=" + cluster));
        // etcd does not start with a flag that it does not know.
        String version = version(etcd);
        if (!version.contains("etcd Version: 3.3.")) {
            command.add("--unsafe-no-fsync");
        }
        if (version.matches("(?s).*etcd Version: 3\\.[0-5]\\..*")) {
            command.add("--enable-v2=true");
        }
        command.addAll(more);
        return command;
    }

    @Override
    public EtcdServer start() {
        super.start();
        return this;
    }

    @Override
    public EtcdServer serving() {
        super.serving();
        return this;
    }

    @Override
    protected boolean serves() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPort)) {
            return socket.isConnected();
        }
    }

    @Override
    public boolean leads() {
        try {
            return get("/metrics").contains("\netcd_server_is_leader 1\n");
        } catch (IOException e) {
            return false;
        }
    }

    /// Replaces the data of this stopped server, which then forms a cluster of its own.
    ///
    /// @param snapshot a file from `etcdctl snapshot save`; null for no data
    public EtcdServer restore(@Nullable Path snapshot) throws IOException, InterruptedException {
        Path data = folder().resolve("data");
        Files.move(data, Files.createTempDirectory(folder(), "lost").resolve("data"));
        cluster = name + "=" + peerUrl();
        if (snapshot != null) {
            control(
                    "snapshot",
                    "restore",
                    snapshot.toString(),
                    "--name=" + name,
                    "--data-dir=" + data,
                    "--initial-cluster=" + cluster,
                    "--initial-advertise-peer-urls=" + peerUrl());
        }
        return this;
    }

    /// Runs `etcdctl`. Works only without TLS and before authentication is enabled.
    public void control(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program("etcd", "etcdctl").toString()));
        command.add("--endpoints=127.0.0.1:" + clientPort);
        // A server that has just started may respond slowly.
        command.addAll(List.of("--dial-timeout=30s", "--command-timeout=30s"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("ETCDCTL_API", "3");
        Process running = builder.start();
        String said = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (running.waitFor() != 0) {
            throw new AssertionError(String.join(" ", arguments) + ": " + said);
        }
    }
}
