package example;

import io.tamada.client.ClientBuilder;
import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterMember;
import io.tamada.client.ClusterSummary;
import io.tamada.client.OperationResult;
import io.tamada.ha.dcs.ClusterId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Works on all clusters of one DCS. CONFIG needs the DCS section and the REST API credentials.
///
/// ```
/// java example.Fleet CONFIG list
/// java example.Fleet CONFIG watch                 # until standard input is closed
/// java example.Fleet CONFIG set PARAMETER VALUE
/// ```
public final class Fleet {

    public static void main(String[] arguments) throws IOException {
        // The clients of one builder share their threads and their connection.
        ClientBuilder fleet = ClusterClient.fromConfig(Path.of(arguments[0])).timeout(Duration.ofMinutes(2));
        switch (arguments[1]) {
            case "list" -> list(fleet);
            case "watch" -> watch(fleet);
            case "set" -> System.exit(set(fleet, arguments[2], arguments[3]) ? 0 : 1);
            default -> throw new IllegalArgumentException("expected list, watch or set");
        }
    }

    private static void list(ClientBuilder fleet) {
        for (ClusterSummary cluster : fleet.clusters()) {
            System.out.printf("%s is %s; leader: %s%n",
                    cluster.id(), cluster.health().state().text(), cluster.leader().orElse("none"));
        }
    }

    private static void watch(ClientBuilder fleet) throws IOException {
        List<ClusterClient> clients = new ArrayList<>();
        try {
            for (ClusterId id : fleet.clusterIds()) {
                clients.add(fleet.open(id));
                clients.getLast().watch(state -> System.out.printf("%s has %d members; leader: %s%n",
                        id, state.members().size(), state.leader().map(ClusterMember::name).orElse("none")));
            }
            System.in.readAllBytes();
        } finally {
            clients.forEach(ClusterClient::close);
        }
    }

    /// Changes one cluster at a time, and stops at the first failure. It can be run again.
    private static boolean set(ClientBuilder fleet, String parameter, String value) {
        for (ClusterId id : fleet.clusterIds()) {
            try (ClusterClient cluster = fleet.open(id)) {
                OperationResult result = cluster.editConfig(Map.of("postgresql.parameters." + parameter, value));
                if (result.isSuccess()) {
                    result = cluster.awaitConfig(_ -> true);
                }
                System.out.println(id + ": " + result.reason() + " " + result.message());
                if (!result.isSuccess()) {
                    return false;
                }
            } catch (ClientException e) {
                System.out.println(id + ": " + e.getMessage());
                return false;
            }
        }
        return true;
    }
}
