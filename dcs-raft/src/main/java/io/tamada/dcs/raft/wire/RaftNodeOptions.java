package io.tamada.dcs.raft.wire;

import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.function.BooleanSupplier;

/// The library's node options, extended with what the transport needs for that node.
public final class RaftNodeOptions extends NodeOptions {

    private final Caller caller;
    private final VoteGate gate;
    private final BooleanSupplier leads;

    /// @param leads whether the node is the leader; must not block
    public RaftNodeOptions(Caller caller, VoteGate gate, BooleanSupplier leads) {
        this.caller = caller;
        this.gate = gate;
        this.leads = leads;
    }

    Caller caller() {
        return caller;
    }

    BooleanSupplier leads() {
        return leads;
    }

    VoteGate gate() {
        return gate;
    }
}
