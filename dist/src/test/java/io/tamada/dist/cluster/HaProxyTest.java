package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.Programs;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.harness.Sql;
import io.tamada.testkit.Eventually;
import io.tamada.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The configuration of docs/haproxy.md before a real cluster, and PgBouncer's before that: who
/// connects to them goes on.
@Tag("integration")
@Tag("full")
class HaProxyTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String DOCUMENT = "../docs/haproxy.md";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private Cluster cluster;
    private Process proxy;
    private Process pool;
    private int primaryPort;
    private int poolPort;
    private int replicaPort;
    private int rows;

    @BeforeEach
    void start() throws IOException {
        assumeTrue(
                Programs.find("haproxy").isPresent(), "HAProxy is not installed (Debian: haproxy)");
        Path pgbouncer = Programs.unpacked("pgbouncer", "bin/pgbouncer");
        cluster = clusters.in(folder.resolve("cluster")).start();
        primaryPort = FreePorts.next();
        replicaPort = FreePorts.next();
        poolPort = FreePorts.next();
        proxy =
                new ProcessBuilder(
                                Programs.find("haproxy").orElseThrow().toString(),
                                "-db",
                                "-f",
                                configuration().toString())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("haproxy.log").toFile())
                        .start();
        pool =
                new ProcessBuilder(pgbouncer.toString(), poolConfiguration().toString())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("pgbouncer.log").toFile())
                        .start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        end(pool);
        end(proxy);
    }

    private static void end(@Nullable Process process) throws InterruptedException {
        if (process != null) {
            process.destroy();
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        }
    }

    /// The distribution's, with the ports of this test and the users of the cluster.
    private Path poolConfiguration() throws IOException {
        Path users =
                Files.writeString(
                        folder.resolve("userlist.txt"),
                        "\"%s\" \"%s\"\n"
                                .formatted(
                                        Account.APPLICATION.user(),
                                        Account.APPLICATION.password()));
        String text =
                Files.readString(Path.of("src/main/dist/integrations/pgbouncer/pgbouncer.ini"))
                        .replace("port=5000", "port=" + primaryPort)
                        .replace("listen_port = 6432", "listen_port = " + poolPort)
                        .replace("/etc/pgbouncer/userlist.txt", users.toString())
                        .replace("[pgbouncer]", "[pgbouncer]\nunix_socket_dir =");
        return Files.writeString(folder.resolve("pgbouncer.ini"), text);
    }

    /// The document's, with the addresses of this test.
    private Path configuration() throws IOException {
        String text = Files.readString(Path.of(DOCUMENT)).split("```\n", -1)[1];
        text =
                text.replace("10.0.0.9:5000", "127.0.0.1:" + primaryPort)
                        .replace("10.0.0.9:5001", "127.0.0.1:" + replicaPort);
        for (int i = 0; i < cluster.members().size(); i++) {
            Member member = cluster.members().get(i);
            text =
                    text.replace(
                            "10.0.0." + (i + 1) + ":5432 check port 8008",
                            "127.0.0.1:"
                                    + member.postgresPort()
                                    + " check port "
                                    + member.restPort());
        }
        assertThat(text).contains("bind 127.0.0.1").doesNotContain("10.0.0.");
        return Files.writeString(folder.resolve("haproxy.cfg"), text);
    }

    @Test
    void clientsGoOnAfterASwitchoverAndAfterTheLossOfTheHost() throws IOException, SQLException {
        Member first = cluster.awaitPrimary();
        Eventually.await(
                "a table is made through the proxy",
                PATIENCE,
                () -> {
                    execute("CREATE TABLE IF NOT EXISTS kept (n int PRIMARY KEY)");
                    return true;
                });
        awaitWriteAt(first);

        assertThat(first.rest().post("/switchover", Map.of("leader", first.name())).statusCode())
                .isEqualTo(200);
        Member second = cluster.awaitPrimary();
        assertThat(second).isNotSameAs(first);
        awaitWriteAt(second);
        cluster.awaitHealthy();
        awaitAllRowsAtAReplicaOtherThan(second);
        readWhatWasWritten(second);

        second.killHost();
        Eventually.await(
                "another takes over",
                PATIENCE,
                () -> cluster.primary().filter(now -> now != second).isPresent());
        Member third = cluster.awaitPrimary();
        awaitWriteAt(third);
        awaitAllRowsAtAReplicaOtherThan(third);
    }

    /// A write through pool and proxy, acknowledged by this member.
    private void awaitWriteAt(Member member) {
        Eventually.await(
                "a write reaches " + member.name(),
                PATIENCE,
                () -> {
                    if (number(poolPort, "SELECT inet_server_port()") != member.postgresPort()) {
                        return false;
                    }
                    execute("INSERT INTO kept VALUES (" + rows + ") ON CONFLICT DO NOTHING");
                    return true;
                });
        rows++;
    }

    private void awaitAllRowsAtAReplicaOtherThan(Member primary) {
        Eventually.await(
                "a replica has " + rows + " rows",
                PATIENCE,
                () ->
                        number(replicaPort, "SELECT inet_server_port()") != primary.postgresPort()
                                && number(
                                                replicaPort,
                                                "SELECT count(*) FROM kept WHERE pg_is_in_recovery()")
                                        == rows);
    }

    /// As docs/replication.md says: a replica that has replayed the position shows the row.
    private void readWhatWasWritten(Member primary) throws IOException, SQLException {
        execute("INSERT INTO kept VALUES (" + rows + ")");
        rows++;
        String position =
                primary.rest()
                        .get("/primary?fresh")
                        .headers()
                        .firstValue("Tamada-Lsn")
                        .orElseThrow();
        for (Member member : cluster.members()) {
            if (member != primary) {
                Eventually.await(
                        member.name() + " has " + position,
                        () -> member.rest().status("/replica?min_lsn=" + position) == 200);
                assertThat(member.query("SELECT count(*) FROM kept"))
                        .isEqualTo(Integer.toString(rows));
            }
        }
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = Sql.connect(Host.LOOPBACK.at(poolPort), Sql.TIMEOUT);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int number(int port, String sql) throws SQLException {
        try (Connection connection = Sql.connect(Host.LOOPBACK.at(port), Sql.TIMEOUT);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getInt(1);
        }
    }
}
