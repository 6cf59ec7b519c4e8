package io.tamada.pg.wal;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.DetachedLauncher;
import io.tamada.pg.server.ServerLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Collectors;

/// Prepares an `archive_command` or `restore_command` to run as the server would run it: in the
/// data directory, with the server's environment, file mode mask and ignored `SIGPIPE`, and with
/// its output in a file. A pipe would end a background child when the command exits.
final class ServerShell {
    private static final Path NOWHERE = Path.of("/dev/null");

    private ServerShell() {}

    /// @param logged whether the output goes to the server's output file
    static Command command(
            PostgresInstance instance, String template, String name, Path file, boolean logged) {
        // Relative where PostgreSQL passes it so: commands rarely quote the path.
        Path root = instance.data.root();
        String line =
                ArchiveCommands.fill(
                        template,
                        name,
                        (file.startsWith(root) ? root.relativize(file) : file).toString());
        boolean group = DurableFiles.permissionsIn(root).contains(PosixFilePermission.GROUP_READ);
        Path output =
                logged && Files.isWritable(ServerLog.file(instance.settings, instance.data))
                        ? ServerLog.file(instance.settings, instance.data)
                        : NOWHERE;
        String script =
                "%sumask %s; trap '' PIPE; exec /bin/sh -c \"$1\" </dev/null >>\"$2\" 2>&1"
                        .formatted(unset(), group ? "027" : "077");
        return Command.of(List.of("/bin/sh", "-c", script, "sh", line, output.toString())).in(root);
    }

    private static String unset() {
        return System.getenv().keySet().stream()
                .filter(name -> DetachedLauncher.withholds(name) && name.matches("\\w+"))
                .map(name -> "unset " + name + "; ")
                .collect(Collectors.joining());
    }
}
