package io.tamada.dcs.raft.wire;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.List;

/// The fixed set of consensus library messages that are sent over the network, each with its type
/// number.
public final class Messages {

    /// The type of a DCS request to the leader, which is not a message of the library.
    public static final int DCS_REQUEST = 0;

    private static final List<Message> KNOWN =
            List.of(
                    RpcRequests.AppendEntriesRequest.getDefaultInstance(),
                    RpcRequests.AppendEntriesResponse.getDefaultInstance(),
                    RpcRequests.RequestVoteRequest.getDefaultInstance(),
                    RpcRequests.RequestVoteResponse.getDefaultInstance(),
                    RpcRequests.InstallSnapshotRequest.getDefaultInstance(),
                    RpcRequests.InstallSnapshotResponse.getDefaultInstance(),
                    RpcRequests.GetFileRequest.getDefaultInstance(),
                    RpcRequests.GetFileResponse.getDefaultInstance(),
                    RpcRequests.TimeoutNowRequest.getDefaultInstance(),
                    RpcRequests.TimeoutNowResponse.getDefaultInstance(),
                    RpcRequests.ReadIndexRequest.getDefaultInstance(),
                    RpcRequests.ReadIndexResponse.getDefaultInstance(),
                    RpcRequests.PingRequest.getDefaultInstance(),
                    RpcRequests.ErrorResponse.getDefaultInstance());

    private Messages() {}

    /// Returns the type number of a message class, or zero for an unknown class.
    static int typeOf(String className) {
        for (int i = 0; i < KNOWN.size(); i++) {
            if (KNOWN.get(i).getClass().getName().equals(className)) {
                return i + 1;
            }
        }
        return 0;
    }

    static int typeOf(Object message) {
        int type = typeOf(message.getClass().getName());
        if (type == 0) {
            throw new IllegalArgumentException(
                    message.getClass().getName() + " is not a supported Raft message");
        }
        return type;
    }

    static Message read(int type, byte[] body) throws IOException {
        if (type < 1 || type > KNOWN.size()) {
            throw new IOException("unknown message type " + type);
        }
        try {
            return KNOWN.get(type - 1).getParserForType().parseFrom(body);
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("invalid message of type " + type, e);
        }
    }
}
