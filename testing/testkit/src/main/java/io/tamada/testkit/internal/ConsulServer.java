package io.tamada.testkit.internal;

import io.tamada.testkit.server.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A real Consul server process.
public final class ConsulServer extends ServerProcess {

    private final String settings;
    private final Ports ports;

    /// The listen ports; 0 disables a listener.
    private record Ports(int http, int https, int server, int serf, int wan) {}

    private ConsulServer(Path folder, String settings, Ports ports) throws IOException {
        super(folder);
        this.settings = settings;
        this.ports = ports;
    }

    /// Creates a single server that allows one-second sessions.
    public static ConsulServer single(Path folder) throws IOException {
        return single(folder, "session_ttl_min = \"1s\"\n", false);
    }

    /// Creates a single server.
    ///
    /// @param settings additional settings in HCL
    /// @param tls whether it also listens for TLS connections
    public static ConsulServer single(Path folder, String settings, boolean tls)
            throws IOException {
        Files.createDirectories(folder.resolve("data"));
        Ports ports =
                new Ports(
                        FreePorts.next(),
                        tls ? FreePorts.next() : 0,
                        FreePorts.next(),
                        FreePorts.next(),
                        FreePorts.next());
        String bootstrap = "bootstrap = true\n";
        return new ConsulServer(folder, bootstrap + settings, ports);
    }

    /// Creates a cluster of three servers.
    public static List<ConsulServer> three(Path folder) throws IOException {
        List<Ports> all = new ArrayList<>();
        StringBuilder others = new StringBuilder();
        for (int i = 0; i < 3; i++) {
            Ports ports =
                    new Ports(
                            FreePorts.next(),
                            0,
                            FreePorts.next(),
                            FreePorts.next(),
                            FreePorts.next());
            all.add(ports);
            others.append(i == 0 ? "" : ", ")
                    .append("\"127.0.0.1:")
                    .append(ports.serf())
                    .append('"');
        }
        List<ConsulServer> servers = new ArrayList<>();
        for (Ports ports : all) {
            Path own = Files.createDirectories(folder.resolve("server" + servers.size()));
            Files.createDirectories(own.resolve("data"));
            String settings =
                    """
                    bootstrap_expect = 3
                    retry_join = [%s]
                    retry_interval = "1s"
                    session_ttl_min = "1s"
                    """
                            .formatted(others);
            servers.add(new ConsulServer(own, settings, ports));
        }
        return servers;
    }

    @Override
    public int port() {
        return ports.http();
    }

    public int httpsPort() {
        return ports.https();
    }

    @Override
    protected List<String> command() throws IOException {
        Files.writeString(
                folder().resolve("consul.hcl"),
                """
                server = true
                node_name = "node%1$d"
                bind_addr = "127.0.0.1"
                client_addr = "127.0.0.1"
                disable_update_check = true
                leave_on_terminate = false
                performance { raft_multiplier = 1 }
                ports { http = %2$d  https = %3$d  dns = -1  grpc = -1  server = %1$d  serf_lan = %4$d  serf_wan = %5$d }
                %6$s
                """
                        .formatted(
                                ports.server(),
                                ports.http(),
                                ports.https() == 0 ? -1 : ports.https(),
                                ports.serf(),
                                ports.wan(),
                                settings));
        return List.of(
                program("consul", "consul").toString(),
                "agent",
                "-data-dir=" + folder().resolve("data"),
                "-config-file=" + folder().resolve("consul.hcl"));
    }

    @Override
    public ConsulServer start() {
        super.start();
        return this;
    }

    @Override
    public ConsulServer serving() {
        super.serving();
        return this;
    }

    @Override
    protected boolean serves() throws IOException {
        return get("/v1/status/leader").contains("\"127.0.0.1:");
    }

    @Override
    public boolean leads() {
        try {
            return get("/v1/status/leader").contains("\"127.0.0.1:" + ports.server() + "\"");
        } catch (IOException e) {
            return false;
        }
    }
}
