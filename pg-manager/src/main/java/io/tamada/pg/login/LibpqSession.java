package io.tamada.pg.login;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Values;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.SessionOptions;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.WalStream;
import io.tamada.pg.sql.XlogNames;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A [RemoteSession] that runs `psql` for each statement, and so logs in exactly as the WAL
/// receiver and `pg_rewind` do.
final class LibpqSession implements RemoteSession {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SEGMENT_TIMEOUT = Duration.ofSeconds(10);
    private static final String FIELD_SEPARATOR = "\037";
    private static final String NULL = "\036";

    /// Enough for the names of 5 TB of WAL. The heap holds several copies of a result.
    private static final int OUTPUT_BYTES_MAX = 8_000_000;

    /// The exit code of `psql` for a connection that was refused or lost.
    private static final int BAD_CONNECTION = 2;

    private static final Pattern SQLSTATE = Pattern.compile(":  ([0-9A-Z]{5}): ");

    private final ClientPrograms clients;
    private final Sql.Target target;
    private final ToolLogin login;
    private int version;

    /// The time allowed for each statement's own login. It is extended by the time that the first
    /// login took.
    private Duration loginTimeout = CONNECT_TIMEOUT;

    private LibpqSession(ClientPrograms clients, Sql.Target target, ToolLogin login) {
        this.clients = clients;
        this.target = target;
        this.login = login;
    }

    /// Opens a session with a first login. libpq gives no SQLSTATE for a failed login, so a failure
    /// is treated as [refused][Sql#isLoginRefused] if the server is
    /// [available][Sql#requireAvailable].
    static LibpqSession open(ClientPrograms clients, Sql.Target target) throws SQLException {
        LibpqSession session;
        try {
            session =
                    new LibpqSession(
                            clients,
                            target,
                            ToolLogin.to(
                                    clients, target.address(), target.role(), target.database()));
        } catch (IOException e) {
            throw new SQLException("could not prepare the login of psql: " + Errors.text(e), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        try {
            long begun = System.nanoTime();
            String number =
                    session.psql(
                            "\\qecho :SERVER_VERSION_NUM",
                            target.loginTimeout(CONNECT_TIMEOUT),
                            "08004");
            session.loginTimeout = CONNECT_TIMEOUT.plusNanos(System.nanoTime() - begun);
            session.version = (int) Values.integer(number.strip()).orElse(0);
            return session;
        } catch (SQLException e) {
            session.close();
            if (Sql.isLoginRefused(e)) {
                Sql.requireAvailable(target);
            }
            throw e;
        }
    }

    private static SQLException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new SQLException("interrupted", e);
    }

    @Override
    public int major() {
        return version / 10_000;
    }

    @Override
    public List<Row> rows(String sql) throws SQLException {
        String[] records =
                psql(
                                XlogNames.translate(version, sql),
                                target.responseTimeout().plus(loginTimeout),
                                "08006")
                        .split("\0", -1);
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < records.length - 1; i++) {
            List<@Nullable String> values = new ArrayList<>();
            for (String value : records[i].split(FIELD_SEPARATOR, -1)) {
                values.add(value.equals(NULL) ? null : value);
            }
            rows.add(new Row(values));
        }
        return rows;
    }

    /// @param connectionState the SQLSTATE with which a bad connection is reported
    private String psql(String statement, Duration timeout, String connectionState)
            throws SQLException {
        // The result goes to a file, because a chunk of a server file can exceed the limit for a
        // command's output.
        Path output = login.directory().resolve("output");
        boolean physical = target.replication() == Sql.Replication.PHYSICAL;
        Command command =
                tool("psql", physical ? " replication=true" : "")
                        .plus(
                                List.of(
                                        "--no-psqlrc",
                                        "--quiet",
                                        "--no-align",
                                        "--tuples-only",
                                        "--record-separator-zero",
                                        "--field-separator=" + FIELD_SEPARATOR,
                                        "--pset=null=" + NULL,
                                        "--set=VERBOSITY=verbose",
                                        "--output=" + output,
                                        "--command=" + statement));
        if (!physical) {
            command =
                    command.with(
                                    "PGOPTIONS",
                                    SessionOptions.of(target.statementTimeout()) + target.options())
                            .with("PGCLIENTENCODING", "UTF8");
        }
        try {
            CommandResult result = clients.run(command, timeout);
            if (!result.succeeded()) {
                Matcher state = SQLSTATE.matcher(result.err());
                throw new SQLException(
                        result.problem("psql"),
                        state.find()
                                ? state.group(1)
                                : result.exitCode() == BAD_CONNECTION ? connectionState : null);
            }
            if (Files.size(output) > OUTPUT_BYTES_MAX) {
                throw new SQLException(
                        "the output of psql is too large; the limit is "
                                + OUTPUT_BYTES_MAX
                                + " bytes",
                        "54000");
            }
            return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new SQLException("could not read the output of psql: " + Errors.text(e), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private Command tool(String program, String parameters) {
        return Command.of(
                        clients.path(program),
                        "--no-password",
                        "--dbname="
                                + login.conninfo()
                                + parameters
                                + (target.readWriteOnly()
                                        ? " target_session_attrs=read-write"
                                        : ""))
                .with(login.environment())
                .with("LC_ALL", "C");
    }

    /// Uses `pg_receivewal`, because `psql` cannot stream WAL. That program starts at the partial
    /// segment that it finds in its directory, and confirms no commit because it has no slot. Its
    /// `--endpos` option needs PostgreSQL 11.
    @Override
    public <E extends Exception> boolean copyWal(
            Timeline timeline, Lsn start, long length, long segmentSize, WalStream.Sink<E> sink)
            throws SQLException, InterruptedException, E {
        String name = WalSegment.name(timeline, start, segmentSize);
        Path partial = login.directory().resolve(name + ".partial");
        try {
            Files.createFile(partial);
            CommandResult result =
                    clients.run(
                            tool("pg_receivewal", "")
                                    .plus(
                                            List.of(
                                                    "--no-loop",
                                                    "--no-sync",
                                                    "--directory=" + login.directory(),
                                                    "--endpos=" + start.plus(length - 1))),
                            SEGMENT_TIMEOUT.plus(loginTimeout.minus(CONNECT_TIMEOUT)));
            if (result.exitCode() == CommandResult.TIMED_OUT) {
                return false;
            }
            if (!result.succeeded()) {
                throw new SQLException(
                        result.problem("pg_receivewal"), isRemoved(result, name) ? "58P01" : null);
            }
            try (DataInputStream in =
                    new DataInputStream(
                            Files.newInputStream(
                                    Files.exists(partial)
                                            ? partial
                                            : partial.resolveSibling(name)))) {
                in.skipNBytes(start.value() % segmentSize);
                byte[] buffer = new byte[1 << 16];
                for (long left = length; left > 0; left -= buffer.length) {
                    int part = (int) Math.min(left, buffer.length);
                    in.readFully(buffer, 0, part);
                    sink.write(buffer, 0, part);
                }
            }
            return true;
        } catch (IOException e) {
            throw new SQLException("could not receive " + name + ": " + Errors.text(e), e);
        }
    }

    /// Whether `pg_receivewal` failed because the server has removed the segment. The program
    /// prints no SQLSTATE, and the server's message may be in any language. Other errors about a
    /// segment contain its path, or a cause after a colon.
    private static boolean isRemoved(CommandResult result, String segment) {
        return result.err()
                .lines()
                .anyMatch(line ->
                        line.matches(
                                ".*unexpected termination of replication stream: [^/]*"
                                        + segment
                                        + "[^:]*"));
    }

    @Override
    public void close() {
        login.close();
    }
}
