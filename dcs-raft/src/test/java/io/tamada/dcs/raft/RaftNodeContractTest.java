package io.tamada.dcs.raft;

import io.tamada.dcs.KeyPaths;

/// The DCS contract for members that run a Raft node.
class RaftNodeContractTest extends RaftContract {

    @Override
    RaftStore store(RaftGroup running, KeyPaths paths, int number) {
        return new RaftStore(
                running.node(number % running.size()).client(),
                paths,
                RaftGroup.TIME,
                () -> {},
                null);
    }
}
