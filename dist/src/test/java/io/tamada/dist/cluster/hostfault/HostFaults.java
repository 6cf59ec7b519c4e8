package io.tamada.dist.cluster.hostfault;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.harness.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Makes single operations of a member's agent slow or fail, through `host-faults.c`.
record HostFaults(Path directory) {

    /// Takes effect at the member's next start.
    static HostFaults of(Member member) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(member.folder().resolve("faults"));
        Path library = directory.resolve("host-faults.so");
        Process compiler =
                new ProcessBuilder(
                                "cc",
                                "-Wall",
                                "-Werror",
                                "-shared",
                                "-fPIC",
                                "-o",
                                library.toString(),
                                "src/test/resources/host-faults.c")
                        .inheritIO()
                        .start();
        assertThat(compiler.waitFor()).isZero();
        member.environment().put("LD_PRELOAD", library.toString());
        member.environment().put("HOST_FAULTS", directory.toString());
        return new HostFaults(directory);
    }

    void record() throws IOException {
        Files.writeString(directory.resolve("seen"), "");
    }

    /// Returns the distinct operations since [#record], in order. The storage probe is not a step
    /// of any task: its failure means that the disk is full.
    List<String> recorded(String from) throws IOException {
        List<String> all = Files.readAllLines(directory.resolve("seen"));
        Files.delete(directory.resolve("seen"));
        return all.stream()
                .dropWhile(operation -> !operation.startsWith(from))
                .distinct()
                .filter(operation -> !operation.contains("pgsql_tmp"))
                .toList();
    }

    /// @param fault `slow` or `fail`, a space, and an operation
    void arm(String fault) throws IOException {
        Files.writeString(directory.resolve("fault"), fault + "\n");
    }

    /// @return whether the fault has struck
    boolean disarm() throws IOException {
        Files.delete(directory.resolve("fault"));
        return Files.deleteIfExists(directory.resolve("struck"));
    }
}
