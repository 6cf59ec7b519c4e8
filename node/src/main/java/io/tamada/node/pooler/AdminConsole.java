package io.tamada.node.pooler;

import io.tamada.configuration.HostPort;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.process.CommandRunner;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The admin console of one PgBouncer. It is driven by `psql`, because the JDBC driver can't log in
/// to it.
record AdminConsole(String psql, HostPort address, PoolerSettings settings) {

    private static final System.Logger LOG = System.getLogger(AdminConsole.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Runs the given command when its input ends without a word, or after a timeout. It does so
    /// twice, in case the agent died with a `PAUSE` on its way.
    private static final String RESUME_TIMER =
            """
            trap '' HUP INT TERM
            seconds=$1
            shift
            [ "$(timeout -s KILL "$seconds" cat)" = cancel ] && exit
            timeout -s KILL 5 "$@"
            sleep 3
            timeout -s KILL 5 "$@"
            """;

    private Command command(List<String> statements) {
        Command command =
                Command.of(psql, "-XAtw", "--field-separator-zero")
                        .with(
                                Map.of(
                                        "PGHOST",
                                        address.hosts().getFirst(),
                                        "PGPORT",
                                        Integer.toString(address.port()),
                                        "PGDATABASE",
                                        "pgbouncer",
                                        "PGUSER",
                                        settings.user(),
                                        "PGPASSWORD",
                                        settings.password().reveal(),
                                        "PGCONNECT_TIMEOUT",
                                        "2",
                                        "PGOPTIONS",
                                        ""));
        return command.plus(
                statements.stream().flatMap(statement -> Stream.of("-c", statement)).toList());
    }

    private CommandResult run(String... statements) throws InterruptedException {
        return new CommandRunner().run(command(List.of(statements)), TIMEOUT);
    }

    /// Waits until no transaction is running. An unreachable instance counts as paused.
    ///
    /// @return false when transactions outlast `pause_timeout`
    boolean pause() throws InterruptedException {
        CommandResult result =
                new CommandRunner()
                        .run(command(List.of("SHOW VERSION", "PAUSE")), settings.pauseTimeout());
        if (result.out().isBlank()) {
            LOG.log(System.Logger.Level.WARNING, result.problem("Pausing " + this));
        }
        return result.out().isBlank() || result.exitCode() != CommandResult.TIMED_OUT;
    }

    /// @return whether it is known not to be paused
    boolean resume() throws InterruptedException {
        // RESUME fails when nothing is paused.
        return !run("RESUME", "SHOW VERSION").out().isBlank();
    }

    /// Reads the configuration again, and drops connections that are still busy on the former
    /// primary.
    ///
    /// @return null when it has, else the problem
    @Nullable String reload() throws InterruptedException, IOException {
        CommandResult result = run("RELOAD", "\\pset tuples_only off", "SHOW SERVERS");
        if (!result.succeeded()) {
            return result.problem("Reloading " + this);
        }
        for (String database : busyOnFormerPrimary(result.out())) {
            String quoted = '"' + database.replace("\"", "\"\"") + '"';
            // KILL also pauses the database.
            Process timer = startResumeTimer("RESUME " + quoted);
            cancel(timer, !run("KILL " + quoted, "RESUME " + quoted).out().isBlank());
        }
        return null;
    }

    static List<String> busyOnFormerPrimary(String showServers) {
        List<List<String>> rows =
                showServers
                        .lines()
                        .map(line -> List.of(line.split("\0", -1)))
                        .filter(row -> row.size() > 1)
                        .toList();
        List<String> header = rows.isEmpty() ? List.of() : rows.getFirst();
        return rows.stream()
                .skip(1)
                .filter(row -> row.size() == header.size() && header.contains("close_needed"))
                .filter(row ->
                        row.get(header.indexOf("close_needed")).equals("1")
                                && row.get(header.indexOf("state")).equals("active"))
                .map(row -> row.get(header.indexOf("database")))
                .distinct()
                .toList();
    }

    /// Starts a process that sends the statement if this agent is killed, or does not cancel it in
    /// time.
    Process startResumeTimer(String statement) throws IOException {
        Command resume = command(List.of(statement));
        List<String> argv =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-c",
                                RESUME_TIMER,
                                "pgbouncer-resume",
                                Long.toString(settings.longestPause().toSeconds())));
        argv.addAll(resume.argv());
        ProcessBuilder builder =
                new ProcessBuilder(argv)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        CommandRunner.filter(builder.environment());
        builder.environment().putAll(resume.environment());
        return builder.start();
    }

    /// @param resumed false makes the timer fire now
    static void cancel(Process timer, boolean resumed) {
        try (OutputStream input = timer.getOutputStream()) {
            input.write((resumed ? "cancel" : "").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            // It has fired already.
        }
    }

    @Override
    public String toString() {
        return "PgBouncer at " + address.hosts().getFirst() + ":" + address.port();
    }
}
