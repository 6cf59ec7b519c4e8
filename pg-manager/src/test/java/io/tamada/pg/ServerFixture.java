package io.tamada.pg;

import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop.Mode;
import io.tamada.ha.port.PostgresTask.Stop.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// The base class of tests with real servers. Each test has its own servers and directory.
public abstract class ServerFixture {

    public static final PostgresTask.Stop FAST =
            new PostgresTask.Stop(Mode.FAST, true, null, Reason.SWITCHOVER);

    @TempDir public Path folder;
    private final List<TestServer> servers = new ArrayList<>();

    public TestServer server(String name) {
        return server(name, Map.of());
    }

    public TestServer server(String name, Map<String, ?> more) {
        Map<String, Object> settings = new LinkedHashMap<>(version());
        settings.putAll(more);
        TestServer server = new TestServer(name, folder, settings);
        servers.add(server);
        return server;
    }

    /// Parameters, and the few that every server of a test needs besides.
    public Map<String, Object> parameters(Map<String, ?> more) {
        Map<String, Object> all = new LinkedHashMap<>(more);
        all.put("unix_socket_directories", folder.toString());
        all.put("shared_buffers", "16MB");
        return all;
    }

    protected ServerFixture() {}

    /// Settings that choose PostgreSQL's version; that of the PATH without any.
    protected Map<String, ?> version() {
        return Map.of();
    }

    @AfterEach
    public void stopAll() {
        servers.forEach(TestServer::close);
    }

    public static List<String> lines(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
