package io.tamada.dcs.zookeeper;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.testkit.internal.ZooKeeperServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// The contract on the ZooKeeper that Exhibitor manages.
@Tag("full")
class ZooKeeper34ContractTest extends ZooKeeperContractTest {
    @Override
    protected ZooKeeperServer server(Path folder) throws Exception {
        Path jars =
                Path.of(System.getenv().getOrDefault("TAMADA_SERVERS", "/"), "zookeeper-3.4/lib");
        assumeTrue(Files.isDirectory(jars), "ZooKeeper 3.4 is not available on this host");
        return ZooKeeperServer.single(folder, List.of("-cp", jars + "/*"), "");
    }
}
