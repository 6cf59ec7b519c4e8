package io.tamada.pg.config.trial;

import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.config.trial.ConfigTrialResult.RefusedCommand;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandRunner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the recovery commands whose program the shell cannot run. PostgreSQL then ends recovery
/// with a `FATAL` error, so no standby would start, and neither would any member after a restart.
final class CommandTrial {

    private static final String RESTORE = "restore_command";

    /// A short timeout is enough, because the shell reports a missing program at once. A command
    /// that times out on a slow archive is accepted.
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// The file that the trial requests. No archive has a history file for the first timeline.
    private static final String MISSING_WAL_FILE = "00000001.history";

    private static final Set<Integer> CANNOT_RUN = Set.of(126, 127);
    private static final Pattern PROGRAM = Pattern.compile("\\s*([\\w/][\\w./+-]*)(\\s|$)");

    private CommandTrial() {}

    static List<RefusedCommand> refusals(
            DataDirectory data, ConfigFiles files, Map<String, String> commands)
            throws InterruptedException {
        List<RefusedCommand> found = new ArrayList<>();
        for (Map.Entry<String, String> wanted : commands.entrySet()) {
            String name = wanted.getKey();
            if (data.hasData() && cannotRun(data, name, wanted.getValue())) {
                String previous = files.writtenRecoverySetting(name);
                found.add(
                        new RefusedCommand(
                                name,
                                wanted.getValue(),
                                cannotRun(data, name, previous) ? "" : previous));
            }
        }
        return found;
    }

    /// Whether the shell cannot run a command. Only `restore_command` is actually run, because the
    /// others may have side effects.
    private static boolean cannotRun(DataDirectory data, String name, String command)
            throws InterruptedException {
        if (!name.equals(RESTORE)) {
            return lacksProgram(data, command);
        }
        try {
            return CANNOT_RUN.contains(
                    Archive.tryRestore(data, command, MISSING_WAL_FILE, TIMEOUT).exitCode());
        } catch (IOException e) {
            return lacksProgram(data, command);
        }
    }

    /// Whether a command begins with the name of a program that does not exist.
    static boolean lacksProgram(DataDirectory data, String command) throws InterruptedException {
        Matcher program = PROGRAM.matcher(command);
        return program.lookingAt()
                && cannotRun(data, "command -v " + program.group(1) + " || exit 127");
    }

    private static boolean cannotRun(DataDirectory data, String line) throws InterruptedException {
        return CANNOT_RUN.contains(
                new CommandRunner()
                        .run(Command.of("/bin/sh", "-c", line).in(data.root()), TIMEOUT)
                        .exitCode());
    }
}
