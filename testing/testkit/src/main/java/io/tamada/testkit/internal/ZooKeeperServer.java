package io.tamada.testkit.internal;

import io.tamada.testkit.server.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A real ZooKeeper server process, run from the class path. It needs `zookeeper`, `metrics-core`
/// and `snappy-java`.
public final class ZooKeeperServer extends ServerProcess {

    private final int port;
    private final List<String> jvm;

    private ZooKeeperServer(Path folder, int port, List<String> jvm) throws IOException {
        super(folder);
        this.port = port;
        this.jvm = jvm;
    }

    /// Creates a single server with a tick time of half a second.
    public static ZooKeeperServer single(Path folder) throws IOException {
        return single(folder, List.of(), "");
    }

    /// Creates a single server.
    ///
    /// @param jvm JVM options
    /// @param more additional settings
    public static ZooKeeperServer single(Path folder, List<String> jvm, String more)
            throws IOException {
        int port = FreePorts.next();
        return configured(
                folder, port, jvm, "clientPort=" + port + "\nclientPortAddress=127.0.0.1\n" + more);
    }

    /// Creates a server whose settings define its listen address.
    public static ZooKeeperServer configured(
            Path folder, int port, List<String> jvm, String settings) throws IOException {
        Files.createDirectories(folder.resolve("data"));
        Files.writeString(
                folder.resolve("zoo.cfg"),
                """
                tickTime=500
                initLimit=10
                syncLimit=4
                maxClientCnxns=0
                minSessionTimeout=1000
                maxSessionTimeout=60000
                admin.enableServer=false
                4lw.commands.whitelist=srvr,mntr
                dataDir=%s
                %s
                """
                        .formatted(folder.resolve("data"), settings));
        return new ZooKeeperServer(folder, port, jvm);
    }

    /// Creates the servers of an ensemble, without starting them.
    public static List<ZooKeeperServer> ensemble(Path folder, int size) throws IOException {
        StringBuilder peers = new StringBuilder();
        List<Integer> ports = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            ports.add(FreePorts.next());
            peers.append(
                    "server.%d=127.0.0.1:%d:%d;127.0.0.1:%d%n"
                            .formatted(id, FreePorts.next(), FreePorts.next(), ports.getLast()));
        }
        List<ZooKeeperServer> servers = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            Path own = folder.resolve("server" + id);
            servers.add(configured(own, ports.get(id - 1), List.of(), peers.toString()));
            Files.writeString(own.resolve("data/myid"), Integer.toString(id));
        }
        return servers;
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    protected List<String> command() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of(
                        "-Xmx64m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        // No test simulates a loss of the page cache, so fsync is unnecessary.
                        "-Dzookeeper.forceSync=no",
                        "-cp"));
        command.add(System.getProperty("java.class.path"));
        command.addAll(jvm);
        command.add("org.apache.zookeeper.server.quorum.QuorumPeerMain");
        command.add(folder().resolve("zoo.cfg").toString());
        return command;
    }

    @Override
    public ZooKeeperServer start() {
        super.start();
        return this;
    }

    @Override
    public ZooKeeperServer serving() {
        super.serving();
        return this;
    }

    @Override
    protected boolean serves() throws IOException {
        return ask("srvr").contains("\nMode: ");
    }

    @Override
    public boolean leads() {
        try {
            return ask("srvr").contains("\nMode: leader");
        } catch (IOException e) {
            return false;
        }
    }
}
