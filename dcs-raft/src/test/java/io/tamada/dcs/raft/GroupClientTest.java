package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.tamada.dcs.raft.wire.Caller;
import io.tamada.dcs.raft.wire.GroupSecret;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.dcs.raft.wire.WireTimers;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GroupClientTest {

    private final ScheduledThreadPoolExecutor timer = WireTimers.scheduler("test-timer");

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    /// Who asks again and again until interrupted, as a node does that wants to join its group, has
    /// to come to an end when the node is closed.
    @Test
    void an_interrupt_is_noticed_when_no_node_can_be_asked() throws Exception {
        Caller caller = new Caller(new Network(GroupSecret.of(""), null), timer, 100, 100);
        GroupClient client =
                new GroupClient(
                        caller, RaftGroup.freeAddresses(1), null, null, Duration.ofSeconds(1));
        caller.close();
        assertThat(client.send(new RaftRequest.Members(), RaftGroup.in(60)))
                .isInstanceOf(RaftReply.Failed.class);
        Thread.currentThread().interrupt();
        assertThatExceptionOfType(InterruptedException.class)
                .isThrownBy(() -> client.send(new RaftRequest.Members(), RaftGroup.in(60)));
    }
}
