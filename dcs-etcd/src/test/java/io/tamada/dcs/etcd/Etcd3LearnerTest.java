package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.EtcdServer;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real cluster of one voter and one learner, as while a server is replaced.
@Tag("integration")
@Tag("full")
class Etcd3LearnerTest {

    private static Deadline soon() {
        return Deadline.after(Stores.TIME, Eventually.scaled(Duration.ofSeconds(20)));
    }

    @Test
    void a_learner_is_not_discovered_and_a_configured_one_is_passed_over(@TempDir Path folder)
            throws Exception {
        try (EtcdServer voter = EtcdServer.single(folder).start().serving();
                EtcdServer learner = voter.addLearner(folder).start().serving();
                Etcd3Store store =
                        Stores.keys(
                                KeyPaths.of("/service", "learner", null),
                                Stores.section(List.of(learner.port(), voter.port())))) {
            ManagedChannel channel =
                    NettyChannelBuilder.forAddress("127.0.0.1", voter.port())
                            .usePlaintext()
                            .build();
            try {
                Eventually.await(
                        "the learner has published its address", () -> isListed(channel, learner));
                assertThat(new EtcdAuthentication(null).clientUrls(channel, soon()))
                        .containsExactly("http://127.0.0.1:" + voter.port());
            } finally {
                channel.shutdownNow();
            }
            assertThat(store.put("config", "{}", Precondition.absent(), null, soon()))
                    .isInstanceOf(WriteResult.Applied.class);
        }
    }

    private static boolean isListed(ManagedChannel channel, EtcdServer server)
            throws InterruptedException {
        return UnaryCall.call(
                                channel,
                                ClusterGrpc.getMemberListMethod(),
                                MemberListRequest.getDefaultInstance(),
                                soon())
                        instanceof
                        UnaryCall.Result.Success<MemberListResponse>(MemberListResponse list)
                && list.getMembersList().stream()
                        .anyMatch(member ->
                                member.getClientURLsList()
                                        .contains("http://127.0.0.1:" + server.port()));
    }
}
