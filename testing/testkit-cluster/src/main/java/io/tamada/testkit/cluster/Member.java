package io.tamada.testkit.cluster;

import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A member of a test cluster: a PostgreSQL server and the agent that manages it.
public final class Member {

    static final String HOST = "127.0.0.1";
    static final InetAddress ADDRESS = InetAddress.ofLiteral(HOST);

    private static final int REST_TIMEOUT_MILLIS = 5000;
    private static final Pattern STREAMING =
            Pattern.compile("\"replication_state\": ?\"streaming\"");

    private final String name;
    private final int port = FreePorts.next();
    private final int restPort = FreePorts.next();
    private final ClusterDirectory directory;
    private final Path home;
    private final MemberProcesses processes;
    private final Map<String, Object> configuration = new HashMap<>(MemoryDcs.configuration());
    private final MemoryDcs dcs;
    private volatile @Nullable Process agent;
    private volatile boolean frozen;

    Member(
            String name,
            ClusterDirectory directory,
            Path programs,
            MemoryDcs dcs,
            Map<String, Object> dynamic)
            throws IOException {
        this.name = name;
        this.directory = directory;
        this.dcs = dcs;
        home = directory.addMember(name);
        processes = new MemberProcesses(ClusterDirectory.data(home));
        String rest = HOST + ":" + restPort;
        configuration.put("name", name);
        configuration.put("restapi", Map.of("listen", rest, "connect_address", rest));
        configuration.put("watchdog", Map.of("mode", "off"));
        configuration.put("postgresql", settings(programs));
        configuration.put(
                "bootstrap",
                Map.of(
                        "dcs",
                        dynamic,
                        "post_bootstrap",
                        createApplication(programs),
                        // The initdb of PostgreSQL 9.6 writes no rule for replication.
                        "pg_hba",
                        List.of(
                                "host all all " + HOST + "/32 md5",
                                "host replication replicator " + HOST + "/32 md5"),
                        "initdb",
                        List.of(Map.of("encoding", "UTF8"), Map.of("locale", "C"))));
    }

    /// The agent appends the connection string to this command.
    private static String createApplication(Path programs) {
        return """
        "%1$s" -Xq -v ON_ERROR_STOP=1 -c "CREATE USER %2$s PASSWORD '%3$s'" \
        -c "CREATE DATABASE %2$s OWNER %2$s" -d\
        """
                .formatted(
                        programs.resolve("psql"),
                        PostgresCluster.APPLICATION,
                        PostgresCluster.PASSWORD);
    }

    private Map<String, Object> settings(Path programs) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("listen", HOST + ":" + port);
        settings.put("connect_address", HOST + ":" + port);
        settings.put("data_dir", processes.data().toString());
        settings.put("bin_dir", programs.toString());
        settings.put("pgpass", home.resolve("pgpass").toString());
        // The temporary directory of a build tool can be too long for the path of a socket.
        settings.put("parameters", Map.of("unix_socket_directories", ""));
        settings.put(
                "authentication",
                Map.of(
                        "superuser",
                        login(PostgresCluster.USER),
                        "replication",
                        login("replicator")));
        return settings;
    }

    private static Map<String, String> login(String user) {
        return Map.of("username", user, "password", PostgresCluster.PASSWORD);
    }

    /// Starts a killed member. Does not wait for PostgreSQL.
    ///
    /// @throws IllegalStateException if the member is running or frozen
    public synchronized void start() {
        if (agent != null) {
            throw new IllegalStateException(
                    name + (frozen ? " is frozen; call thaw()" : " is already running"));
        }
        try {
            Process started = directory.startAgent(name, dcs.port());
            agent = started;
            try (ObjectOutputStream input = new ObjectOutputStream(started.getOutputStream())) {
                input.writeObject(configuration);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("could not start " + name + ": " + logs(), e);
        }
    }

    /// Kills the agent and the server immediately. The data is kept. Open connections are closed,
    /// and new ones are refused.
    public synchronized void kill() {
        Process running = agent;
        if (running == null) {
            return;
        }
        agent = null;
        frozen = false;
        processes.kill();
        running.destroyForcibly().onExit().join();
    }

    /// Suspends the agent and the server, like a virtual machine that hangs. Connections stay open
    /// but get no response, so a client without a timeout waits until [#thaw()].
    ///
    /// @throws IllegalStateException if the member is not running
    public synchronized void freeze() {
        if (agent == null) {
            throw new IllegalStateException(name + " is not running");
        }
        frozen = true;
        processes.freeze();
    }

    /// Resumes a frozen member. A primary that was replaced meanwhile rejoins as a standby.
    public synchronized void thaw() {
        if (frozen) {
            processes.thaw();
            frozen = false;
        }
    }

    /// Returns the member name.
    public String name() {
        return name;
    }

    /// Returns the PostgreSQL port on the loopback interface.
    public int port() {
        return port;
    }

    /// Returns the port of the REST API on the loopback interface.
    public int restPort() {
        return restPort;
    }

    /// Returns the log of the agent, followed by that of the server.
    public String logs() {
        return agentLog() + serverLog();
    }

    String agentLog() {
        return directory.log(name);
    }

    String serverLog() {
        return ClusterDirectory.read(Path.of(processes.data() + ".log"));
    }

    /// Whether this member accepts writes, according to its agent.
    public boolean isPrimary() {
        return get("/primary").isPresent();
    }

    /// Whether this member is a streaming standby.
    public boolean isStreaming() {
        return get("/replica").filter(status -> STREAMING.matcher(status).find()).isPresent();
    }

    /// Whether the agent has ended without being killed by the test.
    boolean hasExited() {
        Process running = agent;
        return running != null && !running.isAlive();
    }

    /// Returns the body of a successful response of the REST API.
    private Optional<String> get(String path) {
        if (agent == null || frozen) {
            return Optional.empty();
        }
        try {
            URI uri = URI.create("http://" + HOST + ":" + restPort + path);
            HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            http.setConnectTimeout(REST_TIMEOUT_MILLIS);
            http.setReadTimeout(REST_TIMEOUT_MILLIS);
            try (InputStream body = http.getInputStream()) {
                return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            } finally {
                http.disconnect();
            }
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
