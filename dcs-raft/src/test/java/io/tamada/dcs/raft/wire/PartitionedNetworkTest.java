package io.tamada.dcs.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionedNetworkTest {
    private static final ConnectionSecurity PASSWORD =
            new ConnectionSecurity(List.of(GroupSecret.of("secret")), null, true);

    @Test
    void a_connection_does_not_survive_a_cut_during_its_handshake() {
        PartitionedNetwork client = new PartitionedNetwork(PASSWORD);
        Network server =
                new Network(PASSWORD) {
                    @Override
                    Link accept(Socket accepted) throws IOException {
                        client.cut(_ -> false, false);
                        return super.accept(accepted);
                    }
                };
        Address at = new Address("127.0.0.1", FreePorts.next());
        try (Listener listener = Listener.bind(server, at)) {
            listener.start();
            assertThat(client.tryConnection(at)).contains("cut off");
        }
    }
}
