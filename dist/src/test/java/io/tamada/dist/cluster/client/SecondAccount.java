package io.tamada.dist.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/// Another user and group for an unprivileged test: the first of its subordinate IDs. The test is
/// not in that group, but may signal the account's processes.
final class SecondAccount {

    private static final List<String> NAMESPACE =
            List.of("unshare", "--map-auto", "--map-root-user");

    private SecondAccount() {}

    /// Returns the command that runs a program under the account.
    static String[] running(Path program) {
        return inNamespace(
                "setpriv", "--reuid=1", "--regid=1", "--clear-groups", program.toString());
    }

    /// Needs subordinate IDs, `newuidmap`, user namespaces, and a program that others can read.
    static boolean canRun(Path program) throws IOException {
        return succeeds(
                Stream.concat(Stream.of(running(program)), Stream.of("--version"))
                        .toArray(String[]::new));
    }

    /// Lets the account read a file through its group alone, and pass the directories from `top`
    /// on.
    static void share(Path file, Path top) throws IOException {
        assertThat(succeeds(inNamespace("chgrp", "1", file.toString())))
                .as("chgrp " + file)
                .isTrue();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        for (Path directory = file.getParent();
                directory != null && directory.startsWith(top);
                directory = directory.getParent()) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        }
    }

    private static String[] inNamespace(String... command) {
        return Stream.concat(NAMESPACE.stream(), Stream.of(command)).toArray(String[]::new);
    }

    private static boolean succeeds(String... command) throws IOException {
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .onExit()
                        .join()
                        .exitValue()
                == 0;
    }
}
