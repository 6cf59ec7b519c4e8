package io.tamada.pg.upgrade;

import io.tamada.pg.format.ControlFile;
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
import java.util.List;
import java.util.Map;

/// The programs of one PostgreSQL version.
record Installation(Path binDir) {

    /// Programs that outlive a killed agent, and keep changing files. 0.2.0 did not record them.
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
        CommandResult result = RUNNER.run(command("postgres", "--version"), Binaries.QUICK);
        return result.succeeded() ? major(PgVersion.parse(result.out())) : 0;
    }

    static int major(PgVersion version) {
        return version.number() / 10_000;
    }

    /// A command that has a working directory writes below it.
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
        return ControlFile.parse(
                run(command("pg_controldata", data.toString()).with("LC_ALL", "C")));
    }

    /// Kills the tools that run in one directory, and then the servers that they have started on
    /// others.
    static void kill(Path toolDirectory, Path... dataDirectories)
            throws IOException, InterruptedException {
        killIn(toolDirectory, WORKERS);
        for (Path data : dataDirectories) {
            killIn(data, ServerIdentity.PROGRAMS);
        }
        if (!new DataWriters(toolDirectory, RUNNER).kill()) {
            throw new IOException(
                    "a process that was started in " + toolDirectory + " cannot be killed");
        }
    }

    /// Searches again after each round, because a process may fork before it is killed.
    private static void killIn(Path directory, Collection<String> programs)
            throws IOException, InterruptedException {
        for (List<OsProcess> left = OsProcess.workingIn(directory, programs);
                !left.isEmpty();
                left = OsProcess.workingIn(directory, programs)) {
            // On SIGQUIT a postmaster releases its shared memory.
            left.forEach(process -> process.signal(Signal.QUIT));
            for (OsProcess process : left) {
                if (!process.awaitExit(Duration.ofMillis(200))
                        && process.signal(Signal.KILL)
                        && !process.awaitExit(Binaries.QUICK)) {
                    throw new IOException(
                            "process " + process.pid() + " in " + directory + " cannot be killed");
                }
            }
        }
    }
}
