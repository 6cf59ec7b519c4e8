package io.tamada.pg.config.trial;

import io.tamada.pg.archive.Archive;
import io.tamada.pg.instance.PostgresInstance;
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

/// Finds the recovery commands whose program the shell cannot run. PostgreSQL ends recovery with
/// `FATAL` on that, so no standby would start, and no member after a restart.
public final class CommandTrial {

    private static final String RESTORE = "restore_command";

    /// The shell reports a missing program at once. A slow archive is no objection.
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// No archive has a history file for the first timeline.
    private static final String ABSENT = "00000001.history";

    private static final Set<Integer> CANNOT_RUN = Set.of(126, 127);
    private static final Pattern PROGRAM = Pattern.compile("\\s*([\\w/][\\w./+-]*)(\\s|$)");

    /// A command that stays out.
    ///
    /// @param instead the previous command; empty if there is none that works
    public record Refusal(String name, String command, String instead) {

        /// The command is not quoted, because it may contain a password.
        public Culprits.Rejection rejection() {
            return new Culprits.Rejection(
                    Set.of(name), "its program was not found or is not executable on this host");
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private CommandTrial() {}

    static List<Refusal> refusals(PostgresInstance instance, Map<String, String> commands)
            throws InterruptedException {
        List<Refusal> found = new ArrayList<>();
        for (Map.Entry<String, String> wanted : commands.entrySet()) {
            String name = wanted.getKey();
            if (instance.data.hasData() && cannotRun(instance, name, wanted.getValue())) {
                String previous = instance.files.writtenRecoverySetting(name);
                found.add(
                        new Refusal(
                                name,
                                wanted.getValue(),
                                cannotRun(instance, name, previous) ? "" : previous));
            }
        }
        return found;
    }

    /// Only `restore_command` can be run without an effect.
    private static boolean cannotRun(PostgresInstance instance, String name, String command)
            throws InterruptedException {
        if (!name.equals(RESTORE)) {
            return lacksProgram(instance, command);
        }
        try {
            return CANNOT_RUN.contains(
                    Archive.tryRestore(instance.data, command, ABSENT, TIMEOUT).exitCode());
        } catch (IOException e) {
            return lacksProgram(instance, command);
        }
    }

    /// Whether a command begins with the name of a program that does not exist.
    public static boolean lacksProgram(PostgresInstance instance, String command)
            throws InterruptedException {
        Matcher program = PROGRAM.matcher(command);
        return program.lookingAt()
                && cannotRun(instance, "command -v " + program.group(1) + " || exit 127");
    }

    private static boolean cannotRun(PostgresInstance instance, String line)
            throws InterruptedException {
        return CANNOT_RUN.contains(
                new CommandRunner()
                        .run(Command.of("/bin/sh", "-c", line).in(instance.data.root()), TIMEOUT)
                        .exitCode());
    }
}
