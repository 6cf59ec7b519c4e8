package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.pg.os.Mounts;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.PlainServer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The doctor's findings about running servers: this member's and the leader's.
@Tag("integration")
class DoctorServerTest {

    private static final String HBA =
            """
            local all postgres trust
            host replication repl 127.0.0.0/8 scram-sha-256
            host all all 127.0.0.0/8 scram-sha-256
            """;

    @TempDir private Path directory;

    private int practices;

    @Test
    void every_fault_of_a_running_server_is_named() throws Exception {
        int port = FreePorts.next();
        try (PlainServer server =
                PlainServer.start(
                        directory,
                        port,
                        "wal_log_hints = on\npassword_encryption = scram-sha-256")) {
            server.query("ALTER ROLE postgres PASSWORD 'open-sesame-super'");
            server.query("CREATE ROLE repl LOGIN REPLICATION PASSWORD 'open-sesame-repl'");
            admit(server, HBA);
            assertThat(own(server))
                    .as("a healthy server")
                    .singleElement()
                    .asString()
                    .startsWith(DoctorFixture.NOTE)
                    .contains("WAL is not archived");
            assertThat(leader(server)).as("a healthy leader").isEmpty();

            server.query("ALTER ROLE repl PASSWORD 'other'");
            names(own(server), "as user repl (for replication):", "correct the password");
            names(
                    leader(server),
                    "cannot connect to the leader node2 as user repl",
                    "correct the password");
            server.query("ALTER ROLE repl PASSWORD 'open-sesame-repl'");

            server.query("ALTER ROLE repl NOREPLICATION");
            names(own(server), "as user repl (for replication):", "REPLICATION for replication");
            server.query("DROP ROLE repl");
            names(own(server), "as user repl (for replication):", "check that the role exists");
            server.query("CREATE ROLE repl LOGIN REPLICATION PASSWORD 'open-sesame-repl'");

            admit(server, "host replication repl 127.0.0.0/8 reject\n" + HBA);
            names(leader(server), "cannot connect to the leader node2 as user repl", "pg_hba");
            admit(server, HBA);
            Files.writeString(server.data.resolve("pg_hba.conf"), HBA + "host all all nonsense\n");
            names(own(server), "pg_hba.conf line 4", "correct the line");
            admit(server, HBA);

            server.query("ALTER SYSTEM SET full_page_writes = off");
            server.query("SELECT pg_reload_conf()");
            names(own(server), "pg_rewind requires full_page_writes", "set full_page_writes");
            server.query("ALTER SYSTEM RESET full_page_writes");
            server.query("SELECT pg_reload_conf()");

            server.query("CREATE ROLE other SUPERUSER LOGIN");
            server.query("ALTER ROLE postgres PASSWORD 'other'");
            long before = refusals();
            names(own(server), "as user postgres:", "correct the password");
            assertThat(refusals() - before).as("failed logins").isEqualTo(1);
        }
    }

    @Test
    void a_leader_that_does_not_fit_on_the_disk_is_named() throws Exception {
        assumeTrue(
                Mounts.missingBytes(directory, Long.MAX_VALUE) > 0,
                "the file system may compress data");
        try (PlainServer server = PlainServer.start(directory, FreePorts.next(), "")) {
            server.query("CREATE ROLE repl LOGIN REPLICATION");
            // A sparse file takes no space.
            try (RandomAccessFile table =
                    new RandomAccessFile(server.data.resolve("base/1/99999").toFile(), "rw")) {
                table.setLength(2 * Files.getFileStore(directory).getUsableSpace());
            }

            names(leader(server), "too little free space to clone the leader", "free at least");
        }
    }

    private long refusals() throws IOException {
        return Files.readAllLines(directory.resolve("log")).stream()
                .filter(line -> line.contains("password authentication failed"))
                .count();
    }

    private static void admit(PlainServer server, String lines)
            throws IOException, InterruptedException {
        Files.writeString(server.data.resolve("pg_hba.conf"), lines);
        server.query("SELECT pg_reload_conf()");
    }

    private static void names(List<String> said, String fault, String remedy) {
        assertThat(said).anySatisfy(each -> assertThat(each).contains(fault, remedy));
        assertThat(String.join("", said)).doesNotContain("open-sesame", "Exception");
    }

    /// The server belongs to the member that is examined.
    private List<String> own(PlainServer server) throws IOException {
        DoctorFixture practice = practice();
        practice.yaml =
                practice.yaml
                        .replaceFirst("bin_dir: .*", "bin_dir: " + PlainServer.programs())
                        .replaceFirst("data_dir: .*", "data_dir: " + server.data)
                        .replaceFirst(
                                "(?<=\npostgresql:\n)  listen: .*\n  connect_address: .*",
                                "  listen: 127.0.0.1:%1$d\n  connect_address: 127.0.0.2:%1$d"
                                        .formatted(server.port))
                        .replaceFirst("(?s)  pg_hba:.*?  authentication:", "  authentication:");
        return practice.examine();
    }

    /// The server is that of another member, who leads.
    private List<String> leader(PlainServer server) throws IOException {
        DoctorFixture practice = practice();
        practice.shows(
                practice.cluster()
                        .member(
                                MemberStatus.builder(MemberName.of("node2"))
                                        .connUrl(
                                                "postgres://127.0.0.1:" + server.port + "/postgres")
                                        .build())
                        .leader(MemberName.of("node2")));
        return practice.examine();
    }

    private DoctorFixture practice() throws IOException {
        return new DoctorFixture(directory.resolve("practice" + practices++));
    }
}
