package example;

import io.tamada.ha.HaAgent;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.time.SystemTime;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.guard.LeaseGuard;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.PeerSettings;
import io.tamada.rest.RestServer;
import io.tamada.rest.RestSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/// A member made of the HA engine and the stock parts, with fencing and synchronous replication.
///
/// `java example.EmbedEngine DIRECTORY POSTGRES_BIN PORT [OTHER_PORT...]` stores all files under
/// DIRECTORY. PostgreSQL listens on PORT, the REST API on PORT + 1 and the DCS on PORT + 2. Each
/// OTHER_PORT is the PORT of another member. The member runs until standard input is closed.
public final class EmbedEngine {

    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]).toAbsolutePath();
        int port = Integer.parseInt(arguments[2]);
        var name = MemberName.of("member" + port);
        var time = new SystemTime();
        var dynamic = ConfigDocument.of(Map.of("ttl", 10, "loop_wait", 1, "retry_timeout", 4, "synchronous_mode", true));
        var cluster = ClusterSettings.of(dynamic);

        // These three have the settings of the sections restapi, postgresql and raft.
        var rest = RestSettings.of(ConfigDocument.of(Map.of("listen", at(port + 1), "connect_address", at(port + 1))));
        var server = PostgresSettings.of("engine", name, ConfigDocument.of(Map.of(
                "listen", at(port), "connect_address", at(port), "bin_dir", arguments[1],
                "data_dir", directory + "/data", "pgpass", directory + "/pgpass",
                "parameters", Map.of("unix_socket_directories", directory.toString()),
                "authentication", Map.of(
                        "superuser", Map.of("username", "postgres", "password", "of-the-example"),
                        "replication", Map.of("username", "replicator", "password", "of-the-example")))),
                ConfigDocument.EMPTY);
        var raft = ConfigDocument.of(Map.of("self_addr", at(port + 2), "data_dir", directory + "/dcs",
                "partner_addrs", Stream.of(arguments).skip(3).map(other -> at(Integer.parseInt(other) + 2)).toList()));

        var dcs = DcsProviders.visibleTo(EmbedEngine.class.getClassLoader()).forSection("raft");
        var postgres = new PostgresManager(server, time);
        postgres.expect(cluster);
        try (HaAgent agent = HaAgent.builder()
                        .scope("engine").config(dynamic).time(time)
                        .member(MemberSettings.of(name, rest.apiUrl(), server.connUrl()))
                        .store(dcs.open(new DcsProvider.Context(raft, "/service", "engine", name, null, cluster.timings(), time)))
                        .postgres(postgres)
                        .peers(new HttpPeerClient(PeerSettings.NONE))
                        // Stops the primary before its lease expires, even if this JVM is killed or frozen.
                        .watchdog(LeaseGuard.start(LeaseGuard.Mode.REQUIRED, server.dataDir(), server.serverProgram(), time))
                        .build();
                RestServer _ = RestServer.start(rest, agent, () -> {})) {
            agent.listen(System.out::println);
            agent.start();
            System.in.readAllBytes();
            agent.stop();
            agent.ended().toCompletableFuture().join();
        }
    }

    private static String at(int port) {
        return "127.0.0.1:" + port;
    }
}
