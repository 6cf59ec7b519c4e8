package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.Programs;
import io.tamada.harness.Host;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A mount namespace in which an unprivileged test can mount and unmount. Members run there without
/// any capability.
final class MountNamespace implements AutoCloseable {

    private final Process shell;

    /// Skips the test where user namespaces are not available.
    MountNamespace() throws IOException {
        assumeTrue(Programs.find("nsenter").isPresent(), "nsenter is not installed");
        shell =
                new ProcessBuilder(
                                "unshare",
                                "--user",
                                "--map-current-user",
                                "--keep-caps",
                                "--mount",
                                "sh")
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        if (!"0".equals(status("mount --bind /tmp /tmp && umount -l /tmp"))) {
            close();
            assumeTrue(false, "this user cannot mount in a user namespace");
        }
    }

    Host host() {
        return Host.LOOPBACK.below(
                "nsenter",
                "--target=" + shell.pid(),
                "--user",
                "--mount",
                "--preserve-credentials");
    }

    void run(String command) {
        assertThat(status(command)).as(command).isEqualTo("0");
    }

    private @Nullable String status(String command) {
        try {
            shell.outputWriter().write("(" + command + ") >&2; echo $?\n");
            shell.outputWriter().flush();
            return shell.inputReader().readLine();
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public void close() {
        shell.destroyForcibly();
    }
}
