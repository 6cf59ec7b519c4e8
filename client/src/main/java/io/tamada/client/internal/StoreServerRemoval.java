package io.tamada.client.internal;

import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.ha.dcs.WriteResult;
import java.time.Duration;

/// Removes a server from a DCS that is embedded in the members.
///
/// @param address the server, as listed by [ClusterDcs#storeServers()]
public record StoreServerRemoval(ClusterAccess access, String address) {

    static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofSeconds(1);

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
                    Results.done(
                            "Success: "
                                    + address
                                    + " was removed from the DCS. Remove it from all configuration files");
            case WriteResult.Refused(String reason) ->
                    Results.refused(
                            isReachable() ? Reason.MEMBER_RUNNING : Reason.DCS_REJECTED,
                            "The DCS rejected the request: " + reason);
            case WriteResult.Unknown(String problem) ->
                    Results.unconfirmed("removal", problem, "store-servers");
        };
    }

    private boolean isReachable() {
        return access.dcs().storeServers().stream()
                .anyMatch(server -> server.address().equals(address) && server.heard());
    }
}
