package io.tamada.dcs.raft.wire;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.impl.core.NodeRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Passes the leader's log entries to the node.
///
/// Requests from one connection must be processed in order. Responses need not be, because the
/// library's leader sorts them. The library's own processor also sorts them, with one thread per
/// leader. When a connection ends, it waits up to fifteen seconds for that thread, while it holds a
/// lock that the thread may need.
final class AppendProcessor extends NodeRequestProcessor<AppendEntriesRequest> {

    /// @param executor required by the superclass; [RaftRpcHandlers] runs appends on the executor
    ///   of their connection instead
    AppendProcessor(Executor executor) {
        super(executor, AppendEntriesResponse.getDefaultInstance());
    }

    @Override
    public @Nullable Message processRequest0(
            RaftServerService node, AppendEntriesRequest request, RpcRequestClosure done) {
        return node.handleAppendEntriesRequest(request, done);
    }

    @Override
    protected String getPeerId(AppendEntriesRequest request) {
        return request.getPeerId();
    }

    @Override
    protected String getGroupId(AppendEntriesRequest request) {
        return request.getGroupId();
    }

    @Override
    public String interest() {
        return AppendEntriesRequest.class.getName();
    }
}
