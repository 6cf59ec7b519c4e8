package io.tamada.harness;

import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A real PgBouncer in transaction pooling beside a member, which is configured to manage it.
public final class PgBouncer implements AutoCloseable {

    private static final Pattern FAILED = Pattern.compile("number of failed transactions: (\\d+)");

    private final int port = FreePorts.next();
    private final Member member;
    private @Nullable Process process;

    /// Writes the files and starts PgBouncer. To be called before the member starts.
    ///
    /// @param options more of the member's `pgbouncer` section, such as `pause_timeout: 3`
    public PgBouncer(Path program, Member member, String options) throws IOException {
        this(member, options);
        start(program.toString());
    }

    /// Only writes the files.
    public PgBouncer(Member member, String options) throws IOException {
        this.member = member;

        Path databases = Files.writeString(includeFile(), "");
        Path users =
                PrivateFiles.write(
                        usersFile(),
                        Stream.of(Account.APPLICATION, Account.OPERATOR)
                                .map(account ->
                                        "\"%s\" \"%s\"\n"
                                                .formatted(account.user(), account.password()))
                                .collect(Collectors.joining()));
        Files.writeString(
                configuration(),
                """
                [databases]
                %%include %s
                [pgbouncer]
                listen_addr = %s
                listen_port = %d
                unix_socket_dir =
                auth_type = scram-sha-256
                auth_file = %s
                admin_users = %s
                pool_mode = transaction
                server_login_retry = 1
                server_tls_sslmode = prefer
                ignore_startup_parameters = extra_float_digits
                """
                        .formatted(
                                databases,
                                member.host().address(),
                                port,
                                users,
                                Account.OPERATOR.user()));
        member.edit(
                "pgbouncer: {instances: ['%s'], include_file: '%s', authentication: {username: %s, password: %s}, %s}"
                        .formatted(
                                address(),
                                databases,
                                Account.OPERATOR.user(),
                                Account.OPERATOR.password(),
                                options));
    }

    /// @param program the program, after any command that wraps it
    public void start(String... program) throws IOException {
        List<String> command = new ArrayList<>(List.of(program));
        command.add(configuration().toString());
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                        .start();
    }

    /// As `host:port`.
    public String address() {
        return member.host().at(port);
    }

    public Path configuration() {
        return member.folder().resolve("pgbouncer.ini");
    }

    /// The file that the agent writes.
    public Path includeFile() {
        return member.folder().resolve("databases.ini");
    }

    public Path usersFile() {
        return member.folder().resolve("userlist.txt");
    }

    private Path logFile() {
        return member.folder().resolve("pgbouncer.log");
    }

    public String log() throws IOException {
        return Files.readString(logFile());
    }

    /// One of PostgreSQL's client programs, set up to connect through this pooler.
    public ProcessBuilder client(Account account, String database, String... command) {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .directory(member.folder().toFile());
        builder.environment()
                .putAll(
                        Map.of(
                                "PGHOST",
                                member.host().address(),
                                "PGPORT",
                                Integer.toString(port),
                                "PGDATABASE",
                                database,
                                "PGUSER",
                                account.user(),
                                "PGPASSWORD",
                                account.password()));
        return builder;
    }

    /// A connection of the application.
    public Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://" + address() + "/postgres?prepareThreshold=0&socketTimeout=90",
                Account.APPLICATION.user(),
                Account.APPLICATION.password());
    }

    /// The failed transactions and aborted clients in pgbench's output.
    public static long errors(String pgbenchOutput) {
        return FAILED.matcher(pgbenchOutput)
                        .results()
                        .mapToLong(found -> Long.parseLong(found.group(1)))
                        .sum()
                + pgbenchOutput
                        .lines()
                        .filter(line ->
                                line.contains("error:") && !line.contains("Run was aborted"))
                        .count();
    }

    public ProcessHandle process() {
        return Objects.requireNonNull(process).toHandle();
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
