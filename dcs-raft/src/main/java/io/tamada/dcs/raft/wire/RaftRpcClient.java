package io.tamada.dcs.raft.wire;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Sends the consensus library's calls to other nodes through a [Caller].
///
/// The library requests connections while it holds its locks, so nothing here waits for one. On a
/// leader, a disconnected peer is reported as disconnected, and is connected in the background. On
/// a candidate, the request is queued instead: followers have no connections to each other, and the
/// library would skip a disconnected peer until the next election.
final class RaftRpcClient implements RpcClient {

    private @Nullable Caller caller;
    private @Nullable VoteGate gate;
    private BooleanSupplier leads = () -> false;
    private @Nullable ReplicatorGroup replicators;

    @Override
    public boolean init(RpcOptions options) {
        if (!(options instanceof RaftNodeOptions ours)) {
            throw new IllegalArgumentException("the node was not created by this module");
        }
        Caller connections = ours.caller();
        caller = connections;
        gate = ours.gate();
        leads = ours.leads();
        connections.onConnected(this::connected);
        return true;
    }

    private void connected(Address to) {
        ReplicatorGroup group = replicators;
        if (group != null) {
            group.checkReplicator(Peers.of(to), true);
        }
    }

    private Caller caller() {
        Caller connections = caller;
        if (connections == null) {
            throw new IllegalStateException("not initialized");
        }
        return connections;
    }

    @Override
    public void shutdown() {
        // The owner of the caller closes it.
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return !leads.getAsBoolean() || caller().isConnected(Peers.address(endpoint));
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        boolean connected = checkConnection(endpoint);
        if (!connected && createIfAbsent) {
            caller().connect(Peers.address(endpoint));
        }
        return connected;
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        caller().disconnect(Peers.address(endpoint));
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
        replicators = replicatorGroup;
    }

    /// The library calls this only to ping a peer that is not connected.
    @Override
    public Object invokeSync(
            Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMs)
            throws RemotingException {
        caller().connect(Peers.address(endpoint));
        throw new RemotingException("not connected to " + endpoint);
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMs) {
        VoteGate votes = gate;
        if (request instanceof RequestVoteRequest && (votes == null || !votes.isOpen())) {
            complete(
                    callback,
                    null,
                    new RemotingException("this node cannot stand for election yet"));
            return;
        }
        byte[] body = ((Message) request).toByteArray();
        caller().call(
                        Peers.address(endpoint),
                        Messages.typeOf(request),
                        body,
                        timeoutMs,
                        new Caller.ResponseCallback() {
                            @Override
                            public void answered(int type, byte[] reply) {
                                try {
                                    complete(callback, Messages.read(type, reply), null);
                                } catch (IOException e) {
                                    complete(callback, null, new RemotingException(e));
                                }
                            }

                            @Override
                            public void failed(boolean sent, boolean timedOut, String problem) {
                                complete(
                                        callback,
                                        null,
                                        timedOut
                                                ? new InvokeTimeoutException(problem)
                                                : new RemotingException(problem));
                            }
                        });
    }

    private static void complete(
            InvokeCallback callback, @Nullable Object result, @Nullable Throwable error) {
        Executor executor = callback.executor();
        if (executor == null) {
            callback.complete(result, error);
            return;
        }
        try {
            executor.execute(() -> callback.complete(result, error));
        } catch (RejectedExecutionException _) {
            // The node is shutting down, so no caller is waiting.
        }
    }
}
