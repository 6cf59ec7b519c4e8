package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Operates a server with PostgreSQL's own programs, as an operator does who has no agent.
public record BareServer(TestServer server) {

    private boolean hasSignalFiles() {
        return new DataDirectory(server.data()).version().atLeast(120_000);
    }

    public void cloneFrom(TestServer source) {
        succeed("pg_basebackup", "-c", "fast", "-X", "stream", "-d", conninfo(source));
    }

    public void rewindFrom(TestServer source) {
        succeed("pg_rewind", "--source-server", conninfo(source) + " dbname=postgres");
    }

    /// @param upstream null if it reads only the archive
    public void configureStandby(String restoreCommand, @Nullable TestServer upstream)
            throws IOException {
        StringBuilder text = new StringBuilder();
        ConfigFiles.appendSetting(text, "restore_command", restoreCommand);
        ConfigFiles.appendSetting(text, "recovery_target_timeline", "latest");
        ConfigFiles.appendSetting(
                text, "primary_conninfo", upstream == null ? "" : conninfo(upstream));
        if (hasSignalFiles()) {
            append(text);
            Files.writeString(server.data().resolve("standby.signal"), "");
        } else {
            Files.writeString(server.data().resolve("recovery.conf"), text + "standby_mode = on\n");
        }
    }

    /// Makes a backup of a standby recover with the `restore_command` that it contains.
    public void configureRecovery() throws IOException {
        if (hasSignalFiles()) {
            Files.move(
                    server.data().resolve("standby.signal"),
                    server.data().resolve("recovery.signal"));
        } else {
            Path file = server.data().resolve("recovery.conf");
            Files.writeString(file, Files.readString(file).replaceAll("(?m)^standby_mode.*", ""));
        }
    }

    /// Gives a copy its own port and files, and these parameters.
    public void configure(Map<String, String> parameters) throws IOException {
        StringBuilder text = new StringBuilder();
        ConfigFiles.appendSetting(text, "port", Integer.toString(server.port));
        ConfigFiles.appendSetting(
                text, "hba_file", server.data().resolve("pg_hba.conf").toString());
        ConfigFiles.appendSetting(
                text, "ident_file", server.data().resolve("pg_ident.conf").toString());
        parameters.forEach((name, value) -> ConfigFiles.appendSetting(text, name, value));
        append(text);
    }

    private void append(CharSequence text) throws IOException {
        Files.writeString(
                server.data().resolve("postgresql.conf"), text, StandardOpenOption.APPEND);
    }

    /// Does not wait, because a standby may never accept connections.
    public void start() {
        succeed("pg_ctl", "start", "-W", "-l", server.folder.resolve(server.name + ".out") + "");
    }

    public void stop() {
        succeed("pg_ctl", "stop", "-w", "-m", "fast");
    }

    /// Promotes the server as soon as it is in recovery. Rewound data has that state before its
    /// start, but keeps its backup label until then.
    public void promote() {
        TestServer.awaitTrue(
                "a recovery",
                () ->
                        !new DataDirectory(server.data()).hasBackupLabel()
                                && run("pg_controldata") == 0
                                && ServerFixture.lines(output()).stream()
                                        .anyMatch(line -> line.endsWith(" in archive recovery")));
        succeed("pg_ctl", "promote", "-W");
    }

    private static String conninfo(TestServer source) {
        Credentials role = source.serverSettings().superuser;
        return "host=127.0.0.1 port=%d user=%s password='%s'"
                .formatted(
                        source.port,
                        role.username(),
                        Objects.requireNonNull(role.password())
                                .reveal()
                                .replaceAll("['\\\\]", "\\\\$0"));
    }

    private void succeed(String program, String... arguments) {
        assertThat(run(program, arguments))
                .as(() -> program + ": " + ServerFixture.lines(output()))
                .isZero();
    }

    private Path output() {
        return server.folder.resolve("program.out");
    }

    private int run(String program, String... arguments) {
        List<String> argv = new ArrayList<>();
        argv.addAll(List.of(server.site().binaries.path(program), "-D", server.data().toString()));
        argv.addAll(List.of(arguments));
        try {
            ProcessBuilder builder = new ProcessBuilder(argv).redirectErrorStream(true);
            builder.environment().put("LC_ALL", "C");
            Process process = builder.redirectOutput(output().toFile()).start();
            assertThat(process.waitFor(TestServer.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .as("the end of %s", program)
                    .isTrue();
            return process.exitValue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
