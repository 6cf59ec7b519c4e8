package io.tamada.pg.config.trial;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.ScratchDirectory;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tests `session_preload_libraries` and `local_preload_libraries` by logging in to a temporary,
/// empty cluster. A library can exist and still end or crash the session, so it is not tested on
/// the real server.
final class LoginTrial {

    static final List<String> NAMES =
            List.of("session_preload_libraries", "local_preload_libraries");

    private static final String USER = "trial";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(20);

    /// A shell wrapper that stops the server when its standard input is closed, which also happens
    /// if the agent is killed.
    private static final String SUPERVISOR = "exec 3<&0; (read _ <&3; kill -QUIT $$) & exec \"$@\"";

    private LoginTrial() {}

    /// @return why the login fails; null if it succeeds, or if the trial is inconclusive
    static @Nullable String failure(ServerSettings settings, ServerConfig config)
            throws InterruptedException {
        if (NAMES.stream().allMatch(name -> config.parameters().getOrDefault(name, "").isBlank())) {
            return null;
        }
        Binaries binaries = new Binaries(() -> settings);
        try (ScratchDirectory scratch = ScratchDirectory.create("tamada-trial-")) {
            Path directory = scratch.path();
            if (!new CommandRunner()
                    .run(
                            Command.of(
                                    binaries.path("initdb"),
                                    "-D",
                                    directory.toString(),
                                    "-N",
                                    // Its only socket is in this private directory.
                                    "--auth-local=trust",
                                    "--auth-host=reject",
                                    "-U",
                                    USER,
                                    "--locale=C",
                                    "-E",
                                    "UTF8"),
                            TIMEOUT)
                    .succeeded()) {
                return null;
            }
            writeConf(settings, binaries, config, directory);
            Process server = start(binaries, directory);
            try {
                return login(
                        Logins.of(settings)
                                .target(
                                        new ServerAddress(directory.toString(), "1"),
                                        new Credentials(USER, null, null, Map.of()),
                                        "postgres"),
                        config,
                        server);
            } finally {
                stop(server);
            }
        } catch (IOException | SQLException e) {
            return null;
        }
    }

    /// Writes the temporary cluster's configuration. It includes `shared_preload_libraries` and the
    /// parameters of extensions, because a session's library may depend on them.
    private static void writeConf(
            ServerSettings settings, Binaries binaries, ServerConfig config, Path directory)
            throws IOException, InterruptedException {
        DataDirectory data = new DataDirectory(settings.dataDir);
        Programs programs = new Programs(data, binaries, new CommandRunner());
        Path conf = new ConfigFiles(() -> settings, data).conf();
        Map<String, String> values = new TreeMap<>(config.parameters());
        values.keySet().removeIf(name -> !name.contains("."));
        for (String name : List.of("shared_preload_libraries", "dynamic_library_path")) {
            String value = config.parameters().get(name);
            values.put(name, value != null ? value : programs.configured(conf, name));
        }
        values.values().removeIf(String::isEmpty);
        values.putAll(
                Map.of(
                        "listen_addresses",
                        "",
                        "port",
                        "1",
                        "unix_socket_directories",
                        directory.toString(),
                        "shared_buffers",
                        "1MB",
                        "huge_pages",
                        "off",
                        "max_worker_processes",
                        "0",
                        "fsync",
                        "off"));
        StringBuilder text = new StringBuilder();
        values.forEach((name, value) -> ConfigFiles.appendSetting(text, name, value));
        Files.writeString(directory.resolve("postgresql.conf"), text);
    }

    private static Process start(Binaries binaries, Path directory) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        SUPERVISOR,
                        "sh",
                        binaries.path("postgres"),
                        "-D",
                        directory.toString());
        CommandRunner.removeAgentVariables(builder.environment());
        return builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static void stop(Process server) throws IOException, InterruptedException {
        server.getOutputStream().close();
        if (!server.waitFor(TIMEOUT)) {
            CommandRunner.killOwn(server);
        }
    }

    /// Logs in twice, first without the libraries and then with them. If only the second login
    /// fails, the libraries are the cause.
    private static @Nullable String login(Sql.Target target, ServerConfig config, Process server)
            throws SQLException, InterruptedException {
        try (Connection first = awaitLogin(target, server)) {
            for (String name : NAMES) {
                Sql.execute(
                        first,
                        "SELECT set_config('%1$s', %2$s, false); ALTER ROLE %3$s SET %1$s FROM CURRENT"
                                .formatted(
                                        name,
                                        Sql.literal(config.parameters().getOrDefault(name, "")),
                                        USER));
            }
        }
        try (Connection _ = Sql.open(target)) {
            return null;
        } catch (SQLException e) {
            return Sql.isTimeout(e) ? null : "no client could log in: " + Sql.problem(e);
        }
    }

    private static Connection awaitLogin(Sql.Target target, Process server)
            throws SQLException, InterruptedException {
        Deadline by = Deadline.after(new SystemTime(), TIMEOUT);
        while (true) {
            try {
                return Sql.open(target);
            } catch (SQLException e) {
                if (by.hasPassed() || server.waitFor(POLL)) {
                    throw e;
                }
            }
        }
    }
}
