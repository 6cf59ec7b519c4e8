package io.tamada.dcs.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import io.tamada.testkit.internal.FreePorts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The library holds its locks during these calls. The peer has its port, but does not respond
/// until its listener is started.
class RaftRpcClientTest {

    private static final int FOREVER = 600_000;
    private static final PingRequest PING = PingRequest.newBuilder().setSendTimestamp(1).build();

    private final Network network = new Network(GroupSecret.of("secret"), null);
    private final Address address = new Address("127.0.0.1", FreePorts.next());
    private final Endpoint peer = Peers.of(address).getEndpoint();
    private final Listener listener = Listener.bind(network, address);
    private final ScheduledExecutorService timer = WireTimers.scheduler("test");
    private final Caller caller = new Caller(network, timer, FOREVER, FOREVER);

    @AfterEach
    void close() {
        caller.close();
        listener.close();
        timer.shutdownNow();
    }

    private RaftRpcClient client(boolean leads) {
        RaftRpcClient client = new RaftRpcClient();
        client.init(new RaftNodeOptions(caller, new VoteGate(true), () -> leads));
        return client;
    }

    @Test
    void a_candidate_neither_waits_for_a_peer_nor_skips_it() throws Exception {
        RaftRpcClient client = client(false);
        CompletableFuture<Object> response = new CompletableFuture<>();
        int type = Messages.typeOf(PING);
        listener.registerHandler(type, request -> request.answer(type, request.body()));

        assertThat(client.checkConnection(peer)).isTrue();
        assertThat(client.checkConnection(peer, true)).isTrue();
        client.invokeAsync(peer, PING, null, (reply, _) -> response.complete(reply), FOREVER);
        listener.start();

        assertThat(response.get(1, TimeUnit.MINUTES)).isEqualTo(PING);
    }

    @Test
    void a_leader_does_not_wait_for_a_peer() {
        RaftRpcClient client = client(true);

        assertThat(client.checkConnection(peer)).isFalse();
        assertThatThrownBy(() -> client.invokeSync(peer, PING, null, FOREVER))
                .isInstanceOf(RemotingException.class)
                .hasMessageContaining("not connected");
    }
}
