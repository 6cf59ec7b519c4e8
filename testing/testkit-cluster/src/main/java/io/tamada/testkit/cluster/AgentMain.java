package io.tamada.testkit.cluster;

import io.tamada.ha.dcs.DcsProviders;
import io.tamada.node.NodeException;
import io.tamada.node.TamadaNode;
import io.tamada.pg.guard.LeaseGuard;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.util.Map;

/// The process that runs the agent of a [Member].
final class AgentMain {

    private AgentMain() {}

    /// The arguments are the data directory, the port of the DCS and, if started as root, the user
    /// ID to change to. [MemberProcesses] recognizes the process by that directory. The
    /// configuration is read from standard input.
    public static void main(String[] arguments)
            throws IOException, ClassNotFoundException, NodeException, InterruptedException {
        if (arguments.length > 2) {
            Unprivileged.become(Integer.parseInt(arguments[2]));
        }
        @SuppressWarnings("unchecked") // Member writes this type.
        Map<String, ?> configuration =
                (Map<String, ?>) new ObjectInputStream(System.in).readObject();
        try (TamadaNode node =
                TamadaNode.fromConfig(configuration)
                        // Tests must also run on a host where the guard cannot.
                        .set("lease_guard", LeaseGuard.isInstalled() ? "on" : "off")
                        .providers(DcsProviders.of(new MemoryDcs(Integer.parseInt(arguments[1]))))
                        .start()) {
            int _ = node.awaitTermination();
        }
    }
}
