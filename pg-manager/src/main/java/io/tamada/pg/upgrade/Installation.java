package io.tamada.pg.upgrade;

import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.ServerIdentity;
import io.tamada.pg.os.Signal;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The programs of one PostgreSQL version.
record Installation(Path binDir) {

    /// The programs that can outlive a killed agent and keep changing files. They are found by
    /// name, because release 0.2.0 did not record their processes.
    private static final List<String> WORKERS =
            List.of(
                    "pg_upgrade",
                    "sh",
                    "initdb",
                    "pg_ctl",
                    "pg_dump",
                    "pg_dumpall",
                    "pg_restore",
                    "psql",
                    "vacuumdb",
                    "pg_resetwal",
                    "cp");

    private static final CommandRunner RUNNER = new CommandRunner();

    Command command(String program, String... arguments) {
        return Command.of(binDir.resolve(program).toString())
                .plus(List.of(arguments))
                .with("LC_MESSAGES", "C");
    }

    /// Returns the major version; 0 if the server cannot be run.
    int version() throws InterruptedException {
        CommandResult result = RUNNER.run(command("postgres", "--version"), Binaries.SHORT_TIMEOUT);
        return result.succeeded() ? major(PgVersion.parse(result.out())) : 0;
    }

    static int major(PgVersion version) {
        return version.number() / 10_000;
    }

    /// Runs a command, which may fail. If it has a working directory, its process is recorded as a
    /// writer of that directory.
    static CommandResult attempt(Command command) throws InterruptedException {
        Path directory = command.directory();
        return directory == null
                ? RUNNER.run(command, CommandRunner.UNLIMITED)
                : new DataWriters(directory, RUNNER).run(command);
    }

    /// Returns the output of a command that must succeed.
    static String run(Command command) throws IOException, InterruptedException {
        CommandResult result = attempt(command);
        if (!result.succeeded()) {
            throw new IOException(result.problem(command.program()));
        }
        return result.out();
    }

    /// Returns the output of `pg_controldata` by label.
    Map<String, String> control(Path data) throws IOException, InterruptedException {
        return ControlFile.readWith(binDir.resolve("pg_controldata"), new DataDirectory(data));
    }

    /// Kills the tools that run in one directory, and then the servers that they have started on
    /// another.
    static void kill(Actions actions, Path toolDirectory, Path dataDirectory)
            throws IOException, InterruptedException {
        DataWriters writers = new DataWriters(toolDirectory, RUNNER);
        var _ =
                actions.perform(
                        Action.KILL_UPGRADE_PROGRAMS,
                        "they are left from an interrupted step in " + toolDirectory,
                        () -> {
                            Set<OsProcess> found = new LinkedHashSet<>();
                            killIn(toolDirectory, WORKERS, found);
                            killIn(dataDirectory, ServerIdentity.PROGRAMS, found);
                            found.addAll(writers.alive());
                            boolean _ = writers.kill();
                            return found.stream()
                                    .map(process -> Long.toString(process.pid()))
                                    .distinct()
                                    .toList();
                        });
        for (List<OsProcess> left :
                List.of(
                        OsProcess.workingIn(toolDirectory, WORKERS),
                        OsProcess.workingIn(dataDirectory, ServerIdentity.PROGRAMS),
                        writers.alive())) {
            if (!left.isEmpty()) {
                throw new IOException(
                        "process %s, which was started in %s, cannot be killed"
                                .formatted(left.getFirst().pid(), toolDirectory));
            }
        }
    }

    /// Kills the given programs that run in a directory. It searches again after each round,
    /// because a process may fork before it is killed, and gives up if one survives.
    private static void killIn(Path directory, Collection<String> programs, Set<OsProcess> found)
            throws InterruptedException {
        for (List<OsProcess> left = OsProcess.workingIn(directory, programs);
                !left.isEmpty();
                left = OsProcess.workingIn(directory, programs)) {
            found.addAll(left);
            // On SIGQUIT a postmaster releases its shared memory.
            left.forEach(process -> process.signal(Signal.QUIT));
            for (OsProcess process : left) {
                if (!process.awaitExit(Duration.ofMillis(200))
                        && process.signal(Signal.KILL)
                        && !process.awaitExit(Binaries.SHORT_TIMEOUT)) {
                    return;
                }
            }
        }
    }
}
