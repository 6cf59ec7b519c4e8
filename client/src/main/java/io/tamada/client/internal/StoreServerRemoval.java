package io.tamada.client.internal;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.WriteResult;
import java.time.Duration;
import java.util.List;

/// Removes a server from a DCS that is embedded in the members.
///
/// @param address the server, as listed by [ClusterDcs#storeServers()]
public record StoreServerRemoval(ClusterAccess access, String address) {

    private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofSeconds(1);

    /// Returns all servers of the DCS.
    ///
    /// @throws InvalidRequest if the address is not one of them
    public List<StoreServers.Server> validate() {
        List<StoreServers.Server> servers = access.dcs().storeServers();
        List<String> addresses = servers.stream().map(StoreServers.Server::address).toList();
        if (!addresses.contains(address)) {
            throw new InvalidRequest(
                    "%s is not a DCS server; the servers are %s"
                            .formatted(address, String.join(", ", addresses)));
        }
        return servers;
    }

    public OperationResult run() {
        // A server that was just stopped is reported as running until its heartbeats time out.
        boolean _ =
                access.await(
                        "Waiting until " + address + " is reported as unreachable",
                        UNREACHABLE_TIMEOUT,
                        POLL,
                        () -> !isReachable());
        return switch (access.dcs().removeStoreServer(address)) {
            case WriteResult.Applied _ ->
                    new OperationResult(
                            Outcome.DONE,
                            "Success: "
                                    + address
                                    + " was removed from the DCS. Remove it from all configuration files");
            case WriteResult.Refused(String reason) ->
                    new OperationResult(Outcome.REFUSED, "The DCS rejected the request: " + reason);
            case WriteResult.Unknown(String problem) ->
                    new OperationResult(
                            Outcome.UNKNOWN,
                            "The DCS did not confirm the removal (%s); check with 'tamadactl store-servers'"
                                    .formatted(problem));
        };
    }

    private boolean isReachable() {
        return access.dcs().storeServers().stream()
                .anyMatch(server -> server.address().equals(address) && server.heard());
    }
}
