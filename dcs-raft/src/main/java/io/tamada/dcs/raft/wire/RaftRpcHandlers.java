package io.tamada.dcs.raft.wire;

import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;
import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Serves the consensus library's requests on a [Listener]. Each request runs on its own thread,
/// except that appends from one connection run in order.
///
/// The library's remote administration is not registered.
public final class RaftRpcHandlers {

    private final VoteGate gate;

    private RaftRpcHandlers(VoteGate gate) {
        this.gate = gate;
    }

    /// Registers the request handlers. Vote requests are served only while the gate is open.
    public static void register(Listener listener, VoteGate gate, Executor executor) {
        RaftRpcHandlers answers = new RaftRpcHandlers(gate);
        List.<RpcProcessor<?>>of(
                        new AppendProcessor(executor),
                        new GetFileRequestProcessor(executor),
                        new InstallSnapshotRequestProcessor(executor),
                        new RequestVoteRequestProcessor(executor),
                        new PingRequestProcessor(executor),
                        new TimeoutNowRequestProcessor(executor),
                        new ReadIndexRequestProcessor(executor))
                .forEach(processor -> answers.register(listener, processor));
    }

    private void register(Listener listener, RpcProcessor<?> processor) {
        @SuppressWarnings("unchecked")
        RpcProcessor<Object> any = (RpcProcessor<Object>) processor;
        listener.registerHandler(
                Messages.typeOf(processor.interest()), incoming -> dispatch(any, incoming));
    }

    private void dispatch(RpcProcessor<Object> processor, Listener.IncomingRequest incoming)
            throws IOException {
        Message request = Messages.read(Messages.typeOf(processor.interest()), incoming.body());
        RpcContext context = new Context(incoming);
        if (request instanceof RequestVoteRequest && !gate.isOpen()) {
            context.sendResponse(
                    ErrorResponse.newBuilder()
                            .setErrorCode(-1)
                            .setErrorMsg("this node is not a voter yet")
                            .build());
            return;
        }
        Executor executor =
                request instanceof AppendEntriesRequest
                        ? incoming.link().inOrder()
                        : processor.executor();
        try {
            executor.execute(() -> processor.handleRequest(context, request));
        } catch (RejectedExecutionException e) {
            throw new IOException(
                    "this node is not keeping up with requests: " + Errors.text(e), e);
        }
    }

    private record Context(Listener.IncomingRequest incoming) implements RpcContext {

        @Override
        public void sendResponse(Object response) {
            incoming.answer(Messages.typeOf(response), ((Message) response).toByteArray());
        }

        /// Not supported. Only the library's own append processor calls this, and [AppendProcessor]
        /// replaces it.
        @Override
        public Connection getConnection() {
            throw new IllegalStateException("connection attributes are not supported");
        }

        @Override
        public String getRemoteAddress() {
            return incoming.link().toString();
        }
    }
}
