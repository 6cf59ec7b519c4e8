package example;

import io.tamada.node.TamadaNode;
import java.nio.file.Path;
import java.util.Map;

/// A member of a highly available PostgreSQL cluster, embedded in an application.
///
/// `java example.EmbedMinimal DIRECTORY POSTGRES_BIN PORT` stores all files under DIRECTORY.
/// PostgreSQL listens on PORT, the REST API on PORT + 1 and the embedded DCS on PORT + 2. The
/// member runs until standard input is closed. For failover, start more members, each with its own
/// name and the other members' DCS addresses in `raft.partner_addrs`.
public final class EmbedMinimal {

    private EmbedMinimal() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]).toAbsolutePath();
        int port = Integer.parseInt(arguments[2]);
        try (TamadaNode node =
                TamadaNode.builder()
                        .set("scope", "embedded")
                        .set("name", "one")
                        .set("restapi", address(port + 1))
                        .set("raft.self_addr", "127.0.0.1:" + (port + 2))
                        .set("raft.data_dir", directory.resolve("dcs"))
                        .set("bootstrap.dcs.ttl", 30)
                        .set(
                                "bootstrap.post_bootstrap",
                                createApplicationUser(Path.of(arguments[1])))
                        .set("postgresql", address(port))
                        .set("postgresql.data_dir", directory.resolve("data"))
                        .set("postgresql.bin_dir", arguments[1])
                        .set("postgresql.pgpass", directory.resolve("pgpass"))
                        .set("postgresql.parameters.unix_socket_directories", directory)
                        .set("postgresql.authentication.superuser", login("postgres"))
                        .set("postgresql.authentication.replication", login("replicator"))
                        .start()) {
            node.listen(_ ->
                    System.out.println(
                            node.status().primary()
                                    ? "writes go to 127.0.0.1:" + port
                                    : node.status()));
            System.in.readAllBytes();
        }
        System.out.println("closed");
    }

    /// Applications log in as an ordinary user. The node appends the connection string.
    private static String createApplicationUser(Path programs) {
        return '"'
                + programs.resolve("psql").toString()
                + '"'
                + " -Xq -v ON_ERROR_STOP=1 -c \"CREATE USER app PASSWORD 'of-the-application'\""
                + " -c \"CREATE DATABASE app OWNER app\" -d";
    }

    private static Map<String, String> address(int port) {
        return Map.of("listen", "127.0.0.1:" + port, "connect_address", "127.0.0.1:" + port);
    }

    private static Map<String, String> login(String user) {
        return Map.of("username", user, "password", "of-the-example");
    }
}
