package io.tamada.pg.archive;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.DetachedLauncher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Prepares an `archive_command` or `restore_command` to run as the server would run it: in the
/// data directory, with the server's environment and umask, with `SIGPIPE` ignored, and with its
/// output in a file. A pipe would kill a background child of the command once the command has
/// exited.
final class ServerShell {
    private static final Path NOWHERE = Path.of("/dev/null");

    private ServerShell() {}

    /// @param log the file for its output; null to discard that
    static Command command(
            DataDirectory data, String template, String name, Path file, @Nullable Path log) {
        // Pass a relative path where PostgreSQL would, because commands rarely quote it.
        Path root = data.root();
        String line =
                ArchiveCommands.expandPlaceholders(
                        template,
                        name,
                        (file.startsWith(root) ? root.relativize(file) : file).toString());
        boolean group = DurableFiles.permissionsIn(root).contains(PosixFilePermission.GROUP_READ);
        Path output = log != null && Files.isWritable(log) ? log : NOWHERE;
        String script =
                "%sumask %s; trap '' PIPE; exec /bin/sh -c \"$1\" </dev/null >>\"$2\" 2>&1"
                        .formatted(unset(), group ? "027" : "077");
        return Command.of(List.of("/bin/sh", "-c", script, "sh", line, output.toString())).in(root);
    }

    private static String unset() {
        return System.getenv().keySet().stream()
                .filter(name -> DetachedLauncher.isHiddenFromServer(name) && name.matches("\\w+"))
                .map(name -> "unset " + name + "; ")
                .collect(Collectors.joining());
    }
}
