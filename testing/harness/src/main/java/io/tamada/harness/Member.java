package io.tamada.harness;

import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// One member of a [Cluster]: an agent and its PostgreSQL, with all their files in one directory.
public final class Member {

    static final String AGENT = "agent";
    static final String DATA = "data";

    /// How long an agent may take to shut down.
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private static final int LOG_TAIL_LINES = 60;

    private final String name;
    private final Path folder;
    private final int restPort;
    private final int postgresPort;
    private final Daemon agent;
    private final ServerProcesses server;
    private final Map<String, String> environment = new ConcurrentHashMap<>();
    private volatile Host host;
    private volatile Software software;
    private volatile String scheme = "http";
    private volatile boolean supervised;

    Member(
            String name,
            Path folder,
            Path disk,
            Host host,
            int restPort,
            int postgresPort,
            Software software) {
        this.name = name;
        this.folder = folder;
        this.host = host;
        this.restPort = restPort;
        this.postgresPort = postgresPort;
        this.software = software;
        this.agent = new Daemon(folder, AGENT);
        this.server = new ServerProcesses(disk.resolve(DATA));
    }

    public String name() {
        return name;
    }

    public Host host() {
        return host;
    }

    public int restPort() {
        return restPort;
    }

    public int postgresPort() {
        return postgresPort;
    }

    /// As `host:port`.
    public String postgresAddress() {
        return host.at(postgresPort);
    }

    /// As `host:port`.
    public String restAddress() {
        return host.at(restPort);
    }

    public RestApi rest() {
        return new RestApi(scheme + "://" + restAddress());
    }

    // ---- files

    /// Holds its configuration, data, logs and PostgreSQL's Unix-domain socket.
    public Path folder() {
        return folder;
    }

    public Path data() {
        return server.data();
    }

    /// The configuration file of the agent and of the operator's command.
    public Path configuration() {
        return folder.resolve("tamada.yml");
    }

    /// The content of the configuration file.
    public ConfigDocument settings() throws IOException {
        return YamlText.parse(Files.readString(configuration()));
    }

    /// Changes the configuration file; the agent is not reloaded.
    ///
    /// @param changes in YAML, merged into the file; null deletes a key
    public void edit(String changes) throws IOException {
        edit(YamlText.parse(changes));
    }

    public void edit(ConfigDocument changes) throws IOException {
        save(settings().patched(changes));
    }

    void save(ConfigDocument settings) throws IOException {
        PrivateFiles.write(configuration(), YamlText.format(settings));
        scheme = settings.at("restapi", "certfile") == null ? "http" : "https";
    }

    /// Everything that its agents have logged.
    public String log() throws IOException {
        return Files.readString(agent.log());
    }

    /// The end of the log without the lines of idle cycles, for a failure message.
    public String logTail() {
        try {
            List<String> lines = log().lines().filter(l -> !l.contains("no action")).toList();
            int from = Math.max(0, lines.size() - LOG_TAIL_LINES);
            return "-- " + name + "\n" + String.join("\n", lines.subList(from, lines.size()));
        } catch (IOException e) {
            return "-- " + name + ": no log";
        }
    }

    // ---- processes

    /// Variables that are added to the agent's environment; changes apply from its next start.
    public Map<String, String> environment() {
        return environment;
    }

    /// Starts the agent and returns at once.
    public void start() throws IOException {
        List<String> command = new ArrayList<>(host.enter());
        command.addAll(List.of(software.agent().toString(), configuration().toString()));
        agent.start(command, environment);
        agent().ifPresent(started -> {
            var _ = started.onExit().thenRun(this::restartIfSupervised);
        });
    }

    /// Starts the agent of other software, now and from now on.
    public void start(Software other) throws IOException {
        software = other;
        start();
    }

    /// Starts the agent wrapped in a command, now and from now on.
    public void startBelow(String... command) throws IOException {
        host = host.below(command);
        start();
    }

    /// Whether the agent is restarted whenever it exits, as by a service manager.
    public void supervise(boolean on) {
        supervised = on;
    }

    private void restartIfSupervised() {
        try {
            if (supervised) {
                start();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The agent, or the command that wraps it; empty when it is not running.
    public Optional<ProcessHandle> agent() {
        return agent.process();
    }

    public Optional<ProcessHandle> postmaster() {
        return server.postmaster();
    }

    /// The postmaster and its children.
    public List<ProcessHandle> serverProcesses() {
        return server.all();
    }

    /// The agent, the lease guard and PostgreSQL.
    public List<ProcessHandle> processes() {
        return Stream.concat(agent.family().stream(), server.all().stream()).distinct().toList();
    }

    /// Sends SIGTERM to the agent and returns at once.
    public void terminate() {
        supervised = false;
        agent.terminate();
    }

    /// Shuts the agent down and waits for it. In pause, PostgreSQL keeps running.
    public void stop() {
        terminate();
        awaitAgentExit();
    }

    /// Kills the agent alone: PostgreSQL and the lease guard keep running.
    public void killAgent() {
        agent().ifPresent(ProcessHandle::destroyForcibly);
        awaitAgentExit();
    }

    /// @throws AssertionError when the agent keeps running
    public void awaitAgentExit() {
        if (!agent.awaitExit(STOP_TIMEOUT)) {
            throw new AssertionError("the agent of " + name + " did not exit");
        }
    }

    /// Kills the postmaster alone.
    public void killPostmaster() {
        postmaster().ifPresent(ProcessHandle::destroyForcibly);
    }

    /// Kills all its processes, like a power failure.
    public void killHost() {
        agent.kill();
        server.kill();
        awaitAgentExit();
    }

    /// Waits for the agent, which was terminated, and then kills whatever is left.
    void finish() {
        boolean _ = agent.awaitExit(STOP_TIMEOUT);
        agent.kill();
        server.kill();
    }

    /// Kills the agent, and ends PostgreSQL without a checkpoint.
    void discard() {
        supervised = false;
        List<ProcessHandle> family = agent.family();
        List<ProcessHandle> servers = server.all();
        family.stream().filter(p -> !servers.contains(p)).forEach(ProcessHandle::destroyForcibly);
        server.quit();
        awaitAgentExit();
    }

    // ---- PostgreSQL

    /// As the superuser, over the Unix-domain socket.
    public Connection connect(String database) throws SQLException {
        return Sql.connectLocally(folder.resolve(".s.PGSQL." + postgresPort), database);
    }

    /// Runs a statement as the superuser.
    ///
    /// @return the first column of the first row; empty when there is none
    public String query(String sql) throws SQLException {
        try (Connection connection = connect("postgres")) {
            return Sql.query(connection, sql);
        }
    }

    /// When its PostgreSQL was started.
    public String startTime() throws SQLException {
        return query("SELECT pg_postmaster_start_time()");
    }

    /// Whether it answers the health check `/primary` with 200.
    public boolean isPrimary() {
        return rest().status("/primary") == 200;
    }

    @Override
    public String toString() {
        return name;
    }
}
