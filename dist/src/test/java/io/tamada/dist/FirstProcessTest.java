package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the launcher as process 1 of a container without an init process. A stub replaces the JVM.
class FirstProcessTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /// A build in the background or under `nohup` passes on ignored signals; a container does not.
    private static final List<String> CONTAINER =
            List.of(
                    "env",
                    "--default-signal=INT,HUP",
                    "unshare",
                    "--user",
                    "--map-root-user",
                    "--pid",
                    "--fork",
                    "--mount-proc");

    /// Leaves children of children behind, which process 1 inherits. Like the agent, it handles HUP
    /// although it was started with that signal ignored.
    private static final String PROGRAM =
            """
            #!/usr/bin/env -S --default-signal=HUP /bin/sh
            trap 'echo told to reload' HUP
            trap 'echo told to stop; exit 7' TERM
            for i in 1 2 3; do ( (sleep 0.1) & ) ; done
            echo ready
            read -r line
            echo "read $line"
            while :; do sleep 0.05; done
            """;

    @TempDir private Path folder;

    private @Nullable Process running;

    @AfterEach
    void end() {
        if (running != null) {
            running.descendants().forEach(ProcessHandle::destroyForcibly);
            running.destroyForcibly();
        }
    }

    private Process start(Map<String, String> environment)
            throws IOException, InterruptedException {
        Process allowed =
                new ProcessBuilder(Stream.concat(CONTAINER.stream(), Stream.of("true")).toList())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assumeTrue(
                allowed.waitFor(10, TimeUnit.SECONDS) && allowed.exitValue() == 0,
                "this machine gives users no process namespaces of their own");
        Path java = Files.createDirectories(folder.resolve("jvm/bin")).resolve("java");
        Files.writeString(java, PROGRAM);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve("jvm/release"), "JAVA_VERSION=\"25.0.1\"\n");
        ProcessBuilder builder =
                new ProcessBuilder(
                        Stream.concat(
                                        CONTAINER.stream(),
                                        Stream.of("sh", "src/main/dist/bin/tamada", "node.yml"))
                                .toList());
        builder.environment().remove("KUBERNETES_SERVICE_HOST");
        builder.environment().putAll(environment);
        builder.environment().put("JAVA_HOME", folder.resolve("jvm").toString());
        Process container =
                builder.redirectErrorStream(true)
                        .redirectOutput(folder.resolve("said").toFile())
                        .start();
        running = container;
        return container;
    }

    private void awaitSaid(String text) {
        Eventually.await(
                "it says: " + text,
                PATIENCE,
                () -> Files.readString(folder.resolve("said")).contains(text));
    }

    private void signal(String name, ProcessHandle to) throws IOException, InterruptedException {
        int code =
                new ProcessBuilder("sh", "-c", "kill -" + name + " " + to.pid())
                        .inheritIO()
                        .start()
                        .waitFor();
        assertThat(code).isZero();
    }

    /// INT is what Ctrl-C sends.
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "INT"})
    void the_launcher_forwards_signals_input_and_the_exit_code_and_reaps_orphans(String stop)
            throws Exception {
        Process container = start(Map.of());
        awaitSaid("ready");
        try (OutputStream in = container.getOutputStream()) {
            in.write("an answer\n".getBytes(StandardCharsets.UTF_8));
        }
        awaitSaid("read an answer");
        ProcessHandle first = container.children().findFirst().orElseThrow();
        Eventually.await(
                "of what was left behind nothing is there, not even a zombie",
                PATIENCE,
                () -> first.children().count() == 1);

        signal("HUP", first);
        awaitSaid("told to reload");
        signal(stop, first);
        awaitSaid("told to stop");
        assertThat(container.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(container.exitValue()).isEqualTo(7);
    }

    @Test
    void a_pod_keeps_its_address_after_the_agent_has_stopped() throws Exception {
        Path sleep =
                Files.writeString(
                        folder.resolve("sleep"),
                        "#!/bin/sh\ncase $1 in 0.*) exec /bin/sleep \"$1\" ;; esac\necho waits\n");
        assertThat(sleep.toFile().setExecutable(true)).isTrue();
        Process container =
                start(
                        Map.of(
                                "KUBERNETES_SERVICE_HOST",
                                "api",
                                "PATH",
                                folder + ":" + System.getenv("PATH")));
        container.getOutputStream().close();
        awaitSaid("read");

        signal("TERM", container.children().findFirst().orElseThrow());

        assertThat(container.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(container.exitValue()).isEqualTo(7);
        assertThat(Files.readString(folder.resolve("said"))).endsWith("told to stop\nwaits\n");
    }
}
