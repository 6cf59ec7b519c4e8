package io.tamada.dcs.raft;

import io.tamada.dcs.KeyPaths;
import org.junit.jupiter.api.Tag;

/// The DCS contract for members that run no Raft node.
@Tag("integration")
@Tag("smoke")
class RaftClientContractTest extends RaftContract {

    @Override
    RaftStore store(RaftGroup running, KeyPaths paths, int number) {
        return running.client("secret", paths);
    }
}
