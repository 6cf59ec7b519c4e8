package io.tamada.dcs.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.tamada.testkit.internal.Mutations;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class FrameMutationTest {

    private static final byte[] KEY = new byte[32];

    @Test
    void a_damaged_frame_is_never_delivered() throws Exception {
        byte[] plain = new Frame(true, 7, Messages.DCS_REQUEST, new byte[] {1, 2, 3}).bytes();
        byte[] sealed = FrameCipher.forEncryption(KEY).next(plain);
        Mutations.check(
                ByteBuffer.allocate(Integer.BYTES + sealed.length)
                        .putInt(sealed.length)
                        .put(sealed)
                        .array(),
                500,
                IOException.class,
                input -> {
                    DataInputStream in = new DataInputStream(new ByteArrayInputStream(input));
                    try {
                        assertThat(
                                        Frame.read(in, FrameCipher.forDecryption(KEY), _ -> true)
                                                .bytes())
                                .isEqualTo(plain);
                    } catch (EOFException _) {
                        // This is how every connection ends.
                    }
                });
    }

    @Test
    void a_damaged_message_is_rejected_with_a_message() throws Exception {
        RequestVoteRequest vote =
                RequestVoteRequest.newBuilder()
                        .setGroupId("tamada")
                        .setServerId("a:1")
                        .setPeerId("b:1")
                        .setTerm(3)
                        .setLastLogTerm(2)
                        .setLastLogIndex(90)
                        .setPreVote(true)
                        .build();
        int type = Messages.typeOf(vote);
        Mutations.check(
                vote.toByteArray(), 500, IOException.class, input -> Messages.read(type, input));
    }
}
