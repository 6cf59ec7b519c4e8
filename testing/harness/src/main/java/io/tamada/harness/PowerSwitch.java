package io.tamada.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Cuts the power of a member, which loses every write that was not flushed. That needs root, so
/// `dev/test/power-loss` provides a file system for each member and carries out the requests.
public final class PowerSwitch {
    private final Path root;

    private PowerSwitch(Path root) {
        this.root = root;
    }

    /// Empty unless the tests run under `dev/test/power-loss`.
    public static Optional<PowerSwitch> find() {
        return Optional.ofNullable(System.getenv("TAMADA_TEST_DISKS"))
                .map(Path::of)
                .map(PowerSwitch::new);
    }

    /// Returns the directory for a cluster of up to three members, with empty disks.
    public Path newCluster() {
        for (int i = 1; i <= 3; i++) {
            request("format", Cluster.NAME_PREFIX + i);
        }
        return root.resolve("cluster");
    }

    /// Flushes what the test has set up, such as the member's configuration.
    public void flush(Member member) {
        request("flush", member.name());
    }

    /// Afterwards nothing runs for the member, and its disk has what has survived.
    public void cut(Member member) {
        request("cut", member.name());
        member.killHost();
        request("remount", member.name());
    }

    private void request(String action, String disk) {
        try {
            Files.writeString(root.resolve("request"), action + " " + disk + "\n");
            if (!Files.readString(root.resolve("reply")).strip().equals("ok")) {
                throw new IOException("could not " + action + " the disk of " + disk);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
