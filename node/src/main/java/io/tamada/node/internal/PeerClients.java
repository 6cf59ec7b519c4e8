package io.tamada.node.internal;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.ClusterView;
import io.tamada.rest.HttpPeerClient;
import io.tamada.rest.PeerSettings;
import java.io.IOException;

/// How a node reaches the other members.
public final class PeerClients {

    private PeerClients() {}

    /// Creates the client for the REST APIs of the members.
    public static HttpPeerClient open(LocalConfiguration local) throws IOException {
        HttpPeerClient client =
                new HttpPeerClient(
                        PeerSettings.of(
                                local.document().section("ctl"),
                                local.document().section("restapi")));
        // Name the cluster now, so that the password is not sent to a member of another cluster
        // before the first read of the DCS.
        client.expectCluster(local.scope(), ClusterView.EMPTY);
        return client;
    }
}
