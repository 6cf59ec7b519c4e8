package io.tamada.dist.cluster.setup;

import io.tamada.dist.Programs;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Daemon;
import io.tamada.harness.PrivateFiles;
import io.tamada.harness.Shell;
import io.tamada.harness.YamlText;
import io.tamada.pg.os.OsProcess;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A host with the files of `--generate-members`. A directory stands for its `/etc/tamada` and its
/// data, and it resolves `db1` to 127.0.1.1, as Debian resolves a host's own name.
final class GeneratedHost implements AutoCloseable {

    /// All hosts of a cluster use these, each at its own address.
    record Ports(int raft, int rest, int postgres) {
        static Ports free() {
            return new Ports(FreePorts.next(), FreePorts.next(), FreePorts.next());
        }
    }

    private final Path folder;
    private final Daemon daemon;
    private final Map<String, String> environment;

    /// Installs the files of a member.
    ///
    /// @param address replaces the wildcard address, which only one host can have here
    GeneratedHost(Path members, String name, String address, Ports ports) throws IOException {
        folder = Files.createDirectory(members.resolveSibling(name));
        daemon = new Daemon(folder, name);
        environment = environment(folder);
        Files.copy(members.resolve("ca.crt"), file("ca.crt"));
        Files.copy(members.resolve(name + ".crt"), file("node.crt"));
        Files.copy(members.resolve(name + ".key"), file("node.key"));
        PrivateFiles.write(
                file("node.yml"),
                Files.readString(members.resolve(name + ".yml"))
                        .replaceAll("/(etc/tamada|var/lib/(tamada|postgresql))", folder.toString())
                        .replace("0.0.0.0:", address + ":")
                        .replace(":2222", ":" + ports.raft())
                        .replace(":8008", ":" + ports.rest())
                        .replace(":5432", ":" + ports.postgres()));
        edit(
                """
                watchdog: {mode: 'off'}
                bootstrap: {dcs: {profile: default, postgresql: {parameters: {shared_buffers: 16MB}}}}
                postgresql: {bin_dir: %s, parameters: {unix_socket_directories: %s}}
                """
                        .formatted(Programs.postgres(), folder));
    }

    private static Map<String, String> environment(Path folder) throws IOException {
        Path hosts =
                Files.writeString(
                        folder.resolve("hosts"),
                        "127.0.0.1 localhost\n127.0.1.1 db1\n127.0.1.2 db2\n");
        return Map.of(
                "TAMADA_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts + " -Duser.home=" + folder);
    }

    /// Returns the directory with the generated files.
    static Path generate(Path folder, String... hosts) throws IOException, InterruptedException {
        new Shell(folder, environment(folder))
                .run(Programs.agent(), "--generate-members", "members", List.of(hosts));
        return folder.resolve("members");
    }

    Path file(String name) {
        return folder.resolve(name);
    }

    ConfigDocument settings() throws IOException {
        return YamlText.parse(Files.readString(file("node.yml")));
    }

    void edit(String yaml) throws IOException {
        PrivateFiles.write(
                file("node.yml"), YamlText.format(settings().patched(YamlText.parse(yaml))));
    }

    /// Replaces the certificate by another for the same key.
    ///
    /// @param extensions lines of OpenSSL's `x509v3_config`
    void reissue(String... extensions) throws IOException, InterruptedException {
        Files.write(file("extensions"), List.of(extensions));
        new Shell(folder, Map.of())
                .run(
                        "sh",
                        "-ec",
                        """
                        openssl req -new -key node.key -subj /CN=reissued -out request
                        openssl x509 -req -in request -CA ca.crt -CAkey ../members/ca.key -set_serial 2 -days 365 -extfile extensions -out next
                        mv next node.crt
                        """);
    }

    /// Runs `tamada` with the configuration as its last argument.
    Shell.Result tamada(String... arguments) throws IOException, InterruptedException {
        return new Shell(folder, environment)
                .attempt("", Programs.agent(), List.of(arguments), file("node.yml"));
    }

    Shell.Result control(String... arguments) throws IOException, InterruptedException {
        return new Shell(folder, environment)
                .attempt("", Programs.control(), "-c", file("node.yml"), List.of(arguments));
    }

    /// @param program `tamada` or `tamada-raft-voter`
    void start(String program) throws IOException {
        daemon.start(
                List.of(
                        Programs.agent().resolveSibling(program).toString(),
                        file("node.yml").toString()),
                environment);
    }

    void reload() throws IOException, InterruptedException {
        Shell.PLAIN.run("sh", "-c", "kill -HUP " + daemon.process().orElseThrow().pid());
    }

    String log() throws IOException {
        return Files.exists(daemon.log()) ? Files.readString(daemon.log()) : "";
    }

    void awaitLog(String text) {
        Eventually.await(daemon.log() + " has: " + text, () -> log().contains(text));
    }

    @Override
    public void close() {
        daemon.kill();
        Eventually.await(
                "no process is left in " + folder,
                () -> {
                    List<OsProcess> left = OsProcess.workingIn(file("tamada"), List.of("postgres"));
                    left.forEach(server ->
                            ProcessHandle.of(server.pid())
                                    .ifPresent(ProcessHandle::destroyForcibly));
                    return left.isEmpty() && daemon.process().isEmpty();
                });
    }
}
