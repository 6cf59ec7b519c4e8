package io.tamada.tools.chaos.cluster;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.Account;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The writers of a cluster: one for each server, an application on Tamada's JDBC driver, and one
/// that uses the PgBouncers in turn.
@NullMarked
public final class Clients implements AutoCloseable {

    public static final String DRIVER = "driver";
    public static final String SCHEMA =
            "CREATE TABLE IF NOT EXISTS %1$s (id bigint PRIMARY KEY); GRANT ALL ON %1$s TO PUBLIC;"
                    .formatted(ChaosWriter.TABLE);
    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    private final Path ca;
    private final List<ChaosWriter> writers = new CopyOnWriteArrayList<>();

    public Clients(Path ca) {
        this.ca = ca;
    }

    public void start(List<Machine> machines) {
        for (Machine machine : machines) {
            add(machine.name(), () -> connect(machine, Account.APPLICATION.user()));
        }
        String members =
                machines.stream()
                        .map(machine -> machine.member().restAddress())
                        .collect(Collectors.joining(","));
        add(
                DRIVER,
                () ->
                        open(
                                "tamada://" + members,
                                "sslmode=verify-full&ApplicationName="
                                        + DRIVER
                                        + "&restSslRootCert="
                                        + ca,
                                Account.APPLICATION.user()));
        AtomicInteger turn = new AtomicInteger();
        add(
                "pooler",
                () ->
                        open(
                                "postgresql://"
                                        + machines.get(turn.getAndIncrement() % machines.size())
                                                .poolerAddress(),
                                "prepareThreshold=0",
                                Account.APPLICATION.user()));
    }

    private void add(String name, ChaosWriter.Connector connector) {
        writers.add(
                new ChaosWriter(
                        name, NUMBERS.getAndIncrement(), connector, INTERVAL, new SystemTime()));
    }

    /// Connects as a user that has the application's password.
    public Connection connect(Machine machine, String user) throws SQLException {
        return open(
                "postgresql://" + machine.member().postgresAddress(), "sslmode=verify-full", user);
    }

    /// Connects as the application, to whichever server accepts writes.
    public Connection connectToPrimary(List<Machine> machines) throws SQLException {
        return open(
                machines.stream()
                        .map(machine -> machine.member().postgresAddress())
                        .collect(Collectors.joining(",", "postgresql://", "")),
                "sslmode=verify-full&targetServerType=primary&hostRecheckSeconds=0",
                Account.APPLICATION.user());
    }

    private Connection open(String target, String parameters, String user) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:%s/postgres?connectTimeout=2&loginTimeout=5&socketTimeout=5&sslrootcert=%s&%s"
                        .formatted(target, ca, parameters),
                user,
                Account.APPLICATION.password());
    }

    public List<ChaosWriter> all() {
        return List.copyOf(writers);
    }

    /// The writers of the single servers, in the order of the members.
    public List<ChaosWriter> direct() {
        return writers.stream().limit(Lab.SIZE).toList();
    }

    public List<ChaosWriter> applications() {
        return writers.stream().skip(Lab.SIZE).toList();
    }

    public boolean anyWroteSince(long nanos) {
        return writers.stream().anyMatch(writer -> writer.wroteSince(nanos));
    }

    /// Whether both the driver and a PgBouncer have led to a commit.
    public boolean applicationsWroteSince(long nanos) {
        return applications().stream().allMatch(writer -> writer.wroteSince(nanos));
    }

    @Override
    public void close() {
        writers.forEach(ChaosWriter::close);
    }
}
